/* SPDX-License-Identifier: MIT */
/* See worker/retry/delayed.h. */
#include <stdio.h>
#include <stdlib.h>

#include <rmq_probe.h>

#include "connect/connect.h"
#include "loop/loop.h"
#include "message/headers.h"
#include "message/origin.h"
#include "message/republish.h"
#include "settle/duplicate.h"
#include "tool/date.h"
#include "tool/tool.h"
#include "worker/retry/delayed.h"
#include "worker/retry/policy.h"

enum { PREFETCH = 10, MAX_HOLD_MS = 5 * 60 * 1000, BACKOFF_MS = 1000, REOPEN_MS = 5000, LEAVE_MS = 5000 };

struct delayed_item {
	TAILQ_ENTRY(delayed_item) next;
	struct rmq_delivery	 delivery;
	char			*bytes;		/* owns the data to which `delivery' points */
	int64_t			 due_at;	/* when to republish the message; 0: it is already due */
	int64_t			 requeue_at;
	struct outbox_message	*outgoing;
};

int64_t
delayed_due(int64_t delay)
{
	return date_now_ms() + delay;
}

static void
warn_once(struct delayed *r, const char *why)
{
	if (!r->warned)
		tool_warn("cannot return delayed messages to '%s': %s; trying again", r->queue, why);
	r->warned = true;
}

/* Counts the queue twice, to learn when its deliveries have arrived.  One answer can overtake them; a second cannot. */
static void
synchronise(struct delayed *r, size_t consumer)
{
	char name[POLICY_NAME];

	retry_name(r->queue, policy_queued_delay(consumer), true, name);
	rmq_look_at_queue(r->mq, name);
	rmq_look_at_queue(r->mq, name);
	r->syncs += 2;
}

static void
open_session(struct delayed *r)
{
	char name[POLICY_NAME];

	r->mq = connect_open(&r->config);
	r->unsettled = unsettled_new(&r->config, r->mq, false);
	for (size_t i = 0; policy_queued_delay(i) != POLICY_DEAD; i++) {
		retry_name(r->queue, policy_queued_delay(i), true, name);
		rmq_consume(r->mq, &(struct rmq_consumer){ .queue = name, .prefetch = PREFETCH });
		synchronise(r, i);
	}
}

void
delayed_start(struct delayed *r, const struct rmq_config *config, const char *queue)
{
	if (policy_queued_delay(0) == POLICY_DEAD || r->leave_by != 0)
		return;
	*r = (struct delayed){ .queue = queue, .config = *config, .max_hold_ms = MAX_HOLD_MS };
	r->config.keep_trying = false;
	r->config.advice.refused = NULL;
	TAILQ_INIT(&r->items);
	r->outbox = outbox_new(config, "failed messages");
	open_session(r);
}

static void
forget(struct delayed *r, struct delayed_item *item)
{
	outbox_cancel(item->outgoing);
	TAILQ_REMOVE(&r->items, item, next);
	duplicate_free(item->bytes, &item->delivery);
	free(item);
}

/* The broker redelivers the originals, so unconfirmed copies must not be sent again. */
static void
forget_all(struct delayed *r)
{
	struct delayed_item *item, *following;

	TAILQ_FOREACH_SAFE(item, &r->items, next, following)
		forget(r, item);
	outbox_reset(r->outbox);
}

static void
free_session(struct delayed *r)
{
	if (r->mq != NULL)
		unsettled_free(r->unsettled);
	rmq_free(r->mq);
	r->mq = NULL;
}

static void
disconnect(struct delayed *r)
{
	forget_all(r);
	free_session(r);
	r->syncs = 0;
}

void
delayed_free(struct delayed *r)
{
	if (r->queue != NULL)
		disconnect(r);
	outbox_free(r->outbox);
}

/*
 * Returns the rest of a message's delay.  Copies made by the first release lack x-retry-at, so x-last-failed-at is
 * used, which has whole seconds.  Without a plausible time, the delay starts now.
 */
static int64_t
remaining_ms(struct delayed *r, const struct rmq_delivery *d)
{
	int64_t delay = policy_queued_delay(d->consumer), now = delayed_due(0), due = -1, failed_at = -1;
	struct rmq_properties p;
	struct rmq_error error = { 0 };

	if (rmq_decode_properties(r->mq, d, &p, &error)) {
		due = headers_number(p.headers, DELAYED_DUE, now + 2 * delay);
		failed_at = headers_number(p.headers, "x-last-failed-at", (now + delay) / 1000);
	}
	if (due < 0 && failed_at >= 0)
		due = (failed_at + 1) * 1000 + delay;
	if (due < 0)
		return loop_earlier(delay, r->max_hold_ms - BACKOFF_MS);
	return due > now ? loop_earlier(due - now, delay) : 0;
}

static void
take(struct delayed *r, const struct rmq_delivery *d, int64_t now)
{
	struct delayed_item *item = calloc(1, sizeof *item);

	if (item != NULL) {
		item->delivery = *d;
		item->bytes = duplicate_bytes(&item->delivery);
	}
	if (item == NULL || item->bytes == NULL)
		tool_fail(EX_OSERR, "cannot keep a message: out of memory");
	item->due_at = now + remaining_ms(r, d);
	item->requeue_at = now + r->max_hold_ms;
	TAILQ_INSERT_TAIL(&r->items, item, next);
}

static void
handle(struct delayed *r, const struct rmq_event *e, int64_t now)
{
	switch (e->type) {
	case RMQ_DELIVERED:
		take(r, &e->delivery, now);
		break;
	case RMQ_ANSWERED:
		r->syncs--;
		break;
	case RMQ_LOST:
		if (e->taken_back && r->max_hold_ms / 2 > BACKOFF_MS)
			r->max_hold_ms /= 2;
		forget_all(r);
		break;
	case RMQ_CLOSED:
		free_session(r);
		break;
	default:
		break;
	}
}

