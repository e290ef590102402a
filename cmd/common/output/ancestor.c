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

/*
 * Returns the contents of all files that match a glob, with spaces for NUL bytes, or "" if none can be read.  The
 * result is valid until the next call.
 */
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

/* Returns the number after `key' in a /proc file, or 0 if it is missing.  A leading zero means octal. */
static long
read_field(const char *file, const char *key)
{
	const char *field = strstr(read_files(file), key);

	return field != NULL ? strtol(field + strlen(key), NULL, 0) : 0;
}

/* Whether a process's descriptor is the pipe's read end.  The mode of its link in /proc shows the access mode. */
static bool
is_read_end(long pid, long fd, const struct stat *fifo)
{
	struct stat st;

	return lstat(PROC_PATH("%ld/fd/%ld", pid, fd), &st) == 0 && (st.st_mode & S_IRUSR) && stat(path, &st) == 0 &&
	    st.st_dev == fifo->st_dev && st.st_ino == fifo->st_ino;
}

/* Whether a process was given the pipe to read: as standard input, or as an argument such as /dev/fd/N. */
static bool
was_given(long pid, const struct stat *fifo)
{
	for (char *p = read_files(PROC_PATH("%ld/cmdline", pid)); (p = strstr(p, "/fd/")) != NULL;)
		if (is_read_end(pid, strtol(p + strlen("/fd/"), &p, 10), fifo))
			return true;
	return is_read_end(pid, STDIN_FILENO, fifo);
}

/* Guesses from the executable's name, because /etc/shells would miss shells that a user installed. */
static bool
may_be_shell(long pid)
{
	char program[PATH_MAX] = "", *name;

	if (readlink(PROC_PATH("%ld/exe", pid), program, PATH_MAX - 1) == -1 || (name = strrchr(program, '/')) == NULL)
		return true;
	name[strcspn(name, " -0123456789")] = '\0';	/* cuts off a version number or " (deleted)" */
	return fnmatch("*sh", name, 0) == 0 || strcmp(name, "/busybox") == 0;
}

/*
 * Whether the process created the pipe in order to read it itself.  That excludes shells, which make pipes for their
 * commands, and named pipes.  O_CLOEXEC shows that the descriptor was not inherited; Java does not set that flag, but
 * is recognized by its thread that waits for each child.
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

/*
 * Whether the process seems to poll for our exit in short sleeps, as Python's wait with a timeout does.  A wchan of "0"
 * means that it is between two sleeps.
 */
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

/*
 * Whether the process is one of our programs that neither read messages from a descriptor nor pass one on.  Some names
 * are globs, because the kernel truncates process names.
 */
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

/*
 * Whether a live process's descriptors cannot be inspected, as with all our programs, which are not dumpable.  A zombie
 * is recognized by its empty command line.
 */
static bool
hides_descriptors(long pid)
{
	return access(PROC_PATH("%ld/fd/0", pid), F_OK) == -1 && errno == EACCES &&
	    *read_files(PROC_PATH("%ld/cmdline", pid)) != '\0';
}

/*
 * Classifies the ancestor that holds the pipe's read end; `ours' is its child that leads to us.  /proc lists children
 * oldest first.  A child younger than ours may be the real reader, or the one that the ancestor waits for.
 */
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
