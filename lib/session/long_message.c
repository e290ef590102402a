/* SPDX-License-Identifier: MIT */
/* See long_message.h. */
#include <sys/param.h>

#include <stdio.h>
#include <string.h>

#include "session/session.h"

enum {
	LONG_MS = 10000, LEAST_SAMPLE_MS = 500,
	/* The broker sends a heartbeat after half of the interval, and the link may become twice as slow. */
	HEARTBEAT_FACTOR = 4, MAX_HEARTBEAT_S = 3600,
	DELIVERY_MS = 1000,			/* for the broker to begin a delivery that it was asked for */
	IDLE_MS = 5000, OWED_IDLE_MS = 180000	/* before reconnecting; a broker can take minutes to requeue */
};

static void
set_single(struct rmq *mq, bool single, int64_t heartbeat_s)
{
	mq->long_message.single = single;
	consumers_isolate(mq->consumers, single);
	connection_ask_heartbeat(&mq->connection, heartbeat_s);
}

void
long_message_arriving(struct rmq *mq, uint64_t size, uint64_t received)
{
	mq->long_message.size = size;
	mq->long_message.received = received;
}

/* A queue's first delivery of a message lies behind the long one, which another consumer got, or the queue dropped. */
static bool
is_behind(const struct rmq_delivery *d)
{
	return !d->redelivered && !rmq_has_header(d->properties, STREAM_OFFSET_ARGUMENT);
}

void
long_message_delivered(struct rmq *mq, const struct rmq_delivery *d)
{
	struct long_message *l = &mq->long_message;
	bool is_long = movement_message_ended(&mq->movement) >= LONG_MS;

	l->size = l->losses = 0;
	if (d->body.len == l->owed)
		l->owed = 0;
	if (l->single && !is_long && (l->owed == 0 || is_behind(d)))
		set_single(mq, false, 0);
}

void
long_message_credited(struct rmq *mq)
{
	if (mq->long_message.single)
		mq->long_message.credited_at = rmq_now();
}

/* After two losses with no delivery between them, a message counts as long however fast the link is. */
bool
long_message_lost(struct rmq *mq, struct rmq_error *e)
{
	struct long_message *l = &mq->long_message;
	uint64_t size = l->size, took_ms = (uint64_t)mq->movement.message_ms;
	uint64_t needs_ms = took_ms < LEAST_SAMPLE_MS ? 0 : took_ms * size / (l->received + 1);
	size_t len = strlen(e->text);

	l->size = 0;
	if (size == 0 || (++l->losses < 2 && needs_ms < LONG_MS))
		return false;
	l->owed = size;
	set_single(mq, true,
	    MAX(mq->connection.long_heartbeat, (int64_t)MIN(HEARTBEAT_FACTOR * needs_ms / 1000, MAX_HEARTBEAT_S)));
	snprintf(e->text + len, sizeof e->text - len, "; a message of %llu bytes did not arrive completely",
	    (unsigned long long)size);
	return true;
}

bool
long_message_is_arriving(const struct rmq *mq)
{
	return mq->content.id != 0 || (mq->long_message.size > 0 && mq->movement.message_ms >= LEAST_SAMPLE_MS);
}

static int64_t
postponed_until(const struct rmq *mq)
{
	return mq->long_message.single ? mq->long_message.credited_at + DELIVERY_MS + 2 * rmq_answer_time(mq) : 0;
}

bool
long_message_postpones(const struct rmq *mq)
{
	return long_message_is_arriving(mq) || (mq->long_message.single && rmq_now() < postponed_until(mq));
}

/* Whether the end of the connection would delete a queue, lose a message in flight, or restart a scan. */
static bool
needs_connection(const struct rmq *mq)
{
	const struct consumer *c;
	const struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next)
		if (s->request.kind == STEP_QUEUE && (s->request.exclusive || s->request.auto_delete))
			return true;
	for (size_t i = 0; (c = consumers_at(mq->consumers, i)) != NULL; i++)
		if (!consumer_acks(c) || consumer_status(c).browses || consumer_window(c).unsettled > 0)
			return true;
	return mq->orders != NULL || mq->nawaited > 0 || inspect_busy(mq) || mq->publisher.counts.unsettled > 0;
}

static int64_t
reconnect_at(const struct rmq *mq)
{
	if (!connection_has_long_heartbeat(&mq->connection) || consume_turn(mq) != TURN_READY ||
	    mq->movement.starved || consumers_stopping(mq->consumers) || needs_connection(mq))
		return SESSION_NEVER;
	return MAX(MAX(mq->ready_at, mq->movement.received_at), consumers_settled_at(mq->consumers)) +
	    (mq->long_message.owed > 0 && mq->long_message.single ? OWED_IDLE_MS : IDLE_MS);
}

int64_t
long_message_deadline(const struct rmq *mq)
{
	return mq->orders != NULL && rmq_now() < postponed_until(mq) ? postponed_until(mq) : reconnect_at(mq);
}

bool
long_message_is_over(const struct rmq *mq)
{
	return rmq_now() >= reconnect_at(mq);
}

/* The close keeps a warning out of the broker's log.  Its answer would prove nothing, as the acks are seconds old. */
void
long_message_reconnect(struct rmq *mq)
{
	set_single(mq, false, 0);
	consumers_owe_nothing(mq->consumers);
	connection_close(&mq->connection);
	write_all(mq);
	connection_down(&mq->connection, RMQ_UNAVAILABLE, 0,
	    "closed the connection for a long message, to return to the usual heartbeat");
}