static bool
publish(struct delayed *r, struct delayed_item *item, struct rmq_error *error)
{
	const struct republish how = { .user = r->config.uris[0].user };
	struct rmq_properties p;
	struct rmq_table *headers;
	bool published;

	if (!rmq_decode_properties(r->mq, &item->delivery, &p, error) ||
	    (headers = republish_prepare(&p, &how, error)) == NULL)
		return false;
	rmq_table_remove(headers, DELAYED_DUE);
	p.delivery_mode = 2;
	p.has |= RMQ_HAS_DELIVERY_MODE;
	published = outbox_submit(r->outbox, &(struct rmq_message){
	    .exchange = rmq_bytes(""), .routing_key = rmq_bytes(r->queue),
	    .original = origin_keys(headers, rmq_bytes(r->queue)), .properties = &p, .body = item->delivery.body,
	    .mandatory = true }, &item->outgoing, item, error);
	rmq_table_free(headers);
	return published;
}

static void
postpone(struct delayed *r, struct delayed_item *item, const char *why, int64_t ms)
{
	warn_once(r, why);
	item->due_at = rmq_now() + ms;
}

static void
confirmed(struct delayed *r, struct delayed_item *item)
{
	r->warned = false;
	unsettled_ack(r->unsettled, item->delivery.tag);
	if (r->syncs < 2 * PREFETCH)
		synchronise(r, item->delivery.consumer);
	forget(r, item);
}

static void
session_failed(struct delayed *r, const struct rmq_error *error, int64_t now)
{
	if (error->status == RMQ_NO_DESTINATION)
		snprintf(r->missing, sizeof r->missing, "%s.delay.*", r->queue);
	warn_once(r, error->text);
	r->reopen_at = now + REOPEN_MS;
	disconnect(r);
}

static void
take_outcome(struct delayed *r, const struct outbox_event *e, int64_t now)
{
	struct delayed_item *item = e->owner;

	if (e->type == OUTBOX_CONFIRMED)
		confirmed(r, item);
	else if (e->type == OUTBOX_NACKED)
		postpone(r, item, "the queue rejects them, and may be full", BACKOFF_MS);
	else if (e->type == OUTBOX_UNROUTABLE)
		postpone(r, item, "there is no such queue, or its node is down", BACKOFF_MS);
	else if (e->type == OUTBOX_REFUSED)
		postpone(r, item, e->error->text, r->max_hold_ms);
	else if (e->type == OUTBOX_FAILED)
		session_failed(r, e->error, now);
}

static void
run_item(struct delayed *r, struct delayed_item *item, int64_t now)
{
	struct rmq_error error = { 0 };

	if (r->leave_by != 0) {
		forget(r, item);	/* closing the connection requeues the message */
	} else if (now >= item->requeue_at) {
		unsettled_requeue(r->unsettled, item->delivery.tag, false);
		forget(r, item);
	} else if (now >= item->due_at) {
		item->due_at = 0;
		if (outbox_ready(r->outbox) && !publish(r, item, &error))
			postpone(r, item, error.text, r->max_hold_ms);
	}
}

static void
check_session(struct delayed *r, int64_t now)
{
	if (r->mq != NULL && rmq_failed(r->mq))
		session_failed(r, rmq_error(r->mq), now);
	else if (r->leave_by != 0 && now >= r->leave_by)
		disconnect(r);
	else if (r->mq == NULL && r->leave_by == 0 && now >= r->reopen_at)
		open_session(r);
}

void
delayed_run(struct delayed *r, int64_t now)
{
	struct delayed_item *item, *following;
	struct outbox_event outcome;
	struct rmq_event e;

	if (r->queue == NULL)
		return;
	while (r->mq != NULL && rmq_next(r->mq, &e))
		handle(r, &e, now);
	while (outbox_next(r->outbox, &outcome))
		take_outcome(r, &outcome, now);
	check_session(r, now);
	TAILQ_FOREACH_SAFE(item, &r->items, next, following)
		if (item->outgoing == NULL)
			run_item(r, item, now);
	if (r->leave_by != 0 && r->mq != NULL && TAILQ_EMPTY(&r->items) && !r->closing) {
		r->closing = true;
		rmq_close(r->mq);
		outbox_close(r->outbox);
	}
}

int64_t
delayed_deadline(const struct delayed *r)
{
	const struct delayed_item *item;
	int64_t when = -1;

	if (r->leave_by != 0)
		return r->mq != NULL || outbox_session(r->outbox) != NULL ? r->leave_by : -1;
	if (r->queue != NULL && r->mq == NULL)
		return r->reopen_at;
	TAILQ_FOREACH(item, &r->items, next)
		if (item->outgoing == NULL)
			when = loop_earlier(loop_earlier(when, item->requeue_at),
			    item->due_at != 0 ? item->due_at : -1);
	return when;
}

bool
delayed_busy(const struct delayed *r)
{
	const struct delayed_item *item;

	TAILQ_FOREACH(item, &r->items, next)
		if (item->due_at == 0)
			return true;
	return r->syncs > 0;
}

int64_t
delayed_held(const struct delayed *r)
{
	const struct delayed_item *item;
	int64_t n = 0;

	TAILQ_FOREACH(item, &r->items, next)
		n++;
	return n;
}

void
delayed_leave(struct delayed *r)
{
	r->leave_by = rmq_now() + LEAVE_MS;
	delayed_run(r, rmq_now());
}
