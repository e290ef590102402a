/* SPDX-License-Identifier: MIT */
/* See scan/copy_test.h. */
#include <sys/param.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <rmq_tuning.h>

#include "loop/status.h"
#include "scan/copy_test.h"
#include "settle/outbox.h"
#include "settle/wear.h"
#include "tool/tool.h"

enum {
	MIN_WAIT_MS = 5000,
	ROUND_TRIPS = 20	/* for connecting, and for each way to set up a return exchange; added to the wait */
};

struct copy_test {
	const struct rmq	*source;
	struct outbox		*outbox;
	struct outbox_message	*message;	/* the one in flight, or NULL */
	const char		**queues;	/* each required queue once; the first `npassed' have passed */
	size_t			 nqueues, npassed;
	int64_t			 wait_ms;
	int64_t			 started_at;	/* when the current step began */
	bool			 by_exchange, stopping;
	char			 failure[1024];
};

struct copy_test *
copy_test_new(const struct rmq_config *config, const struct rmq *source, int64_t wait_ms)
{
	struct copy_test *t = tool_allocated(malloc(sizeof *t));
	struct rmq_config own = *config;

	own.own_exchanges = true;
	own.keep_trying = false;
	*t = (struct copy_test){ .source = source, .outbox = outbox_new(&own, "the dead letters read so far"),
	    .wait_ms = MAX(wait_ms, MIN_WAIT_MS) };
	return t;
}

void
copy_test_free(struct copy_test *t)
{
	outbox_free(t->outbox);
	free(t->queues);
	free(t);
}

static bool
needs_test(const struct copy_test *t, const char *queue)
{
	bool default_passed = t->npassed > 0 && !t->by_exchange;

	if (default_passed || copy_test_failure(t) != NULL)
		return false;
	for (size_t i = 0; i < t->nqueues; i++)
		if (strcmp(t->queues[i], queue) == 0)
			return false;
	return true;
}

void
copy_test_require(struct copy_test *t, const char *queue)
{
	if (queue == NULL || !needs_test(t, queue))
		return;
	if (!copy_test_pending(t))
		t->started_at = rmq_now();
	t->queues = tool_allocated(reallocarray(t->queues, t->nqueues + 1, sizeof *t->queues));
	t->queues[t->nqueues++] = queue;
	outbox_connect(t->outbox);
}

static void
fail(struct copy_test *t, const char *cause, const char *remedy)
{
	snprintf(t->failure, sizeof t->failure, "stopped early, because queue '%s' may drop each dead letter that is "
	    "examined, and no copy can be published: %s; %s%s", t->queues[t->npassed], cause, remedy,
	    wear_limit_stated() ? "" : ", or give --delivery-limit -1, but only if 'queue info' shows that the queue "
	    "has no limit: the default is 20");
}

static void
take_outcome(struct copy_test *t, const struct outbox_event *e)
{
	bool denied = e->type == OUTBOX_REFUSED && e->error->code == REPLY_ACCESS_REFUSED;

	if (e->type == OUTBOX_ABORTED || e->type == OUTBOX_DISCONNECTED || !copy_test_pending(t))
		return;
	t->started_at = rmq_now();
	if (e->type == OUTBOX_FAILED || (denied && t->by_exchange))
		fail(t, e->error->text, "use a login that may publish");
	else if (denied)
		t->by_exchange = true;
	else
		t->npassed = t->by_exchange ? t->npassed + 1 : t->nqueues;
	if (!copy_test_pending(t))
		outbox_close(t->outbox);
}

/*
 * During an alarm the broker blocks a connection only after a content header, so it would still handle an empty
 * message.  No queue can have the empty key as its name.
 */
static void
submit(struct copy_test *t)
{
	const struct rmq_properties properties = { .any_expiration = true,
	    .expiration = rmq_bytes("rmq-tools only tests whether it may publish") };	/* for the broker's log */
	struct rmq_message m = { .exchange = rmq_bytes(""), .routing_key = rmq_bytes(""), .properties = &properties,
	    .body = rmq_bytes("test") };
	struct rmq_error error = { 0 };

	if (t->by_exchange) {
		m.routing_key = rmq_bytes(t->queues[t->npassed]);
		m.original = (struct rmq_original){ .key = m.routing_key, .by_exchange = true };
	}
	if (!outbox_submit(t->outbox, &m, &t->message, t, &error))
		tool_fail(EX_OSERR, "%s", error.text);
}

static void
time_out(struct copy_test *t)
{
	const char *cause = rmq_trouble(outbox_session(t->outbox));

	if (outbox_blocked(t->outbox))
		cause = "the broker has raised an alarm";
	else if (*cause == '\0')
		cause = "the broker did not answer in time";
	if (copy_test_pending(t))
		fail(t, cause, "try again later");
	outbox_reset(t->outbox);
}

void
copy_test_run(struct copy_test *t)
{
	struct outbox_event e;

	while (outbox_next(t->outbox, &e))
		take_outcome(t, &e);
	if (copy_test_pending(t) && t->message == NULL && outbox_ready(t->outbox))
		submit(t);
	if (copy_test_session(t) != NULL && rmq_now() >= copy_test_deadline(t))
		time_out(t);
}

void
copy_test_stopping(struct copy_test *t)
{
	t->stopping = true;
}

int64_t
copy_test_deadline(const struct copy_test *t)
{
	int64_t wait_ms = t->stopping ? MIN_WAIT_MS : t->wait_ms;

	if (copy_test_session(t) == NULL)
		return -1;
	if (t->stopping && outbox_blocked(t->outbox))
		return 0;
	return t->started_at + wait_ms + ROUND_TRIPS * rmq_answer_time(t->source);
}

struct rmq *
copy_test_session(const struct copy_test *t)
{
	return outbox_session(t->outbox);
}

bool
copy_test_pending(const struct copy_test *t)
{
	return t->npassed < t->nqueues && copy_test_failure(t) == NULL;
}

bool
copy_test_by_exchange(const struct copy_test *t)
{
	return t->by_exchange;
}

const char *
copy_test_failure(const struct copy_test *t)
{
	return t->failure[0] != '\0' ? t->failure : NULL;
}
