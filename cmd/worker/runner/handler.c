/* SPDX-License-Identifier: MIT */
/* The life of a resident process: its start, its end, and its restart with back-off. */
#include <errno.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "loop/loop.h"
#include "output/progress.h"
#include "tool/tool.h"
#include "worker/runner/handler.h"

enum {
	FIRST_BACKOFF_MS = 50,
	MAX_BACKOFF_MS = 5000,
	STARTED_MS = 1000,	/* a process that stays alive so long counts as having started */
	START_TRIES = 3,	/* failed starts before giving up, if no handler has ever started */
	RESTART_TRIES = 12,
	START_PROBE_MS = 20,	/* between checks whether a new process has begun to read */
	EXIT_MS = 2000,		/* time that a process gets to exit after closing descriptor 3 */
	HINT_MS = 3000
};

static void
enter(struct handler *h, enum handler_state state, int64_t ms)
{
	h->state = state;
	h->deadline = ms >= 0 ? rmq_now() + ms : -1;
}

void
handler_init(struct handler *h, struct handler_pool *pool)
{
	*h = (struct handler){ .pool = pool };
	TAILQ_INIT(&h->ahead);
	enter(h, HANDLER_DOWN, 0);
}

static void
release(struct handler *h)
{
	duplex_close(&h->duplex);
	if (h->output != NULL)
		pipe_release(h->output);
	if (h->errors != NULL)
		pipe_release(h->errors);
	h->output = h->errors = NULL;
	h->pid = 0;
}

void
handler_free(struct handler *h)
{
	if (h->state == HANDLER_DOWN)
		return;
	job_kill(h->pid, SIGKILL);
	dialog_abort(h, (struct result){ .kind = RESULT_NONE });
	release(h);
}

/* The handler's standard error passes through the worker, which keeps the last lines to explain a crash. */
static bool
open_pipes(struct handler *h, struct job *process)
{
	const struct runner_config *c = &h->pool->runner.config;

	if (c->output != NULL) {
		h->output = pipe_open(c->pipes, c->output, NULL, &process->output);
		if (h->output == NULL)
			return false;
	}
	h->errors = pipe_open(c->pipes, c->errors, progress_time() != -1 ? "" : NULL, &process->errors);
	return h->errors != NULL;
}

static bool
launch(struct handler *h, struct job_error *why)
{
	struct runner *r = &h->pool->runner;
	struct job process = { .argv = r->config.argv, .env = runner_environment(r), .output = -1, .errors = -1 };

	if ((process.answers = duplex_open(&h->duplex)) == -1) {
		*why = (struct job_error){ JOB_NO_RESOURCES, errno };
		return false;
	}
	process.requests = h->duplex.stdin_fd;
	if (open_pipes(h, &process))
		h->pid = job_start(&process, why);
	else
		*why = (struct job_error){ JOB_NO_RESOURCES, errno };
	if (process.output != -1)
		close(process.output);
	if (process.errors != -1)
		close(process.errors);
	close(process.answers);
	if (h->pid <= 0)
		release(h);
	return h->pid > 0;
}

static void
start(struct handler *h)
{
	struct job_error why;

	if (!launch(h, &why)) {
		backend_cannot_run(&h->pool->runner, &why);
		enter(h, HANDLER_DOWN, -1);
		return;
	}
	h->started = rmq_now();
	h->has_read = false;
	h->answered = 0;
	h->depth = (struct depth){ 0 };
	enter(h, HANDLER_UP, -1);
}

void
handler_stop(struct handler *h)
{
	dialog_recall(h);
	if (h->state == HANDLER_UP)
		enter(h, HANDLER_CLOSING, h->current == NULL ? h->pool->runner.config.grace_ms : -1);
	else if (h->state == HANDLER_DOWN)
		enter(h, HANDLER_DOWN, -1);
}

