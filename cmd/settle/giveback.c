/* SPDX-License-Identifier: MIT */
/* See settle/giveback.h. */
#include <inttypes.h>
#include <stdlib.h>

#include "message/label.h"
#include "settle/duplicate.h"
#include "settle/giveback.h"
#include "settle/wear.h"
#include "tool/tool.h"

enum {
	LIMIT = 5 * 1000,	/* ms for a copy, when the program ends */
	PAUSE = 1000		/* ms before the next try */
};

struct giveback_item {
	TAILQ_ENTRY(giveback_item) next;
	struct rmq_delivery	 delivery;
	const char		*queue;
	bool			 counts;	/* basic.nack does, so a copy goes; else it must only not be rejected */
	bool			 leaves;	/* it is on its way back */
	int64_t			 try_at;	/* a copy, not before; 0: as soon as there is room */
	int64_t			 until;		/* 0: for as long as it takes */
	struct outbox_message	*outgoing;
	char			*bytes;		/* of the delivery */
};

void
giveback_begin(struct giveback *g, const struct rmq_config *config, struct rmq *mq)
{
	*g = (struct giveback){ .mq = mq };
	TAILQ_INIT(&g->items);
	g->outbox = outbox_new(config, "messages on their way back");
}

static struct giveback_item *
new_item(const struct rmq_delivery *d, const char *queue)
{
	struct giveback_item *i = calloc(1, sizeof *i);

	if (i != NULL) {
		i->queue = queue;
		i->delivery = *d;
		i->bytes = duplicate_bytes(&i->delivery);
	}
	if (i == NULL || i->bytes == NULL)
		tool_fail(EX_OSERR, "cannot keep a message: out of memory");
	return i;
}

/* A first delivery may have no count, and a limit of 0 allows no second one. */
static bool
counts_deliveries(const struct giveback *g, const struct rmq_delivery *d)
{
	return rmq_queue_type(g->mq, d->consumer) == RMQ_QUEUE_QUORUM || wear_count(g->mq, d) >= 0;
}

bool
giveback_look(struct giveback *g, const struct rmq_delivery *d, const char *queue)
{
	enum wear how = wear_of(g->mq, d);
	struct giveback_item *i;

	if (how != WORN_BY_RETURNS)
		g->last = d->tag;
	if ((d->redelivered || g->browsing) && g->counting == NULL && counts_deliveries(g, d))
		g->counting = queue;
	if (how == FRESH)
		return false;
	i = new_item(d, queue);
	i->counts = how == WORN_BY_RETURNS;
	TAILQ_INSERT_TAIL(&g->items, i, next);
	return i->counts;
}

static void
forget(struct giveback *g, struct giveback_item *i)
{
	g->leaving -= i->leaves;
	outbox_cancel(i->outgoing);
	TAILQ_REMOVE(&g->items, i, next);
	free(i->bytes);
	free(i);
}

static struct giveback_item *
find(const struct giveback *g, uint64_t tag)
{
	struct giveback_item *i;

	if ((i = TAILQ_FIRST(&g->items)) != NULL && i->delivery.tag < tag)
		TAILQ_FOREACH_REVERSE(i, &g->items, giveback_items, next)
			if (i->delivery.tag <= tag)
				break;
	return i != NULL && i->delivery.tag == tag ? i : NULL;
}

bool
giveback_has(const struct giveback *g, uint64_t tag)
{
	const struct giveback_item *i = find(g, tag);

	return i != NULL && i->counts;
}

static void
forget_tag(struct giveback *g, uint64_t tag)
{
	struct giveback_item *i = find(g, tag);

	if (i != NULL)
		forget(g, i);
}

static void
forget_up_to(struct giveback *g, uint64_t tag)
{
	struct giveback_item *i, *following;

	for (i = TAILQ_FIRST(&g->items); i != NULL && i->delivery.tag <= tag; i = following) {
		following = TAILQ_NEXT(i, next);
		forget(g, i);
	}
}

bool
giveback_ack(struct giveback *g, uint64_t tag, bool all_before)
{
	if (all_before)
		forget_up_to(g, tag);
	else
		forget_tag(g, tag);
	return rmq_ack(g->mq, tag, all_before);
}

bool
giveback_drop(struct giveback *g, uint64_t tag, bool rejected)
{
	forget_tag(g, tag);
	return rejected ? rmq_reject(g->mq, tag, false) : rmq_nack(g->mq, tag, false, false);
}

/* https://www.rabbitmq.com/docs/quorum-queues#configure-poison-message-handling */
static void
tell(struct giveback *g, const struct giveback_item *i)
{
	int64_t count = wear_count(g->mq, &i->delivery);

	if (!g->told)
		tool_warn("warning: queue '%s' may drop what is given back too often; "
		    "copies of what came back %" PRId64 " times go to its end instead", i->queue,
		    count > 0 ? count : 0);
	g->told = true;
}

static void
warn_unknown_limit(struct giveback *g)
{
	if (g->counting == NULL || g->limit_warned || wear_limit_stated() || !wear_nack_counts(g->mq))
		return;
	g->limit_warned = true;
	tool_warn("warning: queue '%s' counts each requeue, and drops messages if its delivery limit is below %" PRId64
	    "; state the limit with --delivery-limit", g->counting, wear_threshold());
}

static void
send_off(struct giveback *g, struct giveback_item *i)
{
	if (i->leaves)
		return;
	i->leaves = true;
	g->leaving++;
	i->try_at = rmq_now();
	i->until = g->hurried ? i->try_at + LIMIT : 0;
	tell(g, i);
}

