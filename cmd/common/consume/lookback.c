/* SPDX-License-Identifier: MIT */
/* See lookback.h. */
#include <sys/param.h>

#include <stdlib.h>

#include <rmq_probe.h>
#include <rmq_tuning.h>

#include "consume/bookmark.h"
#include "consume/lookback.h"
#include "loop/limits.h"
#include "loop/loop.h"
#include "tool/tool.h"

/* The broker answers nothing while it serves a prefetch, which a busy stream always uses up. */
enum { PREFETCH = 1000 };

enum stage { CHECKING, READING, CLOSING, FOUND };

struct search {
	enum stage	 stage;
	uint64_t	 cookie;	/* of the count in flight; 0: none is */
	enum source_kind kind;		/* what that count has shown */
	bool		 counted_empty;
	int64_t		 reading_since;	/* -1 unless the stage is READING and the session is connected */
	int64_t		 chunk_end;	/* the offset after the latest delivery at "last"; 0: there was none */
	unsigned	 deliveries;	/* of the current subscription at "last" */
	int64_t		 first_new;	/* the offset of the first delivery at "next"; INT64_MAX: there was none */
	uint64_t	 held_tag;	/* that delivery, until it is acknowledged; else 0 */
};

struct lookback {
	struct driver *driver;
	const char *const *queues;
	unsigned	 nqueues;
	int64_t		 count;		/* the N of --offset -N */
	struct stream	*streams;
	struct search	 searches[];
};

static void
set_stage(struct lookback *l, unsigned source, enum stage stage)
{
	struct search *s = &l->searches[source];

	s->stage = stage;
	s->deliveries = stage == READING ? 0 : s->deliveries;
	s->reading_since = stage == READING ? rmq_now() : -1;
}

static void
choose_consumers(const struct lookback *l, unsigned source)
{
	const struct search *s = &l->searches[source];

	rmq_exclude(l->driver->mq, source, s->stage != FOUND);
	rmq_exclude(l->driver->mq, 2 * l->nqueues + source, s->stage != READING);
}

struct lookback *
lookback_new(struct driver *driver, const struct consume *what, struct stream *streams)
{
	unsigned n = (unsigned)what->nqueues;
	struct lookback *l;

	if (stream_lookback() == 0 || what->queues[0] == NULL)	/* a temporary queue is no stream */
		return NULL;
	l = tool_allocated(calloc(1, sizeof *l + n * sizeof *l->searches));
	*l = (struct lookback){ driver, what->queues, n, stream_lookback(), streams };
	for (unsigned i = 0; i < n; i++)
		stream_subscribe(driver->mq, (struct rmq_consumer){ l->queues[i], 1, .needs_stream = true }, "next");
	for (unsigned i = 0; i < n; i++) {
		l->searches[i] = (struct search){ .reading_since = -1, .first_new = INT64_MAX };
		stream_subscribe(driver->mq, (struct rmq_consumer){ l->queues[i], PREFETCH }, "last");
		choose_consumers(l, i);
	}
	return l;
}

void
lookback_delivered(struct lookback *l, const struct rmq_delivery *d)
{
	unsigned source = d->consumer % l->nqueues;
	struct search *s = &l->searches[source];
	int64_t offset = stream_offset_of(l->driver->mq, d);

	if (rmq_queue_type(l->driver->mq, d->consumer) != RMQ_QUEUE_STREAM) {
		driver_track(l->driver, d);
	} else if (d->consumer < 2 * l->nqueues) {
		s->first_new = offset >= 0 ? MIN(offset, s->first_new) : s->first_new;
		s->held_tag = d->tag;
		if (limit_options.until_empty)
			stream_ends_at(&l->streams[source], s->first_new);
	} else {
		s->chunk_end = MAX(MIN(offset, INT64_MAX - 1) + 1, s->chunk_end);
		s->deliveries++;
		if (s->stage == READING)
			set_stage(l, source, CLOSING);
		choose_consumers(l, source);
		unsettled_ack(l->driver->unsettled, d->tag);
	}
}

static void
start_at_end(struct lookback *l, unsigned source)
{
	const struct search *s = &l->searches[source];
	int64_t end = s->first_new < INT64_MAX ? s->first_new : s->chunk_end;
	uint64_t start = (uint64_t)MAX(end - l->count, 0);

	set_stage(l, source, FOUND);
	rmq_read_from(l->driver->mq, source, start);
	if (bookmark_lacks_position())
		bookmark_set_position(start);
}

