/* SPDX-License-Identifier: MIT */
/* See loop/link.h. */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <rmq_tuning.h>

#include "loop/link.h"
#include "tool/hint.h"
#include "tool/tool.h"

#define REQUEUED "the broker requeued the unacknowledged messages"

enum { MIN_IDLE_MS = 750 };	/* longer than the shortest interval between our heartbeats */

static const char * __attribute__((format(printf, 2, 3)))
say(struct link *l, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(l->words, sizeof l->words, fmt, ap);
	va_end(ap);
	return l->words;
}

static void
warn_idle_timeout(int64_t idle_ms)
{
	long long secs = (idle_ms + 500) / 1000;

	WARN_ONCE("warning: the connection was closed twice after %lld s without traffic, probably by a "
	    "proxy's idle timeout; --heartbeat %lld keeps it open", secs, (secs + 1) / 2);
}

static const char *
up(struct link *l)
{
	bool again = l->was_up && !l->up;	/* a new channel after a refused record is no news */
	bool taken_back = l->taken_back;

	l->up = l->was_up = true;
	l->taken_back = false;
	if (l->idle_timeout)
		warn_idle_timeout(l->idle_ms);
	if (taken_back)
		return say(l, "%s: %s; subscribed again", l->loss, l->lost);
	return !again ? NULL : say(l, "reconnected after %.1f s (since the loss was noticed)",
	    (double)(rmq_now() - l->lost_at) / 1000);
}

static const char *
lost(struct link *l, const struct rmq_event *e)
{
	l->up = false;
	l->taken_back = e->taken_back;
	l->heard_at = e->heard_at;
	l->idle_timeout = e->idle_ms >= MIN_IDLE_MS && llabs(e->idle_ms - l->idle_ms) < e->idle_ms / 4;
	l->idle_ms = e->idle_ms;
	l->lost_at = rmq_now();
	l->cause = e->refusal->kind;
	l->blocked[0] = '\0';
	l->loss = e->taken_back ? REQUEUED : "the connection was lost";
	if (e->taken_back && l->cause != RMQ_REFUSAL_ACK_TIMEOUT)	/* a cancel does not give its reason */
		l->loss = REQUEUED " (unless their queue was deleted)";
	snprintf(l->lost, sizeof l->lost, "%.*s", RMQ_TEXT(e->text));
	if (l->taken_back)
		return say(l, "%s: %s; subscribing again", l->loss, l->lost);
	return say(l, "%s; connecting again", l->lost);
}

static const char *
blocked(struct link *l, const struct rmq_event *e)
{
	snprintf(l->blocked, sizeof l->blocked, "%.*s", RMQ_TEXT(e->text));
	return say(l, "the broker has blocked publishing: %s", l->blocked);
}

static void
warn_key_replaced(const struct rmq_event *e)
{
	WARN_ONCE("warning: cannot keep routing key '%.*s': %.*s; consumers will see the queue's name as the "
	    "key, and a copy that they republish can be lost if its dead-letter exchange routes by key",
	    RMQ_TEXT(e->routing_key), RMQ_TEXT(e->text));
}

static void
warn_key_dropped(const struct rmq_event *e)
{
	WARN_ONCE("warning: a copy will be lost if its dead-letter exchange routes by key '%.*s', which it "
	    "cannot carry: %.*s", RMQ_TEXT(e->routing_key), RMQ_TEXT(e->text));
}

const char *
link_event(struct link *l, const struct rmq_event *e)
{
	switch (e->type) {
	case RMQ_READY:
		return up(l);
	case RMQ_LOST:
		return lost(l, e);
	case RMQ_DELIVERED:
		link_delivered(l, &e->delivery);
		return NULL;
	case RMQ_BLOCKED:
		return blocked(l, e);
	case RMQ_KEY_REPLACED:
		warn_key_replaced(e);
		return NULL;
	case RMQ_KEY_DROPPED:
		warn_key_dropped(e);
		return NULL;
	case RMQ_UNBLOCKED:
		l->blocked[0] = '\0';
		return say(l, "the broker has unblocked publishing");
	default:
		return NULL;
	}
}

void
link_repeated(struct link *l)
{
	if (l->repeated++ == 0)
		tool_warn("warning: the broker redelivers messages that this run already had, as after the "
		    "fail-over of a mirrored queue; expect duplicates");
}

/* A nack does not tell which queue refused the message, or whether there are others. */
void
link_check_retry(struct link *l, const struct rmq_event *e)
{
	if (e->type != RMQ_NACKED || e->given_up || e->exchange.len == 0 || l->retry_warned)
		return;
	l->retry_warned = true;
	tool_warn("warning: a queue behind exchange '%.*s' refused a message; each retry also reaches the other queues",
	    RMQ_TEXT(e->exchange));
}

int64_t
link_active_at(const struct rmq *mq, int64_t active_at)
{
	int64_t arriving_at = rmq_progress(mq).arriving_at;

	return arriving_at > active_at ? arriving_at : active_at;
}

int64_t
link_idle_since(const struct rmq *mq, int64_t active_at)
{
	enum { RECHECK_MS = 100 };	/* No event reports the end of a change. */
	int64_t changed_at = rmq_prefetch_changed_at(mq);

	if (changed_at < 0)
		return rmq_now() + RECHECK_MS;
	return link_active_at(mq, changed_at > active_at ? changed_at : active_at);
}

/* No prefetch shortens the wait for a single message. */
void
link_check_stop(struct link *l, const struct rmq *mq)
{
	enum { SLOW_STOP_MS = 5000 };

	if (l->slow_stop_at == 0) {
		l->slow_stop_at = rmq_now() + SLOW_STOP_MS;
		l->delivered = false;
	}
	if (!l->delivered || rmq_progress(mq).arriving_at < l->slow_stop_at)
		return;
	l->slow_stop_at = INT64_MAX;
	tool_warn("the stop waits for prefetched messages that are still arriving; a lower --prefetch shortens that");
}
