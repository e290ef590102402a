/* SPDX-License-Identifier: MIT */
/* See guard.h. */
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "process/guard.h"

enum { KILL_AFTER_SECONDS = 1 };

static pid_t	*groups;	/* shared with the guard; 0 is a free slot */
static size_t	 ngroups;
static pid_t	 guard_pid;	/* 0: none runs */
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

/* Its own session and name keep it alive when the parent is killed by group or by name. */
static _Noreturn void
watch(int read_end)
{
	char byte;

	setsid();
	prctl(PR_SET_NAME, "rmq-job-guard");
	dup2(read_end, STDIN_FILENO);
	closefrom(STDIN_FILENO + 1);
	if (read(STDIN_FILENO, &byte, 1) == 0 && signal_groups(SIGTERM)) {
		sleep(KILL_AFTER_SECONDS);
		signal_groups(SIGKILL);
	}
	_exit(EXIT_SUCCESS);
}

/* The guard keeps all signals blocked. */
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

/* When process 1 ends, the kernel kills all others. */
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