bool
giveback_return(struct giveback *g, uint64_t tag, bool failed)
{
	struct giveback_item *i = find(g, tag);
	bool rejects = failed && i == NULL;

	if (i != NULL && i->counts) {
		send_off(g, i);
		return true;
	}
	forget_tag(g, tag);
	warn_unknown_limit(g);
	return rejects ? rmq_reject(g->mq, tag, true) : rmq_nack(g->mq, tag, false, true);
}

bool
giveback_reject(struct giveback *g, uint64_t tag)
{
	forget_tag(g, tag);
	return rmq_reject(g->mq, tag, true);
}

/* Closing the channel keeps the order, which basic.nack may not; so that is used only where it saves a count. */
static void
return_rest(struct giveback *g)
{
	if (g->rest != 0 && g->leaving == 0) {
		warn_unknown_limit(g);
		if (!wear_nack_counts(g->mq) && wear_limit() >= 0)
			rmq_nack(g->mq, g->rest, true, true);
		g->rest = 0;
	}
}

void
giveback_return_all(struct giveback *g, uint64_t last)
{
	struct giveback_item *i;

	g->rest = last;
	TAILQ_FOREACH(i, &g->items, next)
		if (i->counts)
			send_off(g, i);
	return_rest(g);
}

/* By what its owner would know it. */
static void
tell_failure(struct giveback *g, const struct giveback_item *i, const char *why)
{
	struct rmq_properties p = { 0 };
	struct rmq_error e = { 0 };

	rmq_decode_properties(g->mq, &i->delivery, &p, &e);
	tool_warn("cannot put a copy of %s into queue '%s': %s; it goes back as it is, and may be dropped",
	    label_message(p.message_id, i->delivery.routing_key), i->queue, why);
}

static void
give_up(struct giveback *g, struct giveback_item *i, const char *why)
{
	tell_failure(g, i, why);
	g->failed = true;
	rmq_nack(g->mq, i->delivery.tag, false, true);
	forget(g, i);
}

static void
send_copy(struct giveback *g, struct giveback_item *i, int64_t now)
{
	struct rmq_error e = { 0 };

	if (now < i->try_at)
		return;
	i->try_at = 0;
	if (outbox_ready(g->outbox) && !duplicate_submit(g->outbox, g->mq, &i->delivery, i->queue, &i->outgoing, i, &e))
		give_up(g, i, e.text);
}

static void
arrived(struct giveback *g, struct giveback_item *i)
{
	g->unable = false;
	rmq_ack(g->mq, i->delivery.tag, false);
	forget(g, i);
}

static void
handle(struct giveback *g, const struct outbox_event *e, int64_t now)
{
	struct giveback_item *i = e->owner, *following;

	g->unable |= e->type == OUTBOX_FAILED;
	if (e->type == OUTBOX_CONFIRMED)
		arrived(g, i);
	else if (e->type == OUTBOX_UNROUTABLE)
		give_up(g, i, "there is no such queue");
	else if (e->type == OUTBOX_REFUSED)
		give_up(g, i, e->error->text);
	else if (i != NULL)
		i->try_at = now + PAUSE;
	else if (e->type == OUTBOX_FAILED)
		TAILQ_FOREACH_SAFE(i, &g->items, next, following)
			if (i->leaves)
				give_up(g, i, e->error->text);
}

static void
run_item(struct giveback *g, struct giveback_item *i, int64_t now)
{
	if (i->until != 0 && now >= i->until)
		give_up(g, i, "the broker has not confirmed it in time");
	else if (i->outgoing == NULL)
		send_copy(g, i, now);
}

void
giveback_run(struct giveback *g, int64_t now)
{
	struct outbox_event e;
	struct giveback_item *i, *following;

	while (outbox_next(g->outbox, &e))
		handle(g, &e, now);
	if (g->leaving > 0)	/* there may be thousands that do not */
		TAILQ_FOREACH_SAFE(i, &g->items, next, following)
			if (i->leaves)
				run_item(g, i, now);
	return_rest(g);
}

int64_t
giveback_deadline(const struct giveback *g)
{
	const struct giveback_item *i;
	int64_t when = -1;

	if (g->leaving == 0)
		return -1;
	TAILQ_FOREACH(i, &g->items, next) {
		if (i->leaves && i->outgoing == NULL && i->try_at != 0 && (when < 0 || i->try_at < when))
			when = i->try_at;
		if (i->leaves && i->until != 0 && (when < 0 || i->until < when))
			when = i->until;
	}
	return when;
}

/* The broker delivers them again, so what is being published need not be sent once more. */
void
giveback_lost(struct giveback *g)
{
	forget_up_to(g, UINT64_MAX);
	g->last = g->rest = 0;
	outbox_close(g->outbox);
}

void
giveback_leave(struct giveback *g)
{
	struct giveback_item *i;

	if (g->hurried)
		return;
	g->hurried = true;
	TAILQ_FOREACH(i, &g->items, next)
		if (i->leaves)
			i->until = rmq_now() + LIMIT;
}

bool
giveback_done(const struct giveback *g)
{
	return g->leaving == 0 && g->rest == 0;
}

void
giveback_hurry(struct giveback *g, const char *why)
{
	struct giveback_item *i, *following;

	TAILQ_FOREACH_SAFE(i, &g->items, next, following)
		if (i->counts)
			give_up(g, i, why);
	return_rest(g);
	rmq_flush(g->mq);
}

void
giveback_free(struct giveback *g)
{
	forget_up_to(g, UINT64_MAX);
	outbox_free(g->outbox);
}
