/* SPDX-License-Identifier: MIT */
/* See lines.h.  This is the loop, with its events, signals and time limits. */
#include <sys/stat.h>

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include "connect/causes.h"
#include "connect/connect.h"
#include "loop/loop.h"
#include "loop/status.h"
#include "message/route.h"
#include "output/print.h"
#include "output/progress.h"
#include "rpc/run.h"
#include "tool/memory.h"
#include "tool/tool.h"

enum { STOP_MS = 2000, WARNING_MS = 30 * 1000, CHECK_NODE_MS = 500, REPLIES_PER_SYNC = 4096 };

struct lines_options lines_options = { .window = 64, .reply_queue_type = REPLY_QUEUE_DEFAULT };

const struct opt opt_lines[] = {
	{ .help = "With -l" },
	{ 0, "window", "N", opt_number, &lines_options.window, "at most N unanswered requests (default: 64)",
	    .min = 1, .max = 100000 },
	{ 0, "unordered", NULL, opt_flag, &lines_options.unordered, "print each reply when it arrives" },
	{ 0, "reject-file", "FILE", opt_string, &lines_options.reject_file,
	    "append each line without a successful reply to FILE" },
	{ 0, "checkpoint", "STATE", opt_string, &lines_options.checkpoint,
	    "continue -f FILE where the last run ended; needs --reject-file", .replaces = true },
	{ 0, "idle-timeout", "SECS", opt_seconds, &lines_options.idle_ms,
	    "stop if requests are unanswered and no reply comes for this time", .min = 1, .max = UINT32_MAX },
	{ 0, "reply-queue-type", "TYPE", opt_choice, &lines_options.reply_queue_type,
	    "type of the reply queue (default: quorum with several hosts)", .choices = reply_queue_types },
	{ 0 }
};

static uint64_t
count_failed_publishes(const struct rmq *mq)
{
	struct rmq_counts counts = rmq_counts(mq);

	return counts.returned + counts.nacked + counts.refused;
}

/* Stops sending and awaiting.  The held replies are still printed, while the reply queue is deleted. */
static void
close_run(struct rpc_run *run)
{
	bool usable = run->link.up && !rmq_failed(run->mq) && run->link.blocked[0] == '\0';

	if (run->requests.closed)
		return;
	requests_close(&run->requests);
	output_finish(&run->out);
	run->failed_publishes = count_failed_publishes(run->mq);
	rmq_set_flow(run->mq, RMQ_FLOW_HOLD);
	rmq_stop_retrying(run->mq);
	if (run->queue.state == REPLY_QUEUE_IN_USE && !rmq_is_outage(rmq_error(run->mq)->status))
		reply_queue_delete(&run->queue, usable ? run->mq : NULL, run->config);
}

static void
interrupt(struct rpc_run *run)
{
	run->exit_by = loop_earlier(run->exit_by, rmq_now() + STOP_MS);
	close_run(run);
}

static void
on_nacked(struct rpc_run *run, const struct rmq_event *e)
{
	link_check_retry(&run->link, e);
	if (e->given_up) {
		rpc_undelivered(run, e->cookie, EX_TEMPFAIL,
		    rmq_bytes("the broker rejected the request (is the queue full?)"));
		return;
	}
	if (run->backoff.line == 0)
		tool_warn("the broker rejects messages for %s: a queue is full, or its node is down; retrying",
		    run->target.what->name);
	rpc_backoff_nacked(&run->backoff, run->mq, e->cookie);
}

/* A blocked publisher is always told.  Other news of the connection is for a terminal or -v. */
static void
track_link(struct rpc_run *run, const struct rmq_event *e)
{
	/* The count of a mistyped queue closes the channel, and only the error about that queue is of interest. */
	bool is_resubscription = e->taken_back || (e->type == RMQ_READY && run->link.taken_back);
	const char *words = link_event(&run->link, e);

	if (words == NULL || is_resubscription)
		return;
	if (e->type == RMQ_BLOCKED || connect_verbose || tool_has_terminal()) {
		tool_warn("%s", words);
		causes_reported(e);
	}
}

static void
on_event(struct rpc_run *run, const struct rmq_event *e)
{
	track_link(run, e);
	if (e->type == RMQ_READY && run->active_at < 0)
		run->active_at = rmq_now();
	switch (e->type) {
	case RMQ_READY:
	case RMQ_SUBSCRIBED:
	case RMQ_ANSWERED:
		rpc_prepare(run, e);
		break;
	case RMQ_RETURNED:
		rpc_undelivered(run, e->cookie, EX_NOUSER, rmq_bytes(route_explain(e)));
		break;
	case RMQ_REFUSED:
		rpc_refused(run, e);
		break;
	case RMQ_NACKED:
		on_nacked(run, e);
		break;
	case RMQ_MADE:
		if (e->vanished)
			reply_queue_vanished(&run->queue);
		break;
	case RMQ_LOST:	/* An earlier long job must not hide a request that vanishes now. */
		run->warning_ms = WARNING_MS;
		break;
	default:
		break;
	}
}

