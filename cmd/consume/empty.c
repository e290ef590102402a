/* SPDX-License-Identifier: MIT */
/*
 * --until-empty of a receiver: see empty.h.
 */

#include <inttypes.h>

#include "consume/receiver.h"
#include "loop/limits.h"
#include "tool/tool.h"

/* A peek waits this long for the first message, plus the time that a busy queue needs to load the prefetch. */
enum { FIRST_MESSAGE_MS = 2000, LOADED_PER_MS = 8 };

enum { COUNT_TIMEOUT_MS = 200 };	/* RabbitMQ gives a quorum queue 250 ms to report its counts */

/* A stream that is being fed is never quiet, so a queue whose messages have offsets is asked at once. */
static bool
suspects_stream(const struct receiver *r)
{
	for (size_t i = 0; i < r->what->nqueues; i++)
		if (r->sources[i].stream && r->sources[i].voice != EMPTY_COUNTS && !r->sources[i].at_end)
			return !stream_has_offset();
	return false;
}

int64_t
receiver_ask_time(const struct receiver *r)
{
	if (!limit_options.until_empty || !r->link.up || r->ending >= ENDING_STOPPING || bookmark_deadline(r) >= 0)
		return -1;
	if (suspects_stream(r))
		return empty_time(&r->empty, 0);
	return receiver_is_busy(r) ? -1 : empty_time(&r->empty, r->last);
}

void
receiver_ask(struct receiver *r)
{
	int64_t when = receiver_ask_time(r);

	if (when < 0 || rmq_now() < when)
		return;
	for (size_t i = 0; i < r->what->nqueues; i++)
		rmq_look_at_queue(r->mq, receiver_queue(r, i));
	empty_asked(&r->empty, r->what->nqueues);
	r->asked_at = rmq_now();
}

/* Who only looks does not wait for what another consumer will get. */
static bool
gives_none(const struct receiver *r, struct source *s, const struct rmq_event *e)
{
	bool awaits_first = peek_only && e->messages > 0 && s->held == 0;
	int64_t limit = awaits_first ? FIRST_MESSAGE_MS + (int64_t)r->prefetch / LOADED_PER_MS : EMPTY_STALL;

	if (rmq_now() < r->last + limit)
		return false;
	if (e->messages > 0 && !s->stalled)
		tool_warn("queue '%s' has %" PRIu32 " messages but sends none: "
		    "another consumer is its single active one",
		    receiver_queue(r, (size_t)(s - r->sources)), e->messages);
	s->stalled = true;
	return peek_only;
}

/* A busy quorum queue is reported with no messages and no consumers, like an empty stream, but after a timeout. */
static bool
count_timed_out(const struct receiver *r, const struct rmq_event *e)
{
	return e->code == 0 && e->messages == 0 && e->consumers == 0 && !stream_expected() &&
	    rmq_now() - r->asked_at >= COUNT_TIMEOUT_MS + rmq_answer_time(r->mq);
}

static bool
is_empty(const struct receiver *r, struct source *s, const struct rmq_event *e)
{
	bool looked_through = peek_only && s->held - s->dropped >= r->prefetch;
	bool known_queue = rmq_queue_type(r->mq, (unsigned)(s - r->sources)) != RMQ_QUEUE_UNKNOWN;
	bool empty;

	if (e->code == 0 && (known_queue || (s->seen && !s->stream)))
		s->voice = EMPTY_COUNTS;
	if (s->voice != EMPTY_COUNTS && count_timed_out(r, e))
		return empty_says(e, &(enum empty_voice){ EMPTY_COUNTS }, r->last);
	empty = empty_says(e, &s->voice, r->last);
	/* Only a stream reports messages but no consumers.  Skipping the deliveries of a queue would lose them. */
	if (s->stream && s->voice == EMPTY_SILENT && e->messages > 0 && !stream_has_offset())
		s->at_end = true;	/* without an offset, reading began at the end */
	if (e->code != 0 || s->voice == EMPTY_SILENT || s->at_end)
		return empty || s->at_end;
	s->shared = e->consumers > 1;
	s->rest = looked_through ? e->messages : 0;
	return empty || looked_through || gives_none(r, s, e);
}

/* Answers come in the order of the questions. */
void
receiver_answered(struct receiver *r, const struct rmq_event *e)
{
	struct source *s;

	if (r->empty.waiting == 0 || r->ending >= ENDING_STOPPING)
		return;
	s = &r->sources[r->what->nqueues - r->empty.waiting];
	r->drained = empty_answered(&r->empty, is_empty(r, s, e) && hooks_pending(r->hooks) == 0);
	r->asked_at = rmq_now();
	if (r->drained)
		receiver_stop(r);
}
