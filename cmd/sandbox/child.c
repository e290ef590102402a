/* SPDX-License-Identifier: MIT */
/* See child.h.  It uses its own signal handlers, because the HTTP requests around the command bypass the event loop. */

#include <sys/wait.h>

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "loop/loop.h"
#include "sandbox/child.h"
#include "tool/tool.h"
#include "tool/ulimit.h"

enum { GRACE_SECONDS = 5, CANNOT_EXECUTE = 126, NOT_FOUND = 127, SIGNALED = 128 };

extern char **environ;

static const int forwarded[] = { SIGHUP, SIGINT, SIGQUIT, SIGTERM, 0 };

static volatile sig_atomic_t	pid;		/* the running command's process ID, or 0 */
static volatile sig_atomic_t	caught;		/* the last signal that was caught, or 0 */
static volatile sig_atomic_t	grace_started, grace_expired;
static int			fatal_signal;	/* the signal that ended the command or prevented its start */

static void
kill_child(int sig)
{
	(void)sig;
	grace_expired = pid > 0 && kill((pid_t)pid, SIGKILL) == 0;
}

/*
 * Forwards a signal to the command, and starts the timer for SIGKILL.  Keyboard signals are left alone: the terminal
 * sends them to the command too, which may handle them and continue.
 */
static void
forward(int sig, siginfo_t *info, void *context)
{
	bool from_keyboard = (sig == SIGINT || sig == SIGQUIT) && info->si_code != SI_USER;
	int saved_errno = errno;

	(void)context;
	caught = sig;
	if (pid > 0 && !from_keyboard) {
		kill((pid_t)pid, sig);
		if (!grace_started)
			alarm(GRACE_SECONDS);
		grace_started = true;
	}
	errno = saved_errno;
}

/* An ignored signal stays ignored, as under nohup(1). */
void
child_catch_signals(void)
{
	struct sigaction action = { .sa_sigaction = forward, .sa_flags = SA_SIGINFO | SA_RESTART }, old;

	sigfillset(&action.sa_mask);
	for (const int *sig = forwarded; *sig != 0; sig++)
		if (sigaction(*sig, NULL, &old) == 0 && old.sa_handler != SIG_IGN)
			sigaction(*sig, &action, NULL);
	signal(SIGCHLD, SIG_DFL);
}

[[noreturn]] static void
execute(char *const argv[], char **env)
{
	int error;

	for (const int *sig = forwarded; *sig != 0; sig++)
		if (signal(*sig, SIG_DFL) == SIG_IGN)
			signal(*sig, SIG_IGN);
	loop_leave_to_child();
	environ = env;
	execvp(argv[0], argv);
	error = errno;
	tool_warn("cannot run %s: %s", argv[0], strerror(error));
	_exit(error == ENOENT || error == ENOTDIR ? NOT_FOUND : CANNOT_EXECUTE);
}

/* Forks with signals blocked, so that none is missed.  Returns the PID, -1 on error, or 0 if a signal came first. */
static pid_t
start(char *const argv[], char **env)
{
	sigset_t all, old;
	pid_t started = 0;

	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, &old);
	if (caught == 0 && (started = fork()) == 0)
		execute(argv, env);
	if (started == -1)
		tool_warn("cannot run %s: %s", argv[0], ulimit_strerror(errno));
	pid = started;
	signal(SIGALRM, kill_child);
	sigprocmask(SIG_SETMASK, &old, NULL);
	return started;
}

int
child_run(char *const argv[], char **env)
{
	pid_t started = start(argv, env);
	int status = 0;

	if (started == -1)
		return EX_OSERR;
	if (started == 0)
		return SIGNALED + (fatal_signal = (int)caught);
	while (waitpid(started, &status, 0) == -1 && errno == EINTR)
		continue;
	pid = 0;
	alarm(0);
	if (grace_expired)
		tool_warn("killed %s, which was still running %d s after the signal", argv[0], GRACE_SECONDS);
	return WIFSIGNALED(status) ? SIGNALED + (fatal_signal = WTERMSIG(status)) : WEXITSTATUS(status);
}

/* Only these signals are raised again; others, such as SIGQUIT, could make this process dump core. */
void
child_repeat_signal(void)
{
	if (fatal_signal == SIGHUP || fatal_signal == SIGINT || fatal_signal == SIGTERM)
		loop_die(fatal_signal);
}
