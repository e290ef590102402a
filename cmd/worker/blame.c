/* SPDX-License-Identifier: MIT */
/* See blame.h. */
#include <inttypes.h>
#include <signal.h>
#include <unistd.h>

#include "message/declare.h"
#include "tool/hint.h"
#include "tool/tool.h"
#include "worker/blame.h"
#include "worker/need.h"
#include "worker/output/captured.h"

/* A shell reports its child's SIGPIPE as status 141. */
static bool
got_sigpipe(struct result result)
{
	return result.code == (result.kind == RESULT_SIGNALED ? SIGPIPE : 128 + SIGPIPE);
}

/* False if the worker has ended the job, if no command has run, or if the status is a verdict on the message. */
static bool
may_be_write_error(const struct task *t)
{
	struct result result = t->job.result;
	enum exit_action action = exit_map_action(result);

	if (result.kind == RESULT_REFUSED || (result.reason != REASON_NONE && result.reason != REASON_NO_ANSWER))
		return false;
	/* The caller of a request gets every other status. */
	if (t->reply != NULL)
		return got_sigpipe(result);
	return action != ACTION_ACK && action != ACTION_DEAD && action != ACTION_LATER;
}

static enum probe_answer
has_vanishing_queue(struct worker *w, bool asks)
{
	enum probe_answer all = PROBE_NO;

	if (w->queues->temporary || declare_options.exclusive)
		return PROBE_YES;
	for (unsigned i = 0; i < w->nqueues; i++) {
		enum probe_answer auto_delete = need_auto_delete(w, i, asks);

		if (auto_delete == PROBE_YES)
			return PROBE_YES;
		if (auto_delete == PROBE_PENDING && asks)
			all = PROBE_PENDING;
	}
	return all;
}

/* Whether a stop deletes a queue, with the messages that wait there.  A stop that has begun waits for no probe. */
static enum probe_answer
stop_loses_backlog(struct worker *w)
{
	return has_vanishing_queue(w, !shutdown_requested(&w->shutdown));
}

bool
blame_stop_deletes_queue(struct worker *w)
{
	return has_vanishing_queue(w, false) == PROBE_YES;
}

static enum blame
blame_folder(struct worker *w, const struct task *t)
{
	enum probe_answer loses = stop_loses_backlog(w);
	char cause[RESULT_TEXT];

	if (loses != PROBE_NO)
		return loses == PROBE_PENDING ? BLAME_PENDING : BLAME_JOB;
	result_explain(t->job.result, policy_options.job_timeout, cause, sizeof cause);
	WARN_ONCE("%s: %s; requeuing the job and stopping; free %" PRIu64 " bytes there, or set TMPDIR", task_called(t),
	    cause, t->job.output.captured->size);
	shutdown_request(&w->shutdown, SHUTDOWN_ERROR, EX_IOERR);
	return BLAME_WORKER;
}

static enum blame
blame_descriptor(struct worker *w, const struct task *t, int fd)
{
	enum probe_answer loses = stop_loses_backlog(w);
	bool is_terminal = inherited_has_hung_up(fd);
	const char *stream = fd == STDOUT_FILENO ? "output" : "error";
	const char *cause = is_terminal ? "its terminal was closed" : "its reader has exited";

	if (loses == PROBE_PENDING)
		return BLAME_PENDING;
	if (loses == PROBE_YES && !got_sigpipe(t->job.result)) {
		WARN_ONCE("warning: cannot write standard %s: %s, which may be why jobs fail", stream, cause);
		return BLAME_JOB;
	}
	WARN_ONCE("cannot write standard %s: %s; %s%s", stream, cause, loses == PROBE_YES ?
	    PRINTER_DELETING_STOP : "requeuing the job and stopping",
	    is_terminal ? "; start the worker with nohup" : "");
	shutdown_request(&w->shutdown, SHUTDOWN_ERROR, EX_IOERR);
	return BLAME_WORKER;
}

enum blame
blame_output(struct worker *w, const struct task *t)
{
	int fd;

	if (t->job.result.reason == REASON_OUTPUT_CUT && captured_blames_folder(t->job.output.captured))
		return blame_folder(w, t);
	if (w->command == NULL || !may_be_write_error(t) || (fd = outputs_find_gone(&w->outputs, &t->job.output)) == -1)
		return BLAME_JOB;
	return blame_descriptor(w, t, fd);
}
