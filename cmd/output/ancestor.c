/* SPDX-License-Identifier: MIT */
/* See ancestor.h and proc(5). */

#include <sys/stat.h>

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <rmq.h>

#include "output/ancestor.h"
#include "tool/installed.h"

#define PROC_PATH(...) (snprintf(path, sizeof path, "/proc/" __VA_ARGS__), path)

enum { MAX_POLL_INTERVAL_MS = 500 };

static char path[64];

/* Joins the files that match, with blanks for NUL bytes; "" if none can be read.  Valid until the next call. */
static char *
read_files(const char *pattern)
{
	static char text[64 * 1024];
	glob_t found = { 0 };
	size_t len = 0;
	FILE *file;

	(void)glob(pattern, 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++)
		if ((file = fopen(found.gl_pathv[i], "re")) != NULL) {
			for (int c; len < sizeof text - 1 && (c = getc(file)) != EOF; len++)
				text[len] = (char)(c != '\0' ? c : ' ');
			fclose(file);
		}
	globfree(&found);
	text[len] = '\0';
	return text;
}

/* 0 if it is missing.  A leading zero means octal. */
static long
read_field(const char *file, const char *key)
{
	const char *field = strstr(read_files(file), key);

	return field != NULL ? strtol(field + strlen(key), NULL, 0) : 0;
}

/* The permissions of the link reflect the descriptor's access mode. */
static bool
is_read_end(long pid, long fd, const struct stat *fifo)
{
	struct stat st;

	return lstat(PROC_PATH("%ld/fd/%ld", pid, fd), &st) == 0 && (st.st_mode & S_IRUSR) && stat(path, &st) == 0 &&
	    st.st_dev == fifo->st_dev && st.st_ino == fifo->st_ino;
}

/* As standard input, or as /dev/fd/N or /proc/self/fd/N in an argument. */
static bool
was_given(long pid, const struct stat *fifo)
{
	for (char *p = read_files(PROC_PATH("%ld/cmdline", pid)); (p = strstr(p, "/fd/")) != NULL;)
		if (is_read_end(pid, strtol(p + strlen("/fd/"), &p, 10), fifo))
			return true;
	return is_read_end(pid, STDIN_FILENO, fifo);
}

/* /etc/shells would miss those that a user installed. */
static bool
may_be_shell(long pid)
{
	char program[PATH_MAX] = "", *name;

	if (readlink(PROC_PATH("%ld/exe", pid), program, PATH_MAX - 1) == -1 || (name = strrchr(program, '/')) == NULL)
		return true;
	name[strcspn(name, " -0123456789")] = '\0';	/* a version, or " (deleted)" */
	return fnmatch("*sh", name, 0) == 0 || strcmp(name, "/busybox") == 0;
}

/*
 * A shell makes pipes for its commands, and anyone can open one that has a path.  A descriptor with O_CLOEXEC was not
 * inherited; Java does not set that flag, but has a thread that waits for each child.
 */
static bool
made_for_itself(long pid, long fd, const struct stat *fifo)
{
	char first;

	if (may_be_shell(pid) || was_given(pid, fifo) || readlink(PROC_PATH("%ld/fd/%ld", pid, fd), &first, 1) != 1 ||
	    first == '/')
		return false;
	return (read_field(PROC_PATH("%ld/fdinfo/%ld", pid, fd), "\nflags:") & O_CLOEXEC) ||
	    (read_field(PROC_PATH("%ld/status", pid), "\nThreads:") > 1 &&
	    strstr(read_files(PROC_PATH("%ld/task/*/wchan", pid)), "do_wait") != NULL);
}

static bool
only_waits(long pid)
{
	const char *call = read_files(PROC_PATH("%ld/wchan", pid));

	return (strstr(call, "do_wait") != NULL || strstr(call, "sigsuspend") != NULL) &&
	    read_field(PROC_PATH("%ld/status", pid), "\nThreads:") == 1;
}

/* A wait with a time limit, such as Python's, is a series of short sleeps.  "0" means that it is between two. */
static bool
only_polls(long pid)
{
	static long last_sleeps;
	static int64_t woke_at;
	long sleeps = read_field(PROC_PATH("%ld/status", pid), "\nvoluntary_ctxt_switches:");
	const char *call = read_files(PROC_PATH("%ld/wchan", pid));

	if (sleeps != last_sleeps)
		woke_at = rmq_now();
	last_sleeps = sleeps;
	return (strstr(call, "nanosleep") != NULL || strstr(call, "select") != NULL || strcmp(call, "0") == 0) &&
	    rmq_now() - woke_at < MAX_POLL_INTERVAL_MS && read_field(PROC_PATH("%ld/status", pid), "\nThreads:") == 1;
}

/* Our programs that neither read messages from a descriptor nor pass one on.  The kernel truncates their names. */
static bool
takes_no_input(long pid)
{
	static const char *const names[] = { "worker", "receive", "receive[-_]*", "rpc[-_]serve*", "move", "queue",
	    "exchange", "fleet", "spool" };
	char *name = read_files(PROC_PATH("%ld/comm", pid));

	name[strcspn(name, "\n")] = '\0';
	for (size_t i = 0; i < sizeof names / sizeof *names; i++)
		if (fnmatch(names[i], installed_plain_name(name), 0) == 0)
			return true;
	return false;
}

/* All of our programs do, because they are not dumpable.  A zombie has no arguments. */
static bool
hides_descriptors(long pid)
{
	return access(PROC_PATH("%ld/fd/0", pid), F_OK) == -1 && errno == EACCES &&
	    *read_files(PROC_PATH("%ld/cmdline", pid)) != '\0';
}

/* Children are listed oldest first.  One that is younger than ours may be the reader, or the one that is waited for. */
static enum ancestor
examine_holder(long pid, long fd, long ours, const struct stat *fifo, bool was_read)
{
	char *children = strdup(read_files(PROC_PATH("%ld/task/*/children", pid))), *p = children;
	bool given = false, hidden = children == NULL;
	long child, youngest = 0;

	for (; p != NULL && (child = strtol(p, &p, 10)) > 0; youngest = child) {
		given = given || (child != ours && was_given(child, fifo));
		hidden = hidden || (child > ours && hides_descriptors(child) && !takes_no_input(child));
	}
	free(children);
	if (given)
		return ANCESTOR_NONE;
	if ((youngest == ours && only_waits(pid)) ||
	    ((!was_read || (youngest == ours && only_polls(pid))) && !hidden && made_for_itself(pid, fd, fifo)))
		return ANCESTOR_WAITING;
	return ANCESTOR_UNKNOWN;
}

enum ancestor
ancestor_of_pipe(int fd, bool was_read)
{
	struct stat fifo;

	if (fstat(fd, &fifo) == -1)
		return ANCESTOR_NONE;
	for (long child = getpid(), pid; (pid = read_field(PROC_PATH("%ld/status", child), "\nPPid:")) > 0; child = pid)
		for (long n = 0, count = read_field(PROC_PATH("%ld/status", pid), "\nFDSize:"); n < count; n++)
			if (is_read_end(pid, n, &fifo))
				return examine_holder(pid, n, child, &fifo, was_read);
	return ANCESTOR_NONE;
}
