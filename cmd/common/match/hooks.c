/* SPDX-License-Identifier: MIT */
/* See hooks.h. */

#include <sys/param.h>
#include <sys/queue.h>
#include <sys/wait.h>

#include <ctype.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "match/hooks.h"
#include "match/memory.h"
#include "message/origin.h"
#include "process/capture.h"
#include "process/environ.h"
#include "settle/duplicate.h"
#include "tool/memory.h"
#include "tool/tool.h"
#include "tool/ulimit.h"

enum { QUOTED_OUTPUT = 300 };	/* the most bytes of a failed --judge command's output that an error quotes */

enum stage { JUDGE, TRANSFORM, FINISHED };

struct hooks_entry {
	STAILQ_ENTRY(hooks_entry) next;
	TAILQ_ENTRY(hooks_entry) next_unfinished;
	enum stage	 stage;
	bool		 has_commands;
	struct capture	 captures[FINISHED];
	struct hooks_result result;
	size_t		 size;		/* its part of the hooks' bytes */
	char		*bytes;		/* the allocation that holds the delivery's copied data */
	char		*error;
	char		 queue[];
};

struct hooks {
	struct hooks_config config;
	STAILQ_HEAD(, hooks_entry) pending;	/* deliveries in order */
	TAILQ_HEAD(, hooks_entry) unfinished;	/* those that need a command; the first config.jobs may run */
	size_t		 count, nunfinished;
	size_t		 with_commands, bytes;	/* of the pending deliveries */
	bool		 draining;
	struct hooks_entry *returned;	/* the entry that hooks_next() last returned; freed by its next call */
	struct environ	 environ;
};

struct hooks *
hooks_open(const struct hooks_config *config)
{
	struct hooks *h;

	if (config->judge == NULL && config->transform == NULL)
		return NULL;
	h = match_allocated(calloc(1, sizeof *h));
	h->config = *config;
	h->config.jobs = MAX(config->jobs, 1);
	STAILQ_INIT(&h->pending);
	TAILQ_INIT(&h->unfinished);
	job_setup();
	return h;
}

static void
add_size(struct hooks *h, struct hooks_entry *e, size_t bytes)
{
	e->size += bytes;
	h->bytes += bytes;
}

static void
finish(struct hooks *h, struct hooks_entry *e, enum hooks_outcome outcome)
{
	if (e->stage != FINISHED) {
		TAILQ_REMOVE(&h->unfinished, e, next_unfinished);
		h->nunfinished--;
		add_size(h, e, e->captures[TRANSFORM].output.len);
	}
	e->stage = FINISHED;
	e->result.outcome = outcome;
}

void
hooks_submit(struct hooks *h, const struct rmq_delivery *delivery, const char *queue, bool skip)
{
	size_t size = rmq_bytes(queue).len + 1;
	struct hooks_entry *e = match_allocated(calloc(1, sizeof *e + size));

	if (queue != NULL)
		memcpy(e->queue, queue, size);
	e->result.delivery = *delivery;
	e->bytes = match_allocated(duplicate_bytes(&e->result.delivery));
	e->result.body = e->result.delivery.body;
	e->stage = h->config.judge != NULL ? JUDGE : TRANSFORM;
	e->has_commands = !skip;
	add_size(h, e, sizeof *e + delivery->properties.len + delivery->body.len);
	STAILQ_INSERT_TAIL(&h->pending, e, next);
	TAILQ_INSERT_TAIL(&h->unfinished, e, next_unfinished);
	h->count++;
	h->nunfinished++;
	h->with_commands += e->has_commands;
	if (skip)
		finish(h, e, HOOKS_SKIPPED);
}

/* Each job but the first may leave a result waiting, so that it need not idle until an earlier command has ended. */
bool
hooks_have_room(const struct hooks *h)
{
	size_t jobs = hooks_jobs(h);

	return hooks_pending(h) == 0 || (!h->draining && h->nunfinished < jobs && h->with_commands < 2 * jobs - 1 &&
	    !memory_is_full(MEMORY_BACKLOG, h->bytes));
}

void
hooks_drain(struct hooks *h)
{
	if (hooks_pending(h) > 0)
		h->draining = true;
}

size_t
hooks_jobs(const struct hooks *h)
{
	return h != NULL ? (size_t)h->config.jobs : 0;
}

