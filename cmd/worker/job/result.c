/* SPDX-License-Identifier: MIT */
/* See worker/job/result.h. */
#include <sys/wait.h>

#include <stdio.h>
#include <string.h>

#include "worker/job/result.h"
#include "worker/output/captured.h"

struct result
result_of_wait(int wait_status, enum result_reason reason)
{
	if (WIFSIGNALED(wait_status))
		return (struct result){ RESULT_SIGNALED, WTERMSIG(wait_status), reason };
	return (struct result){ RESULT_EXITED, WEXITSTATUS(wait_status), reason };
}

bool
result_has_status(struct result result)
{
	return result.kind == RESULT_EXITED || result.kind == RESULT_ANSWERED || result.kind == RESULT_REFUSED;
}

void
result_describe(struct result result, char *text, size_t size)
{
	if (result.kind == RESULT_SIGNALED)
		snprintf(text, size, "signal %d (%s)", result.code, strsignal(result.code));
	else
		snprintf(text, size, "%sstatus %d", result.kind == RESULT_EXITED ? "exit " : "", result.code);
}

void
result_explain(struct result result, int64_t timeout_ms, char *text, size_t size)
{
	char how[64];

	result_describe(result, how, sizeof how);
	if (result.reason == REASON_NONE || result.reason == REASON_OUTPUT_LIMIT || result.reason == REASON_PARAMETER)
		snprintf(text, size, "%s", how);
	else if (result.reason == REASON_OUTPUT_CUT)
		snprintf(text, size, "cannot store its output in '%.200s': %s", captured_folder(),
		    strerror(result.error));
	else if (result.reason == REASON_NO_ANSWER)
		snprintf(text, size, "handler ended with %s without answering", how);
	else if (result.reason == REASON_PROTOCOL)
		snprintf(text, size, "handler gave no valid answer");
	else
		snprintf(text, size, "command did not end within %.10g s", (double)timeout_ms / 1000);
}
