/* SPDX-License-Identifier: MIT */
/* See hooks.h. */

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
#include "tool/tool.h"
#include "tool/ulimit.h"

enum { QUOTED_OUTPUT = 300 };	/* the most bytes of a failed --judge command's output that an error quotes */

enum stage { JUDGE, TRANSFORM, FINISHED };

struct hooks_entry {
	STAILQ_ENTRY(hooks_entry) next;
	enum stage	 stage;
	struct hooks_result result;
	char		*bytes;		/* the allocation that holds the delivery's copied data */
	char		 queue[];
};

struct hooks {
	struct hooks_config config;
	STAILQ_HEAD(, hooks_entry) pending;	/* deliveries in order; only the first has a running command */
	size_t		 count;
	struct hooks_entry *returned;	/* the entry that hooks_next() last returned; freed by its next call */
	struct capture	 captures[FINISHED];
	struct environ	 environ;
	char		 error[1024];
};

struct hooks *
hooks_open(const struct hooks_config *config)
{
	struct hooks *h;

	if (config->judge == NULL && config->transform == NULL)
		return NULL;
	h = match_allocated(calloc(1, sizeof *h));
	h->config = *config;
	STAILQ_INIT(&h->pending);
	job_setup();
	return h;
}

static void
finish(struct hooks_entry *e, enum hooks_outcome outcome)
{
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
	if (skip)
		finish(e, HOOKS_SKIPPED);
	STAILQ_INSERT_TAIL(&h->pending, e, next);
	h->count++;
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
	va_list ap;

	va_start(ap, format);
	vsnprintf(h->error, sizeof h->error, format, ap);
	va_end(ap);
	e->result.error = h->error;
	e->result.status = status;
	finish(e, HOOKS_FAILED);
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
	if (!capture_start(&h->captures[e->stage], job, options, &error))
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
	struct rmq_bytes errors = errors_of(&h->captures[e->stage]);
	struct rmq_bytes output = errors.len > 0 ? errors : e->stage == JUDGE ? e->result.judge_output : rmq_bytes("");
	int status = code == 126 || code == 127 ? code : e->stage == JUDGE ? EX_SOFTWARE : EX_DATAERR;
	int quoted = output.len < QUOTED_OUTPUT ? (int)output.len : QUOTED_OUTPUT;
	char end[128];

	job_describe(h->captures[e->stage].status, end, sizeof end);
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
	const struct capture *c = &h->captures[e->stage];
	int code = state == CAPTURE_EXITED && WIFEXITED(c->status) ? WEXITSTATUS(c->status) : -1;
	struct rmq_bytes output = { c->output.len, c->output.data };

	if (e->stage == JUDGE) {
		output.len -= output.len > 0 && c->output.data[output.len - 1] == '\n';
		e->result.judge_output = output;
	} else if (code == 0)
		e->result.body = output;
	/* An uncaught exception gives status 1 in Python, Node.js, Ruby and Java. */
	if (code == 1 && e->stage == JUDGE && errors_of(c).len == 0)
		finish(e, HOOKS_SKIPPED);
	else if (code != 0)
		report_failure(h, e, state, code);
	else if (e->result.body.len == 0 && e->result.delivery.body.len > 0)
		/* A filter like jq's select() exits with 0 and no output; an empty body would lose the message. */
		fail(h, e, EX_DATAERR, "cannot transform a message: the command printed nothing");
	else if (e->stage == JUDGE && h->config.transform != NULL)
		e->stage = TRANSFORM;
	else
		finish(e, HOOKS_SELECTED);
}

/*
 * Returns true if the entry is finished.  After starting a command it returns to the caller's loop, so that a series
 * of quick commands cannot delay heartbeats and signals.
 */
static bool
advance(struct hooks *h, struct hooks_entry *e, struct rmq *mq)
{
	enum capture_state state;

	if (e->stage != FINISHED && h->captures[e->stage].pid != 0) {
		if ((state = capture_poll(&h->captures[e->stage])) == CAPTURE_RUNNING)
			return false;
		complete_stage(h, e, state);
	}
	if (e->stage != FINISHED)
		start(h, e, mq);
	return e->stage == FINISHED;
}

bool
hooks_next(struct hooks *h, struct rmq *mq, struct hooks_result *result)
{
	if (h == NULL)
		return false;
	if (h->returned != NULL)
		duplicate_free(h->returned->bytes, &h->returned->result.delivery);
	free(h->returned);
	h->returned = NULL;
	if (h->count == 0 || !advance(h, STAILQ_FIRST(&h->pending), mq))
		return false;
	h->returned = STAILQ_FIRST(&h->pending);
	STAILQ_REMOVE_HEAD(&h->pending, next);
	h->count--;
	*result = h->returned->result;
	return true;
}

int64_t
hooks_prepare(const struct hooks *h, struct pollfd *fd)
{
	enum stage stage;

	*fd = (struct pollfd){ .fd = -1, .events = POLLIN };
	if (hooks_pending(h) == 0)
		return -1;
	stage = STAILQ_FIRST(&h->pending)->stage;
	if (stage == FINISHED || h->captures[stage].pid == 0)
		return rmq_now();
	fd->fd = h->captures[stage].fd;
	return capture_deadline(&h->captures[stage]);
}

void
hooks_cancel(struct hooks *h)
{
	struct hooks_entry *e;

	if (h == NULL)
		return;
	capture_kill(&h->captures[JUDGE]);
	capture_kill(&h->captures[TRANSFORM]);
	STAILQ_FOREACH(e, &h->pending, next)
		finish(e, HOOKS_SKIPPED);
}

void
hooks_free(struct hooks *h)
{
	struct hooks_result discarded;

	if (h == NULL)
		return;
	hooks_cancel(h);
	while (hooks_next(h, NULL, &discarded))
		;
	rmq_buffer_free(&h->captures[JUDGE].output);
	rmq_buffer_free(&h->captures[JUDGE].errors);
	rmq_buffer_free(&h->captures[TRANSFORM].output);
	environ_free(&h->environ);
	free(h);
}