size_t
hooks_pending(const struct hooks *h)
{
	return h != NULL ? h->count : 0;
}

static char **
command_of(const struct hooks *h, const struct hooks_entry *e)
{
	return e->stage == JUDGE ? h->config.judge : h->config.transform;
}

static __attribute__((format(printf, 4, 5))) void
fail(struct hooks *h, struct hooks_entry *e, int status, const char *format, ...)
{
	char line[1024];
	va_list ap;

	va_start(ap, format);
	vsnprintf(line, sizeof line, format, ap);
	va_end(ap);
	e->result.error = e->error = match_allocated(strdup(line));
	e->result.status = status;
	finish(h, e, HOOKS_FAILED);
}

static void
start(struct hooks *h, struct hooks_entry *e, struct rmq *mq)
{
	const struct rmq_delivery *d = &e->result.delivery;
	const struct capture_options options = { .timeout_ms = h->config.timeout_ms,
	    .with_errors = e->stage == JUDGE && h->config.capture_errors, .tail_only = e->stage == JUDGE,
	    .errors_apart = e->stage == JUDGE && h->config.errors_mean_crash };
	struct job job = { .argv = command_of(h, e), .input = d->body };
	struct rmq_properties properties;
	struct rmq_delivery original;
	struct rmq_error ignored;
	struct job_error error;

	if (!rmq_decode_properties(mq, d, &properties, &ignored))
		properties = (struct rmq_properties){ 0 };
	original = origin_as_published(d, properties.headers);
	match_require_memory(environ_make(&h->environ,
	    &(struct environ_source){ .delivery = &original, .properties = &properties, .queue = e->queue }));
	job.env = h->environ.vars;
	if (!capture_start(&e->captures[e->stage], job, options, &error))
		fail(h, e, error.fault == JOB_NO_RESOURCES ? EX_OSERR : error.fault == JOB_NOT_FOUND ? 127 : 126,
		    "cannot run %s: %s", job.argv[0], ulimit_strerror(error.code));
}

/* What the command wrote to a standard error that is kept apart, without final white space. */
static struct rmq_bytes
errors_of(const struct capture *c)
{
	size_t len = c->errors.len;

	while (len > 0 && isspace((unsigned char)c->errors.data[len - 1]))
		len--;
	return (struct rmq_bytes){ len, c->errors.data };
}

/* A shell or env(1) that cannot run the real command exits with 126 or 127, which is not the message's fault. */
static void
report_failure(struct hooks *h, struct hooks_entry *e, enum capture_state state, int code)
{
	const char *what = e->stage == JUDGE ? "cannot judge a message" : "cannot transform a message";
	const char *name = command_of(h, e)[0];
	struct rmq_bytes errors = errors_of(&e->captures[e->stage]);
	struct rmq_bytes output = errors.len > 0 ? errors : e->stage == JUDGE ? e->result.judge_output : rmq_bytes("");
	int status = code == 126 || code == 127 ? code : e->stage == JUDGE ? EX_SOFTWARE : EX_DATAERR;
	int quoted = output.len < QUOTED_OUTPUT ? (int)output.len : QUOTED_OUTPUT;
	char end[128];

	job_describe(e->captures[e->stage].status, end, sizeof end);
	if (state == CAPTURE_TIMED_OUT)
		fail(h, e, status, "%s: %s did not finish within %g s (--command-timeout)", what, name,
		    (double)h->config.timeout_ms / 1000);
	else if (state == CAPTURE_TOO_LARGE)
		fail(h, e, status, "%s: %s printed more than %d MiB", what, name, CAPTURE_MAX_MIB);
	else
		fail(h, e, status, "%s: %s ended with %s%s%.*s", what, name, end, quoted > 0 ? ": " : "", quoted,
		    (const char *)output.data + output.len - quoted);
}

