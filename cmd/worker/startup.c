/* SPDX-License-Identifier: MIT */
/* See startup.h. */
#include <sys/stat.h>

#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "loop/limits.h"
#include "loop/loop.h"
#include "process/executable.h"
#include "settle/wear.h"
#include "tool/tool.h"
#include "worker/notify.h"
#include "worker/startup.h"

enum { RECHECK_MS = 500 };

static void
take_signals(struct worker *w)
{
	int sig;

	while ((sig = loop_signal()) != 0)
		if (sig == SIGUSR1)
			admission_toggle_pause(&w->admission);
		else if (sig == SIGINT || sig == SIGTERM || sig == SIGHUP)
			limits_stop_early(sig);
}

/* The wait ends if the working directory has been removed, as by a deploy, because only a restart finds the new one. */
void
startup_await_command(struct worker *w)
{
	int64_t limit = loop_earlier(limit_options.timeout, w->config->first_limit);
	char problem[EXECUTABLE_TEXT], reported[EXECUTABLE_TEXT] = "";
	struct stat cwd;
	int status;

	while (w->config->keep_trying && w->command != NULL && (status = executable_check(*w->command, problem)) != 0) {
		if ((limit >= 0 && rmq_now() >= limits_started_at() + limit) ||
		    (stat(".", &cwd) == 0 && cwd.st_nlink == 0))
			tool_fail(status, "%s", problem);
		if (strcmp(problem, reported) != 0) {
			tool_warn("%s; still trying", problem);
			notify_status(problem);
			strlcpy(reported, problem, sizeof reported);
		}
		loop_wait(NULL, 0, NULL, 0, rmq_now() + RECHECK_MS);
		take_signals(w);
	}
	if (reported[0] != '\0')
		tool_warn("recovered: the command can be run");
}

/*
 * A restart is harmless in two cases.  If a job has run, the command has only just broken, so this is no restart loop.
 * If executable_check() sees the problem, the next worker waits for the command before it subscribes.
 */
int
startup_status(const struct worker *w, int status)
{
	char problem[EXECUTABLE_TEXT];

	if (!w->config->keep_trying || (status != EXECUTABLE_NOT_FOUND && status != EXECUTABLE_UNUSABLE) ||
	    !w->saw_counted || w->counters.succeeded + w->counters.failed > 0 ||
	    executable_check(*w->command, problem) != 0)
		return status;
	return wear_prevent_restart();
}
