/* SPDX-License-Identifier: MIT */
/*
 * --until-empty of a receiver: see empty.h.
 */

#include <inttypes.h>

#include "consume/receiver.h"
#include "loop/limits.h"
#include "tool/plural.h"
#include "tool/tool.h"

enum { FIRST_MESSAGE_MS = 2000 };	/* for a peek or a stream */

/* A stream that is being fed is never quiet, so a queue whose messages have offsets is asked at once. */
static bool
suspects_stream(const struct receiver *r)
{
	for (size_t i = 0; i < r->what->nqueues; i++)
		if (r->sources[i].stream && r->sources[i].count != RMQ_COUNT_EXACT && !r->sources[i].at_end)
			return !stream_has_offset();
	return false;
}

static bool
is_exhausted(const struct receiver *r)
{
	for (unsigned i = 0; i < r->what->nqueues; i++)
		if (!browse_progress(r->browse, i).exhausted)
			return false;
	return true;
}

int64_t
receiver_ask_time(const struct receiver *r)
{
	if (!limit_options.until_empty || !r->link.up || r->ending >= ENDING_STOPPING || bookmark_deadline(r) >= 0)
		return -1;
	if (browse_pausing(r->browse))
		return -1;
	if (suspects_stream(r))
		return empty_time(&r->empty, 0);
	return receiver_is_busy(r) ? -1 : empty_time(&r->empty, is_exhausted(r) ? 0 : r->last);
}

void
receiver_ask(struct receiver *r)
{
	int64_t when = receiver_ask_time(r);

	if (when < 0 || rmq_now() < when)
		return;
	for (size_t i = 0; i < r->what->nqueues; i++)
		empty_asked(&r->empty, rmq_count_queue(r->mq, receiver_queue(r, i)));
}

/* A peek does not wait for what another consumer will get. */
static bool
gives_none(struct source *s, const struct rmq_event *e, const char *queue)
{
	if (e->messages > 0 && !s->stalled)
		tool_warn("queue '%s' has %" PRIu32 " message%s but delivers nothing here: another consumer is "
		    "probably its single active consumer", queue, e->messages, plural(e->messages));
	s->stalled = true;
	return peek_only;
}

/*
 * A stream's replica starts the first delivery.  After that the channel reads the log itself at each ack, so its
 * answers cannot overtake a message.  The wait is limited because a stream still reports a few messages after its
 * retention has removed them all.
 */
static enum empty_verdict
judge_silent_stream(const struct receiver *r, struct source *s, uint32_t messages)
{
	if (r->empty.quiet_ms < FIRST_MESSAGE_MS)
		return EMPTY_NO;
	tool_warn("warning: stream '%s' reports %" PRIu32 " message%s but delivered none; its retention has emptied "
	    "it, or the replica on this node is behind", receiver_queue(r, (unsigned)(s - r->sources)), messages,
	    plural(messages));
	s->silent = true;
	return EMPTY_YES;
}

static enum empty_verdict
judge(struct receiver *r, struct source *s, const struct rmq_event *e)
{
	struct rmq_window window = rmq_window(r->mq, (unsigned)(s - r->sources));
	enum empty_verdict verdict = empty_judge(&r->empty, &s->others, e, window, rmq_now() - r->last);

	if (e->count == RMQ_COUNT_STREAM && e->messages > 0 && !s->seen && !s->silent && stream_reads_backlog())
		return judge_silent_stream(r, s, e->messages);
	if (peek_only && verdict == EMPTY_NO && e->messages > 0 && s->held == 0 &&
	    r->empty.quiet_ms >= FIRST_MESSAGE_MS)
		return EMPTY_STALLED;
	return verdict;
}

static bool
is_done(struct receiver *r, struct source *s, const struct rmq_event *e)
{
	unsigned consumer = (unsigned)(s - r->sources);
	bool at_limit = peek_only && s->held - s->dropped >= r->limit && e->count == RMQ_COUNT_EXACT;
	enum empty_verdict verdict = judge(r, s, e);

	if (e->count == RMQ_COUNT_EXACT || e->count == RMQ_COUNT_STREAM)
		s->count = e->count;
	if (s->stream && e->count == RMQ_COUNT_STREAM && e->messages > 0 && !stream_has_offset())
		s->at_end = true;	/* without an offset, reading began at the end */
	if (verdict == EMPTY_UNKNOWN)
		empty_warn_unknown(e, receiver_queue(r, consumer));
	if (s->at_end)
		return true;
	s->shared = e->others > 0;
	s->rest = at_limit ? e->messages : 0;
	s->owed = verdict == EMPTY_OWED || (at_limit && rmq_window(r->mq, consumer).owed > 0);
	if (at_limit || verdict == EMPTY_YES || verdict == EMPTY_OWED)
		return true;
	return verdict != EMPTY_NO && gives_none(s, e, receiver_queue(r, consumer));
}

void
receiver_answered(struct receiver *r, const struct rmq_event *e)
{
	struct rmq_event count = *e;
	struct source *s;

	if (r->empty.waiting == 0 || r->ending >= ENDING_STOPPING)
		return;
	s = &r->sources[e->cookie - r->empty.first_cookie];
	if (browse_progress(r->browse, (unsigned)(s - r->sources)).complete && s->held < r->limit)
		count.messages = 0;	/* they have arrived since the start */
	else
		count.messages += (uint32_t)s->surplus;
	r->drained = empty_answered(&r->empty, is_done(r, s, &count) && hooks_pending(r->hooks) == 0);
	if (r->drained && !peek_only && !r->no_ack)
		empty_warn_owed(&r->empty, &r->link);
	if (r->drained)
		receiver_stop(r);
}
