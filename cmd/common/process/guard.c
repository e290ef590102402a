/* SPDX-License-Identifier: MIT */
/* See guard.h. */
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "process/guard.h"

enum { KILL_AFTER_MS = 1000, CHECK_INTERVAL_MS = 10 };
enum { STAT_ARG_START = 48 };	/* the number of arg_start in /proc/PID/stat; arg_end follows it */

static const char guard_name[] = "rmq-job-guard";

static pid_t	*groups;	/* the jobs' process groups, in memory shared with the guard; 0 is a free slot */
static size_t	 ngroups;
static pid_t	 guard_pid;	/* the guard process; 0 if none is running */
static int	 write_end = -1;

static bool
signal_groups(int sig)
{
	bool any = false;

	for (size_t i = 0; i < ngroups; i++)
		if (groups[i] != 0 && kill(-groups[i], sig) == 0)
			any = true;
		else
			groups[i] = 0;
	return any;
}

/* The number of a group that has ended can be reused, so such a group leaves the table as soon as possible. */
static void
end_groups(void)
{
	bool any = signal_groups(SIGTERM);

	for (int waited = 0; any && waited < KILL_AFTER_MS; waited += CHECK_INTERVAL_MS) {
		poll(NULL, 0, CHECK_INTERVAL_MS);
		any = signal_groups(0);
	}
	signal_groups(SIGKILL);
}

/* Renames this process in its argv, which pidof and pkill -f match.  Does nothing without Linux's /proc. */
static void
overwrite_arguments(void)
{
	FILE *file = fopen("/proc/self/stat", "r");
	char line[2048], *at, *arguments;
	uintptr_t start, end;

	if (file == NULL)
		return;
	/* Field 2, the name, ends with ')'. */
	at = fgets(line, sizeof line, file) != NULL ? strrchr(line, ')') : NULL;
	fclose(file);
	for (int field = 2; at != NULL && field < STAT_ARG_START; field++)
		at = strchr(at + 1, ' ');
	if (at == NULL)
		return;
	start = strtoul(at, &at, 10);
	end = strtoul(at, NULL, 10);
	if (start == 0 || end <= start)
		return;
	arguments = (char *)start;	/* NOLINT(performance-no-int-to-ptr) */
	memset(arguments, 0, end - start);
	strlcpy(arguments, guard_name, end - start);
}

/* Runs the guard process.  Its own session and name keep it alive when the parent is killed by group or by name. */
[[noreturn]] static void
watch(int read_end)
{
	char byte;

	setsid();
	prctl(PR_SET_NAME, guard_name);
	overwrite_arguments();
	dup2(read_end, STDIN_FILENO);
	closefrom(STDIN_FILENO + 1);
	if (read(STDIN_FILENO, &byte, 1) == 0)
		end_groups();
	_exit(EXIT_SUCCESS);
}

/* Forks the guard process, which keeps all signals blocked. */
static bool
fork_guard(void)
{
	sigset_t all, old;
	int ends[2], error;
	pid_t pid;

	if (pipe2(ends, O_CLOEXEC) == -1)
		return false;
	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, &old);
	if ((pid = fork()) == 0)
		watch(ends[0]);
	error = errno;
	sigprocmask(SIG_SETMASK, &old, NULL);
	close(ends[0]);
	write_end = ends[1];
	guard_pid = pid > 0 ? pid : 0;
	errno = error;
	return pid > 0;
}

/* Process 1 needs no guard, because the kernel kills all other processes when it ends. */
bool
guard_start(size_t max_jobs)
{
	void *table;

	if (getpid() == 1)
		return true;
	table = mmap(NULL, max_jobs * sizeof *groups, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (table == MAP_FAILED)
		return false;
	groups = table;
	ngroups = max_jobs;
	return fork_guard();
}

void
guard_stop(void)
{
	if (ngroups == 0)
		return;
	if (guard_pid != 0 && kill(guard_pid, SIGKILL) == 0)
		waitpid(guard_pid, NULL, 0);
	close(write_end);
	munmap(groups, ngroups * sizeof *groups);
	ngroups = 0;
}

static void
replace_slot(pid_t from, pid_t to)
{
	for (size_t i = 0; i < ngroups; i++)
		if (groups[i] == from) {
			groups[i] = to;
			return;
		}
}

void
guard_enter(void)
{
	if (ngroups > 0)
		replace_slot(0, getpid());
}

void
guard_reaped(pid_t pid)
{
	if (pid == guard_pid)
		guard_pid = 0;
	replace_slot(pid, 0);
}
