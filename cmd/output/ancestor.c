/* SPDX-License-Identifier: MIT */
/* See ancestor.h and proc(5). */

#include <sys/stat.h>

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "output/ancestor.h"

/* 0: none, or unknown. */
static long
parent_of(long pid)
{
	static const char key[] = "PPid:";
	char line[256];
	long parent = 0;
	FILE *status;

	snprintf(line, sizeof line, "/proc/%ld/status", pid);
	if ((status = fopen(line, "re")) == NULL)
		return 0;
	while (parent == 0 && fgets(line, sizeof line, status) != NULL)
		if (strncmp(line, key, strlen(key)) == 0)
			parent = strtol(line + strlen(key), NULL, 10);
	fclose(status);
	return parent;
}

/* The permissions of the link reflect the descriptor's access mode. */
static bool
is_read_end(int directory, const char *name, const struct stat *fifo)
{
	struct stat st;

	if (fstatat(directory, name, &st, AT_SYMLINK_NOFOLLOW) == -1 || !(st.st_mode & S_IRUSR))
		return false;
	return fstatat(directory, name, &st, 0) == 0 && st.st_dev == fifo->st_dev && st.st_ino == fifo->st_ino;
}

static bool
has_read_end(long pid, const struct stat *fifo, bool if_unknown)
{
	const struct dirent *entry;
	char path[64];
	bool found = false;
	DIR *descriptors;

	snprintf(path, sizeof path, "/proc/%ld/fd", pid);
	if ((descriptors = opendir(path)) == NULL)
		return if_unknown;
	while (!found && (entry = readdir(descriptors)) != NULL)
		found = is_read_end(dirfd(descriptors), entry->d_name, fifo);
	closedir(descriptors);
	return found;
}

static bool
is_shell(long pid)
{
	static const char *const shells[] = { "sh", "bash", "dash", "zsh", "ksh", "mksh", "busybox" };
	char path[64], program[PATH_MAX] = "", *name;

	snprintf(path, sizeof path, "/proc/%ld/exe", pid);
	if (readlink(path, program, sizeof program - 1) == -1 || (name = strrchr(program, '/')) == NULL)
		return false;
	name[strcspn(name, " -0123456789")] = '\0';	/* a version, or " (deleted)" */
	for (size_t i = 0; i < sizeof shells / sizeof *shells; i++)
		if (strcmp(name + 1, shells[i]) == 0)
			return true;
	return false;
}

/* Of a file about the main thread; "" if there is none.  Valid until the next call. */
static const char *
last_word(long pid, const char *name)
{
	static char word[64];
	char path[96];
	FILE *file;

	word[0] = '\0';
	snprintf(path, sizeof path, "/proc/%ld/task/%ld/%s", pid, pid, name);
	if ((file = fopen(path, "re")) == NULL)
		return word;
	while (fscanf(file, "%63s", word) == 1)
		;
	fclose(file);
	return word;
}

/* Children are listed oldest first.  A younger one is taken for a command of the shell's loop. */
static bool
shell_waits_for(long pid, long child)
{
	const char *call = last_word(pid, "wchan");

	return (strstr(call, "do_wait") != NULL || strstr(call, "sigsuspend") != NULL) &&
	    strtol(last_word(pid, "children"), NULL, 10) == child;
}

/* In `program < <(receive)', the program becomes the parent without knowing it. */
static bool
may_wait_for(long pid, long child, const struct stat *fifo)
{
	char input[64];

	snprintf(input, sizeof input, "/proc/%ld/fd/0", pid);
	return is_shell(pid) ? shell_waits_for(pid, child) : !is_read_end(AT_FDCWD, input, fifo);
}

/* An orphan is adopted by process 1, which most users cannot inspect. */
enum ancestor
ancestor_of_pipe(int fd)
{
	struct stat fifo;

	if (fstat(fd, &fifo) == -1)
		return ANCESTOR_WAITING;
	for (long child = getpid(), pid = getppid(); pid > 0 || child == getpid(); child = pid, pid = parent_of(pid))
		if (has_read_end(pid, &fifo, child == getpid() && pid != 1))
			return may_wait_for(pid, child, &fifo) ? ANCESTOR_WAITING : ANCESTOR_BUSY;
	return ANCESTOR_NONE;
}