static bool
is_reconnecting(const struct rpc_run *run)
{
	return run->queue.state == REPLY_QUEUE_IN_USE && !run->link.up;
}

static void
take_events(struct rpc_run *run)
{
	struct rmq_event e;
	uint64_t last_tag = 0;

	while (rmq_next(run->mq, &e))
		if (e.type == RMQ_DELIVERED) {
			rpc_take_reply(run, &e.delivery);
			last_tag = e.delivery.tag;
		} else {
			on_event(run, &e);
		}
	if (last_tag != 0)
		rmq_ack(run->mq, last_tag, true);
}

static void
check_session(struct rpc_run *run)
{
	const struct rmq_error *error = rmq_error(run->mq);

	reply_queue_watch(&run->queue, run->mq, is_reconnecting(run));
	if (!rmq_failed(run->mq))
		return;
	if (error->status == RMQ_NO_DESTINATION && run->link.taken_back)	/* The consumer was cancelled. */
		reply_queue_vanished(&run->queue);
	rpc_fail(run, status_of(error->status), "%s", reply_queue_explain(&run->queue, error));
	close_run(run);
}

/* When the broker or the servers will have been silent for this long; -1 if nothing is awaited of them. */
static int64_t
silent_at(const struct rpc_run *run, int64_t ms)
{
	bool awaits = run->target.found ? run->requests.unanswered > 0 : run->link.up;

	if (ms == 0 || !awaits || run->requests.closed)
		return -1;
	return link_active_at(run->mq, run->active_at) + ms;
}

/* Before the first connection, the session's own limit comes first, because it names the cause. */
static int64_t
limit_at(const struct rpc_run *run)
{
	if (run->deadline < 0 || run->exit_by >= 0)
		return -1;
	return run->deadline + (run->link.was_up ? 0 : LINK_LATE);
}

static void
check_times(struct rpc_run *run)
{
	const struct call *what = run->target.what;

	if (loop_passed(limit_at(run))) {
		if (!requests_are_done(&run->requests))
			snprintf(run->timeout, sizeof run->timeout, "not finished within %g s%s",
			    (double)what->limit / 1000, rpc_awaited(run));
		requests_stop(&run->requests, causes_status(EX_OK));
		interrupt(run);
	} else if (loop_passed(silent_at(run, lines_options.idle_ms))) {
		snprintf(run->timeout, sizeof run->timeout, "no reply from %s for %g s%s", what->name,
		    (double)lines_options.idle_ms / 1000, rpc_awaited(run));
		if (run->requests.gapless)
			requests_skip_overtaken(&run->requests);
		interrupt(run);
	} else if (loop_passed(silent_at(run, run->warning_ms))) {
		tool_warn("warning: no reply from %s for %d s%s; --idle-timeout limits this wait", what->name,
		    WARNING_MS / 1000, rpc_awaited(run));
		run->warning_ms = 0;
	}
}

static int64_t
next_time(const struct rpc_run *run)
{
	int64_t next = loop_earlier(silent_at(run, lines_options.idle_ms), silent_at(run, run->warning_ms));

	if (run->queue.deleter != NULL)
		next = run->queue.delete_by;
	else if (is_reconnecting(run))
		next = loop_earlier(next, rmq_now() + CHECK_NODE_MS);
	next = loop_earlier(next, loop_earlier(output_deadline(&run->out), rpc_mark_time(run)));
	return loop_earlier(loop_earlier(next, progress_time()), loop_earlier(limit_at(run), run->exit_by));
}

/* Returns true if a signal has come.  A second one ends the run at once. */
static bool
check_signal(struct rpc_run *run)
{
	int sig = loop_signal();

	if (sig != 0 && !interrupt_note(&run->interrupt, sig))
		run->exit_by = rmq_now();
	return run->interrupt.signal != 0;
}

static void
wait_for_more(struct rpc_run *run)
{
	bool reads = rpc_may_send(run) && input_peek(run->in, NULL) == INPUT_MORE;
	bool writes = run->out.error == 0 && !requests_are_done(&run->requests);
	bool reports = writes && run->next != NULL && output_events(&run->out) == 0;
	struct pollfd fds[] = {
		{ .fd = reads ? run->in->fd : -1, .events = POLLIN },
		{ .fd = writes ? run->out.fd : -1, .events = output_events(&run->out) },
		{ .fd = reports ? STDERR_FILENO : -1, .events = POLLOUT },
	};

	loop_wait(run->requests.closed ? &run->queue.deleter : &run->mq, 1, fds, 3, next_time(run));
	output_io(&run->out, fds[1].revents);
	if (check_signal(run) || fds[0].revents == 0)
		return;
	input_read(run->in);
	if (run->in->at_end) {	/* A signal that has just ended the writer must not complete half a line. */
		loop_read_signals();
		run->in->at_end = !check_signal(run);
	}
}

static bool
awaits_nothing(const struct rpc_run *run)
{
	const struct requests *q = &run->requests;

	if (q->stopped && q->unanswered == 0)
		return true;
	/*
	 * With a checkpoint, the next run resends everything from the first undelivered line on, so replies to later
	 * lines would be dropped.  Only the broker's confirms are still awaited, to learn which requests may run.
	 */
	return q->has_gap && rmq_counts(run->mq).unsettled == 0;
}

