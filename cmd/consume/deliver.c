/* SPDX-License-Identifier: MIT */
/*
 * The path of one delivery: --filter, then --judge and --transform, then the output or the summary.
 *
 * A delivery that is neither printed nor dropped stays unacknowledged, and settle.c requeues it at the end.
 */

#include "consume/receiver.h"
#include "consume/summary.h"
#include "loop/limits.h"
#include "output/print.h"
#include "tool/tool.h"

/* A message copied from a stream has an offset header too, so a peek relies on the broker's accepting an offset. */
static bool
is_stream(const struct source *s)
{
	return s->stream && (!peek_only || stream_has_offset());
}

/* An unwanted message is acknowledged only if that takes it from nobody else. */
static void
skip(struct receiver *r, const struct rmq_delivery *d, int64_t offset)
{
	struct source *s = &r->sources[d->consumer];
	bool stream = is_stream(s);

	if (stream && bookmark_file != NULL)
		bookmark_left_out(r, (uint64_t)offset);
	if (!(stream || r->what->misses) || r->no_ack)
		return;
	if (peek_only)
		unsettled_ack_later(r->unsettled, d->tag);
	s->dropped += peek_only || unsettled_ack(r->unsettled, d->tag);
}

/* The cookie is what settle.c needs once the record is delivered: a tag, or the checkpoint's next offset. */
static void
print(struct receiver *r, const struct rmq_delivery *d, int64_t offset)
{
	uint64_t cookie = r->takes ? d->tag : 0;

	r->sources[d->consumer].tag = d->tag;
	if (bookmark_file != NULL)
		cookie = (uint64_t)offset + 1;
	print_message(&r->out, r->mq, d, receiver_queue(r, d->consumer), cookie);
	if (d->redelivered && r->repeats < r->taken_at_loss)
		r->repeats++;
}

/* A stream delivers one more message for each ack, so a peek acknowledges until its prefetch reaches to the limit. */
static void
grant_credit(struct receiver *r, const struct rmq_delivery *d)
{
	struct source *s = &r->sources[d->consumer];

	if (!is_stream(s) || s->credited + s->pace.n >= r->limit)
		return;
	unsettled_ack_later(r->unsettled, d->tag);
	s->credited++;
}

static void
take(struct receiver *r, const struct rmq_delivery *d, int64_t offset)
{
	if (r->ending >= ENDING_STOPPING)
		return;
	if (summary_wanted())
		summary_add(r->mq, d);
	else
		print(r, d, offset);
	if (summary_wanted() || r->limit > UINT16_MAX)
		skip(r, d, offset);
	else if (peek_only)
		grant_credit(r, d);
	r->taken++;
	rate_spend(&r->rate);
	if (limit_options.count >= 0 && r->taken >= (uint64_t)limit_options.count)
		receiver_stop(r);
}

static bool
is_browsed_queue(const struct receiver *r, const struct rmq_delivery *d)
{
	return peek_only && rmq_queue_type(r->mq, d->consumer) != RMQ_QUEUE_STREAM;
}

/* A later cumulative ack would delete what is skipped, and a checkpoint acknowledges before it writes. */
static bool
needs_stream(const struct receiver *r)
{
	return bookmark_file != NULL || (r->takes && !r->what->misses && (receiver_selects() || stream_filters()));
}

bool
deliver_message(struct receiver *r, const struct rmq_delivery *d)
{
	struct source *s = &r->sources[d->consumer];
	bool wanted = stream_wants(r, s, d);

	if (s->stream && !probe_admits(r, s))
		return false;
	if (!r->no_ack && !r->what->misses && (!s->stream || is_browsed_queue(r, d)))
		unsettled_add(r->unsettled, d, receiver_queue(r, d->consumer));
	if (!s->stream && needs_stream(r) && rmq_queue_type(r->mq, d->consumer) != RMQ_QUEUE_STREAM) {
		r->no_stream = receiver_queue(r, d->consumer);
		receiver_stop(r);
		return false;
	}
	if (peek_only && !stream_has_offset() && !browse_delivered(r->browse, d, false)) {
		s->surplus++;
		return !browse_progress(r->browse, d->consumer).complete;
	}
	wanted = wanted && receiver_wants(r, d);
	s->held++;
	empty_found(&r->empty);
	pace_came(r, d);
	s->examined += r->hooks == NULL && r->ending < ENDING_STOPPING;
	if (r->hooks != NULL && r->ending < ENDING_STOPPING) {
		hooks_submit(r->hooks, d, receiver_queue(r, d->consumer), !wanted);
		deliver_results(r);
	} else if (wanted) {
		take(r, d, s->offset);
	} else {
		skip(r, d, s->offset);
	}
	return true;
}

/* Acknowledgements and checkpoints are cumulative, so a message that has to stay ends the run. */
static void
command_failed(struct receiver *r, const struct hooks_result *result, int64_t offset)
{
	const struct source *s = &r->sources[result->delivery.consumer];
	bool can_pass = peek_only || r->no_ack || r->what->misses ||
	    (s->stream && stream_expected() && bookmark_file == NULL);

	tool_warn("%s", result->error);
	r->command_status = result->status;
	if (can_pass && result->status == EX_DATAERR)
		skip(r, &result->delivery, offset);
	else
		receiver_stop(r);
}

void
deliver_cancel(struct receiver *r)
{
	struct hooks_result result;

	hooks_cancel(r->hooks);
	while (hooks_next(r->hooks, r->mq, &result))
		;
}

void
deliver_results(struct receiver *r)
{
	struct hooks_result result;

	while (r->ending < ENDING_STOPPING && hooks_next(r->hooks, r->mq, &result)) {
		int64_t offset = receiver_header(r, &result.delivery, STREAM_OFFSET);

		r->last = rmq_now();
		r->sources[result.delivery.consumer].examined++;
		result.delivery.body = result.body;
		if (result.outcome == HOOKS_SELECTED)
			take(r, &result.delivery, offset);
		else if (result.outcome == HOOKS_SKIPPED)
			skip(r, &result.delivery, offset);
		else
			command_failed(r, &result, offset);
	}
	if (r->ending >= ENDING_STOPPING)
		deliver_cancel(r);
}