static void
complete_stage(struct hooks *h, struct hooks_entry *e, enum capture_state state)
{
	const struct capture *c = &e->captures[e->stage];
	int code = state == CAPTURE_EXITED && WIFEXITED(c->status) ? WEXITSTATUS(c->status) : -1;
	struct rmq_bytes output = { c->output.len, c->output.data };

	if (e->stage == JUDGE) {
		output.len -= output.len > 0 && c->output.data[output.len - 1] == '\n';
		e->result.judge_output = output;
	} else if (code == 0)
		e->result.body = output;
	/* An uncaught exception gives status 1 in Python, Node.js, Ruby and Java. */
	if (code == 1 && e->stage == JUDGE && errors_of(c).len == 0)
		finish(h, e, HOOKS_SKIPPED);
	else if (code != 0)
		report_failure(h, e, state, code);
	else if (e->result.body.len == 0 && e->result.delivery.body.len > 0)
		/* A filter like jq's select() exits with 0 and no output; an empty body would lose the message. */
		fail(h, e, EX_DATAERR, "cannot transform a message: the command printed nothing");
	else if (e->stage == JUDGE && h->config.transform != NULL)
		e->stage = TRANSFORM;
	else
		finish(h, e, HOOKS_SELECTED);
}

static void
advance(struct hooks *h, struct hooks_entry *e, struct rmq *mq)
{
	enum capture_state state;

	if (e->captures[e->stage].pid != 0) {
		if ((state = capture_poll(&e->captures[e->stage])) == CAPTURE_RUNNING)
			return;
		complete_stage(h, e, state);
	}
	if (e->stage != FINISHED)
		start(h, e, mq);
}

/* Each job gets one step, so that a series of quick commands cannot delay heartbeats and signals. */
void
hooks_run(struct hooks *h, struct rmq *mq)
{
	struct hooks_entry *e = h != NULL ? TAILQ_FIRST(&h->unfinished) : NULL, *next;

	for (size_t i = 0; e != NULL && i < hooks_jobs(h); i++, e = next) {
		next = TAILQ_NEXT(e, next_unfinished);
		advance(h, e, mq);
	}
}

bool
hooks_have_result(const struct hooks *h)
{
	return hooks_pending(h) > 0 && STAILQ_FIRST(&h->pending)->stage == FINISHED;
}

static void
free_entry(struct hooks_entry *e)
{
	if (e == NULL)
		return;
	duplicate_free(e->bytes, &e->result.delivery);
	rmq_buffer_free(&e->captures[JUDGE].output);
	rmq_buffer_free(&e->captures[JUDGE].errors);
	rmq_buffer_free(&e->captures[TRANSFORM].output);
	free(e->error);
	free(e);
}

bool
hooks_next(struct hooks *h, struct hooks_result *result)
{
	if (h == NULL)
		return false;
	free_entry(h->returned);
	h->returned = NULL;
	if (!hooks_have_result(h))
		return false;
	h->returned = STAILQ_FIRST(&h->pending);
	STAILQ_REMOVE_HEAD(&h->pending, next);
	h->count--;
	h->with_commands -= h->returned->has_commands;
	h->bytes -= h->returned->size;
	h->draining = h->draining && h->count > 0;
	*result = h->returned->result;
	return true;
}

int64_t
hooks_prepare(const struct hooks *h, struct pollfd *fds)
{
	const struct hooks_entry *e = h != NULL ? TAILQ_FIRST(&h->unfinished) : NULL;
	int64_t deadline = -1;
	size_t i;

	for (i = 0; e != NULL && i < hooks_jobs(h); i++, e = TAILQ_NEXT(e, next_unfinished)) {
		const struct capture *c = &e->captures[e->stage];
		int64_t due = c->pid != 0 ? capture_deadline(c) : rmq_now();

		fds[i] = (struct pollfd){ .fd = c->pid != 0 ? c->fd : -1, .events = POLLIN };
		deadline = i == 0 ? due : MIN(deadline, due);
	}
	for (; i < hooks_jobs(h); i++)
		fds[i] = (struct pollfd){ .fd = -1 };
	return deadline;
}

void
hooks_cancel(struct hooks *h)
{
	struct hooks_entry *e;

	if (h == NULL)
		return;
	STAILQ_FOREACH(e, &h->pending, next) {
		if (e->stage != FINISHED)
			capture_kill(&e->captures[e->stage]);
		finish(h, e, HOOKS_SKIPPED);
	}
}

void
hooks_free(struct hooks *h)
{
	struct hooks_result discarded;

	if (h == NULL)
		return;
	hooks_cancel(h);
	while (hooks_next(h, &discarded))
		;
	environ_free(&h->environ);
	free(h);
}
