/* SPDX-License-Identifier: MIT */
/* What every part of a session does to it: it fails, tells something, says something on its channel. */
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/error.h"
#include "session/session.h"

bool
session_failed(struct rmq *mq)
{
	connection_drop(&mq->connection);
	mq->state = SESSION_FAILED;
	return false;
}

bool
session_fail(struct rmq *mq, enum rmq_status status, int code, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	error_set(&mq->error, status, code, fmt, ap);
	va_end(ap);
	return session_failed(mq);
}

bool
session_no_memory(struct rmq *mq)
{
	return session_fail(mq, RMQ_SYSTEM, 0, "out of memory");
}

bool
session_takes_name(struct rmq *mq, const char *name)
{
	return name == NULL || strlen(name) <= 255 ||
	    session_fail(mq, RMQ_USAGE, 0, "a name is longer than 255 bytes: '%.32s...'", name);
}

void
session_event(struct rmq *mq, struct rmq_event ev)
{
	static const struct rmq_refusal none;

	if (ev.refusal == NULL)
		ev.refusal = &none;
	if (mq->told == mq->events.len)
		mq->told = mq->events.len = 0;
	if (!rmq_buffer_add(&mq->events, &ev, sizeof ev))
		session_no_memory(mq);
}

static bool
copy_to_event_pool(struct rmq *mq, struct rmq_bytes *bytes)
{
	void *copy;

	if (bytes->data == NULL)
		return true;
	if ((copy = amqp_pool_alloc(&mq->event_pool, bytes->len + 1)) == NULL)
		return session_no_memory(mq);
	bytes->data = memcpy(copy, bytes->data, bytes->len);
	return true;
}

bool
session_publish_event(void *session, struct rmq_event ev)
{
	if (copy_to_event_pool(session, &ev.exchange) && copy_to_event_pool(session, &ev.routing_key) &&
	    copy_to_event_pool(session, &ev.text))
		session_event(session, ev);
	return !rmq_failed(session);
}

uint16_t
session_channel(const struct rmq *mq)
{
	const struct parking *p = &mq->parking;

	return mq->state == SESSION_LEAVING && p->closed < p->count ? p->parked[p->closed].channel : p->current.channel;
}

bool
session_put(struct rmq *mq, amqp_method_number_t id, void *method)
{
	return connection_put(&mq->connection, session_channel(mq), id, method);
}

void
session_left(struct rmq *mq)
{
	connection_drop(&mq->connection);
	mq->state = SESSION_CLOSED;
	session_event(mq, (struct rmq_event){ .type = RMQ_CLOSED });
}

void
session_lost(struct rmq *mq, const char *why, bool taken_back)
{
	static const struct rmq_refusal limit = { .kind = RMQ_REFUSAL_LIMIT };
	static const struct rmq_refusal timeout = { .kind = RMQ_REFUSAL_ACK_TIMEOUT };
	const struct rmq_refusal *refusal = why == mq->refused_text ? &mq->refused.cause : NULL;

	if (!taken_back && mq->connection.error.refusal.kind == RMQ_REFUSAL_LIMIT)
		refusal = &limit;
	else if (!taken_back && mq->connection.error.refusal.kind == RMQ_REFUSAL_ACK_TIMEOUT)
		refusal = &timeout;
	mq->resubscribing = taken_back;
	snprintf(mq->lost_text, sizeof mq->lost_text, "%s", why);
	session_event(mq, (struct rmq_event){
	    .type = RMQ_LOST, .text = rmq_bytes(mq->lost_text), .taken_back = taken_back,
	    .heard_at = mq->connection.last_received, .refusal = refusal, .lacks_confirm = mq->lacks_confirm,
	    .idle_ms = mq->connection.idle_ms, .code = taken_back ? 0 : mq->connection.error.code });
}

/* For the channel alone it is called flow: https://www.rabbitmq.com/amqp-0-9-1-reference#channel.flow */
bool
session_blocked(const struct rmq *mq)
{
	return mq->connection.blocked || mq->flow_off;
}

const char *
session_blocked_reason(const struct rmq *mq)
{
	return mq->connection.blocked ? mq->connection.blocked_reason : "channel.flow";
}

/* Whoever finds the connection broken leaves it at that: the caller's loop sees it at its next turn. */
bool
session_is_down(const struct rmq *mq)
{
	return mq->state != SESSION_WAITING && mq->state < SESSION_CLOSED &&
	    mq->connection.state == CONNECTION_DOWN;
}

bool
rmq_failed(const struct rmq *mq)
{
	return mq->state == SESSION_FAILED;
}

bool
rmq_close_timed_out(const struct rmq *mq)
{
	return mq->close_timed_out;
}

const struct rmq_error *
rmq_error(const struct rmq *mq)
{
	return &mq->error;
}

bool
session_has_other_host(const struct rmq *mq)
{
	return mq->config.nuris > 1 || mq->config.uris[0].nhosts > 1;
}
