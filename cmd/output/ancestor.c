/* SPDX-License-Identifier: MIT */
/* See ancestor.h and proc(5). */

#include <sys/stat.h>

#include <dirent.h>
#include <fcntl.h>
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

/* An orphan is adopted by process 1, which most users cannot inspect. */
bool
ancestor_reads_pipe(int fd)
{
	long pid = getppid();
	struct stat fifo;

	if (fstat(fd, &fifo) == -1 || has_read_end(pid, &fifo, pid != 1))
		return true;
	while ((pid = parent_of(pid)) > 0)
		if (has_read_end(pid, &fifo, false))
			return true;
	return false;
}