static bool
is_over(const struct rpc_run *run)
{
	if (loop_passed(run->exit_by))
		return true;
	return requests_are_done(&run->requests) && run->queue.deleter == NULL;
}

/* Returns false when the run is over. */
static bool
take_turn(struct rpc_run *run)
{
	const struct requests *q = &run->requests;

	if (!q->closed) {
		take_events(run);
		rpc_check_reply_queue(run);
		check_session(run);
	}
	check_times(run);
	if (run->interrupt.signal != 0)
		interrupt(run);
	rpc_print_replies(run);
	if (run->out.error != 0)
		interrupt(run);
	rpc_finish_requests(run, run->out.error != 0);
	if (loop_passed(rpc_mark_time(run)))
		rpc_save_mark(run);
	rpc_send_lines(run);
	if (awaits_nothing(run))
		close_run(run);
	if (q->closed && run->next == NULL && !output_pending(&run->out))	/* No line that is left has a reply. */
		rpc_finish_requests(run, true);
	reply_queue_step(&run->queue);
	if (is_over(run))
		return false;
	rpc_show_progress(run);
	wait_for_more(run);
	return true;
}

/* Replies that are appended to the input would become requests, without end. */
static void
check_output(const struct rpc_run *run)
{
	struct stat out, in;

	if (run->out.kind != OUTPUT_FILE || fstat(run->out.fd, &out) == -1)
		return;
	if (fstat(run->in->fd, &in) == 0 && in.st_dev == out.st_dev && in.st_ino == out.st_ino)
		tool_usage("standard output is the input itself");
	if (run->rejects.name == NULL || !named_is_file(run->rejects.name, &out))
		return;
	if (run->requests.gapless)
		tool_usage("with --checkpoint, standard output cannot be the reject file");
	tool_warn("warning: standard output is also the reject file, so replies mix with the lines to repeat");
}

static void
open_files(struct rpc_run *run)
{
	const struct call *what = run->target.what;

	print_open(&run->out, &run->folder, run->requests.gapless, REPLIES_PER_SYNC);
	if (run->requests.gapless)
		output_guard(&run->out);
	rejects_open(&run->rejects, lines_options.reject_file, run->in);
	if (tool_is_pipe(run->in->fd))
		rejects_use_backup(&run->rejects, what->queue != NULL ? what->queue : what->exchange);
	check_output(run);
}

static void
start(struct rpc_run *run)
{
	bool prints_lines_to_terminal = run->out.escape && print_is_plain();

	progress_start(!isatty(run->in->fd) && (progress_beside_output() || prints_lines_to_terminal));
	rpc_connect(run);
}

static int
finish(struct rpc_run *run)
{
	struct rmq_counts counts = rmq_counts(run->mq);
	uint64_t withheld = counts.unsettled - counts.in_doubt;
	uint64_t refused = count_failed_publishes(run->mq) - run->failed_publishes;
	bool input_remains, reader_was_signalled;

	rmq_free(run->mq);
	reply_queue_free(&run->queue);
	/* With 2>&1, a stalled reader must not hold up a stop. */
	if (run->exit_by >= 0 && !rpc_can_report(LINK_LATE)) {
		int null = open("/dev/null", O_WRONLY | O_CLOEXEC);

		if (null != -1)
			dup2(null, STDERR_FILENO);
	}
	rpc_finish_requests(run, true);
	input_remains = rpc_reject_unsent(run);
	rejects_flush(&run->rejects);
	rpc_check_rejects(run);
	if (rpc_mark_time(run) >= 0)
		rpc_save_mark(run);
	rpc_summarize(run, withheld, refused, input_remains, rpc_how_to_continue(run));
	rpc_finish_backup(run);
	/* Our own signal then ends the run. */
	reader_was_signalled = run->out.error == EPIPE && run->interrupt.signal != 0;
	if (run->out.error != 0 && !reader_was_signalled)
		requests_stop(&run->requests, rpc_output_failed(run));
	requests_stop(&run->requests, rpc_batch_status(run));
	return requests_status(&run->requests, withheld, input_remains);
}

int
lines_call(const struct rmq_config *config, const struct call *what, struct input *in)
{
	struct rpc_run run = { .config = config, .in = in, .exit_by = -1, .warning_ms = WARNING_MS,
	    .target = { .what = what, .keeps_trying = config->keep_trying },
	    .deadline = what->limit >= 0 ? rmq_now() + what->limit : -1 };
	int status;

	loop_catch_end();
	memory_remedy = ", or lower --window";
	requests_init(&run.requests, (uint64_t)lines_options.window, lines_options.unordered,
	    lines_options.checkpoint != NULL);
	open_files(&run);
	if (rpc_open_mark(&run)) {
		start(&run);
		while (take_turn(&run))
			;
		status = finish(&run);
	} else {
		status = rpc_batch_status(&run);
	}
	rejects_close(&run.rejects);
	print_close(&run.out, &run.folder);
	if (run.interrupt.signal != 0)
		loop_die(run.interrupt.signal);
	return status;
}