/* The handler's input is closed too, so that a process that catches the signal still ends. */
void
handler_terminate(struct handler *h, enum result_reason reason, int sig, int64_t kill_after_ms)
{
	if (h->state == HANDLER_DOWN || (h->state == HANDLER_TERMINATING && sig != SIGKILL))
		return;
	job_kill(h->pid, sig);
	dialog_recall(h);
	duplex_shutdown(&h->duplex);
	if (h->current != NULL && h->state != HANDLER_TERMINATING) {
		h->current->result.reason = reason;
		h->current->deadline = -1;
	}
	enter(h, HANDLER_TERMINATING, kill_after_ms);
}

static void
hint(struct handler *h)
{
	if (!h->pool->suppress_hint)
		tool_warn("no answer from %s so far: a resident handler must write \"ID STATUS\" and a newline to "
		    "descriptor 3, and flush it", h->pool->runner.config.argv[0]);
	h->pool->suppress_hint = true;
}

void
handler_timed_out(struct handler *h)
{
	hint(h);
	handler_terminate(h, REASON_TIMEOUT, SIGTERM, h->pool->runner.config.kill_after_ms);
}

static void
complain(struct handler *h, const char *complaint)
{
	tool_warn("terminating handler %ld: %s", (long)h->pid, complaint);
	if (h->current != NULL)
		rmq_buffer_add(&h->current->text, complaint, strlen(complaint));
	handler_terminate(h, REASON_PROTOCOL, SIGTERM, h->pool->runner.config.kill_after_ms);
}

static void
flush_output(struct handler *h)
{
	if (h->output != NULL)
		pipe_flush(h->output);
}

/*
 * Reads and handles answers.  Returns false if nothing more can be read now.  What the handler has printed before them
 * is added to the worker's output first, so that their jobs can wait until it is written.
 */
static bool
read_answers(struct handler *h)
{
	int64_t recycle = h->pool->runner.config.recycle;
	char complaint[200];

	if (h->state == HANDLER_DOWN || h->state == HANDLER_TERMINATING || !duplex_read(&h->duplex))
		return false;
	flush_output(h);
	if (!dialog_receive(h, complaint, sizeof complaint))
		complain(h, complaint);
	else if (recycle > 0 && h->answered >= recycle)
		handler_stop(h);
	return true;
}

static void
expire(struct handler *h)
{
	if (h->state == HANDLER_DOWN && h->pool->runner.awaits_check)
		enter(h, HANDLER_DOWN, -1);
	else if (h->state == HANDLER_DOWN)
		start(h);
	else if (h->state == HANDLER_CLOSING)
		complain(h, "it did not exit within --grace after the end of its input");
	else if (h->state == HANDLER_EXITING)
		complain(h, "it closed descriptor 3");
	else
		handler_terminate(h, REASON_CANCELLED, SIGKILL, -1);
}

static bool
is_starting(const struct handler *h)
{
	return !h->has_read && h->current->deadline >= 0;
}

static void
watch_current(struct handler *h, int64_t now)
{
	/* The time that a process takes to start does not count against its first job. */
	if (is_starting(h) && duplex_consumed(&h->duplex) > 0) {
		h->has_read = true;
		h->current->deadline = now + h->pool->runner.config.timeout_ms;
	}
	if (now >= h->current->started + DEPTH_SLOW_MS)
		dialog_recall(h);
	if (now >= h->current->started + HINT_MS)
		hint(h);
}

void
handler_run(struct handler *h, int64_t now)
{
	if (h->readable)
		read_answers(h);
	h->readable = false;
	if (h->pool->runner.config.suspended) {
		handler_stop(h);
		h->backoff_ms = h->failed_starts = 0;
	} else if (h->state == HANDLER_DOWN && h->deadline < 0 && !h->pool->stopping && h->pool->runner.failure == 0) {
		expire(h);
	}
	if (h->state == HANDLER_UP && h->duplex.answer_fd == -1)
		enter(h, HANDLER_EXITING, EXIT_MS);
	if (h->current != NULL)
		watch_current(h, now);
	else if (h->state == HANDLER_CLOSING && h->deadline < 0)
		enter(h, HANDLER_CLOSING, h->pool->runner.config.grace_ms);
	if (h->deadline >= 0 && now >= h->deadline)
		expire(h);
}