/* Whether the stream has delivered nothing at "last" for this long. */
static bool
is_silent(const struct lookback *l, const struct search *s, int64_t ms)
{
	return s->reading_since >= 0 && rmq_now() >= s->reading_since + ms + 2 * rmq_answer_time(l->driver->mq);
}

/* A stream that seems empty is not searched again after a reconnect, which would skip what is published meanwhile. */
static void
on_lost(struct lookback *l, unsigned source)
{
	struct search *s = &l->searches[source];
	bool may_be_empty = s->counted_empty && rmq_window(l->driver->mq, 2 * l->nqueues + source).owed == 0;

	if (may_be_empty && (is_silent(l, s, STREAM_QUIET_MS) || (s->stage == CLOSING && s->chunk_end == 0)))
		start_at_end(l, source);
	else if (s->stage != FOUND)
		set_stage(l, source, CHECKING);
	s->held_tag = 0;
	choose_consumers(l, source);
}

bool
lookback_event(struct lookback *l, const struct rmq_event *e)
{
	for (unsigned i = 0; l != NULL && i < l->nqueues; i++) {
		struct search *s = &l->searches[i];

		if (e->type == RMQ_LOST) {
			on_lost(l, i);
		} else if (e->type == RMQ_READY && s->stage == CHECKING && s->cookie == 0) {
			s->cookie = rmq_look_at_queue(l->driver->mq, l->queues[i]);
		} else if (e->type == RMQ_ANSWERED && e->cookie == s->cookie) {
			s->cookie = 0;
			s->counted_empty = e->messages == 0;
			s->kind = e->consumers > 0 ? KIND_QUEUE : KIND_STREAM;
			if (s->kind == KIND_STREAM && !driver_stopping(l->driver))
				set_stage(l, i, READING);
			return true;
		}
	}
	return false;
}

static void
advance(struct lookback *l, unsigned source)
{
	struct search *s = &l->searches[source];
	struct rmq *mq = l->driver->mq;
	unsigned at_last = 2 * l->nqueues + source;
	uint16_t prefetch = rmq_window(mq, at_last).prefetch;	/* 1 after a long message was lost */
	bool closed;

	if (is_silent(l, s, driver_stopping(l->driver) ? STREAM_QUIET_MS : STREAM_FIRST_MESSAGE_MS))
		set_stage(l, source, CLOSING);
	closed = s->stage == CLOSING && !rmq_window(mq, at_last).subscribed;
	if (((s->stage == READING || s->stage == CLOSING) && s->first_new < INT64_MAX) ||
	    (closed && (s->deliveries < prefetch || s->chunk_end == 0 || driver_stopping(l->driver)))) {
		start_at_end(l, source);
	} else if (closed) {
		rmq_read_from(mq, at_last, (uint64_t)s->chunk_end - (prefetch > 1));
		set_stage(l, source, READING);
	}
	if ((s->kind == KIND_STREAM && s->held_tag != 0) || (s->stage == FOUND && !limit_options.until_empty))
		rmq_cancel(mq, l->nqueues + source);
	if (s->kind == KIND_STREAM && s->held_tag != 0) {	/* before another stream's cumulative ack covers it */
		unsettled_ack(l->driver->unsettled, s->held_tag);
		s->held_tag = 0;
	}
	choose_consumers(l, source);
}

const char *
lookback_run(struct lookback *l)
{
	for (unsigned i = 0; l != NULL && i < l->nqueues; i++) {
		if (l->searches[i].kind == KIND_QUEUE ||
		    rmq_queue_type(l->driver->mq, l->nqueues + i) == RMQ_QUEUE_NOT_STREAM)
			return l->queues[i];
		advance(l, i);
	}
	return NULL;
}

int64_t
lookback_deadline(const struct lookback *l)
{
	int64_t since = -1;

	for (unsigned i = 0; l != NULL && i < l->nqueues && !driver_stopping(l->driver); i++)
		since = loop_earlier(since, l->searches[i].reading_since);
	return since < 0 ? -1 : since + STREAM_FIRST_MESSAGE_MS + 2 * rmq_answer_time(l->driver->mq);
}

bool
lookback_is_searching(const struct lookback *l)
{
	for (unsigned i = 0; l != NULL && i < l->nqueues; i++)
		if (l->searches[i].stage != FOUND)
			return true;
	return false;
}
