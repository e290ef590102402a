/* SPDX-License-Identifier: MIT */
/* See command.h. */

#include <sys/wait.h>

#include <signal.h>
#include <unistd.h>

#include "connect/export.h"
#include "expect/command.h"
#include "loop/loop.h"
#include "tool/tool.h"
#include "tool/ulimit.h"

enum { TERM_MS = 5000 };	/* to end when it is asked to */

void
command_prepare(struct tested_command *c, char **argv)
{
	if (*argv == NULL)
		return;
	c->argv = argv;
	c->env = export_copy();
	export_keep_url();
}

static int
status_of_fault(enum job_fault fault)
{
	switch (fault) {
	case JOB_NOT_FOUND:
		return 127;
	case JOB_NOT_EXECUTABLE:
	case JOB_TOO_LARGE:
		return 126;
	case JOB_NO_RESOURCES:
		break;
	}
	return EX_OSERR;
}

static void
command_launch(struct tested_command *c, const struct job *job, struct test_result *result)
{
	struct job_error why;
	pid_t pid = job_start(job, &why);

	if (pid > 0)
		c->pid = pid;
	else
		result_fail(result, status_of_fault(why.fault), "cannot run %s: %s", job->argv[0],
		    ulimit_strerror(why.code));
}

/* In its own process group it could not read from our terminal. */
void
command_start(struct tested_command *c, int output, struct test_result *result)
{
	const struct job job = { .argv = c->argv, .env = c->env, .output = output, .errors = -1,
	    .has_our_input = !isatty(STDIN_FILENO) };

	if (c->argv != NULL)
		command_launch(c, &job, result);
}

/* This one alone: the other one is told of its own end. */
void
command_reap(struct tested_command *c)
{
	int status;

	if (c->pid != 0 && waitpid(c->pid, &status, WNOHANG) == c->pid) {
		c->pid = 0;
		c->status = status;
	}
}

/* Another signal ends its patience.  What is left of the group has nobody who could end it. */
void
command_end(struct tested_command *c)
{
	int64_t until = rmq_now() + TERM_MS;
	pid_t group = c->pid;
	int sig;

	if (group == 0)
		return;
	job_kill(group, SIGTERM);
	for (command_reap(c); c->pid != 0; command_reap(c)) {	/* we may have been told of its end already */
		loop_wait(NULL, 0, NULL, 0, until);
		while ((sig = loop_signal()) != 0)
			if (sig != SIGCHLD)
				until = rmq_now();
		if (until >= 0 && rmq_now() >= until) {
			job_kill(c->pid, SIGKILL);
			until = -1;
		}
	}
	job_kill(group, SIGKILL);
}

void
command_free(struct tested_command *c)
{
	export_free(c->env);
}