int64_t
handler_ready_at(const struct handler *h)
{
	return h->state == HANDLER_UP ? h->started + STARTED_MS : -1;
}

int64_t
handler_deadline(const struct handler *h)
{
	int64_t when = h->deadline;

	if (h->current == NULL)
		return when;
	if (is_starting(h))
		when = loop_earlier(when, rmq_now() + START_PROBE_MS);
	if (h->in_flight > 1 && !h->recalled)
		when = loop_earlier(when, h->current->started + DEPTH_SLOW_MS);
	return h->pool->suppress_hint ? when : loop_earlier(when, h->current->started + HINT_MS);
}

static void
fail_current(struct handler *h, struct result end)
{
	struct runner_job *job = h->current;

	end.reason = job->result.reason != REASON_NONE ? job->result.reason : REASON_NO_ANSWER;
	if (end.reason == REASON_NO_ANSWER && end.code == 0)
		hint(h);
	if (job->text.len == 0)
		rmq_buffer_add(&job->text, h->errors->tail.text, h->errors->tail.len);
	dialog_abort(h, end);
}

static void
give_up(struct handler *h, struct result end, const char *how)
{
	struct runner *r = &h->pool->runner;

	if (r->failure == 0)
		tool_warn("cannot start %s: the handler ended %u times before reading a message, last with %s",
		    r->config.argv[0], h->failed_starts, how);
	r->failure = end.code == EXECUTABLE_NOT_FOUND ? EXECUTABLE_NOT_FOUND : EXECUTABLE_UNUSABLE;
	enter(h, HANDLER_DOWN, -1);
}

/* `reported' says that the warning about a failed job already mentions the end of this process. */
static void
plan_restart(struct handler *h, struct result end, bool reported)
{
	char how[64];

	result_describe(end, how, sizeof how);
	if (h->pool->stopping || (h->state == HANDLER_CLOSING && !reported)) {
		if (h->state == HANDLER_CLOSING && end.code != 0 && !reported)
			tool_warn("handler %ld ended with %s", (long)h->pid, how);
		enter(h, HANDLER_DOWN, h->pool->stopping ? -1 : 0);
	} else if (h->failed_starts >= (h->pool->has_started ? RESTART_TRIES : START_TRIES)) {
		give_up(h, end, how);
	} else {
		h->backoff_ms = h->backoff_ms == 0 ? FIRST_BACKOFF_MS : loop_earlier(2 * h->backoff_ms, MAX_BACKOFF_MS);
		if (!reported)
			tool_warn("handler %ld ended with %s; restarting it in %.3g s", (long)h->pid, how,
			    (double)h->backoff_ms / 1000);
		enter(h, HANDLER_DOWN, h->backoff_ms);
	}
}

/*
 * True if a process that never read a request ended for being idle, as at its own timeout, and did not fail to start.
 */
static bool
ended_while_idle(const struct handler *h, struct result end)
{
	return h->current == NULL && rmq_now() - h->started >= STARTED_MS && (end.code == 0 || h->pool->has_started);
}

void
handler_exited(struct handler *h, int wait_status)
{
	struct result end = result_of_wait(wait_status, REASON_NONE);
	bool charged;
	uint64_t consumed;

	while (read_answers(h))
		continue;
	if (h->current != NULL || h->state != HANDLER_CLOSING)
		job_kill(h->pid, SIGKILL);	/* kills the rest of the handler's process group */
	flush_output(h);
	(void)pipe_drained(h->errors);
	output_io(h->pool->runner.config.errors, 0);
	consumed = duplex_consumed(&h->duplex);
	charged = h->current != NULL && consumed > h->current->offset;
	h->pool->has_started |= consumed > 0;
	h->failed_starts = consumed > 0 || ended_while_idle(h, end) ? 0 : h->failed_starts + 1;
	h->pool->runner.start_failed |= h->failed_starts > 0 && h->state != HANDLER_CLOSING;
	if (charged)
		fail_current(h, end);
	else
		dialog_abort(h, (struct result){ .kind = RESULT_NONE });
	plan_restart(h, end, charged);
	release(h);
}
