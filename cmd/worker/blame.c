/* SPDX-License-Identifier: MIT */
/* See blame.h. */
#include <signal.h>
#include <unistd.h>

#include "message/declare.h"
#include "tool/hint.h"
#include "tool/tool.h"
#include "worker/blame.h"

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

/* True if a stop deletes the worker's queues, with the messages that wait there. */
static bool
stop_loses_backlog(const struct worker *w)
{
	return w->queues->temporary || declare_options.exclusive;
}

bool
blame_output(struct worker *w, const struct task *t)
{
	const char *stream, *cause;
	bool is_terminal;
	int fd;

	if (w->command == NULL || !may_be_write_error(t) || (fd = outputs_find_gone(&w->outputs, &t->job.output)) == -1)
		return false;
	is_terminal = inherited_has_hung_up(fd);
	stream = fd == STDOUT_FILENO ? "output" : "error";
	cause = is_terminal ? "its terminal was closed" : "its reader has exited";
	if (stop_loses_backlog(w) && !got_sigpipe(t->job.result)) {
		WARN_ONCE("warning: cannot write standard %s: %s, which may be why jobs fail", stream, cause);
		return false;
	}
	WARN_ONCE("cannot write standard %s: %s; requeuing the job and stopping%s", stream, cause,
	    is_terminal ? "; start the worker with nohup" : "");
	shutdown_request(&w->shutdown, SHUTDOWN_ERROR, EX_IOERR);
	return true;
}
