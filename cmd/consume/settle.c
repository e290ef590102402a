/* SPDX-License-Identifier: MIT */
/* What was written is acknowledged; at the end, what is in hand goes back and the connection closes. */

#include "consume/receiver.h"
#include "consume/summary.h"
#include "loop/limits.h"

enum { ACK_DELAY_MS = 100, ACK_GROUP_MS = 10 };

static void
say_goodbye(struct receiver *r)
{
	unsettled_requeue_all(r->unsettled);
	if (r->link.up && !unsettled_idle(r->unsettled))
		return;
	ending_reach(&r->ending, ENDING_CLOSING);
	if (r->link.up)
		rmq_close(r->mq);
	else
		ending_reach(&r->ending, ENDING_CLOSED);
}

/* To acknowledge what a stream sent only tells it to send more. */
static void
go_on(struct receiver *r)
{
	if (r->sources->tag != r->acked)
		unsettled_ack_through(r->unsettled, r->sources->tag);
	r->acked = r->sources->tag;
	probe_save(r);
	if (rmq_now() >= bookmark_time(r->out.settled))
		bookmark_save(r->out.settled);
	if (!bookmark_good(r))
		receiver_stop(r);
}

/*
 * Each acknowledgement brings another delivery.  Those beyond --count would be requeued, which a quorum queue counts
 * and may do out of order, so the last acknowledgements are delayed briefly.  Tags are consecutive on a channel.
 */
static uint64_t
tag_to_acknowledge(struct receiver *r, int64_t now)
{
	uint64_t settled = r->out.settled, prefetch = r->sources->pace.n, final_tag;
	int64_t due = r->ack_due;

	r->ack_due = -1;
	if (limit_options.count < 0 || r->ending >= ENDING_STOPPING || r->what->nqueues > 1 || r->what->misses ||
	    r->sources->stream || r->link.loss != NULL)
		return settled;
	final_tag = r->sources->tag + ((uint64_t)limit_options.count - r->taken);
	if (settled + prefetch <= final_tag || (due >= 0 && now >= due))
		return settled;
	r->ack_due = due >= 0 ? due : now + ACK_DELAY_MS;
	if ((uint64_t)limit_options.count <= prefetch || final_tag - prefetch < r->acked)
		return r->acked;
	return final_tag - prefetch;
}

/* A small acknowledgement frees room for only a few deliveries, and small batches cost the broker more. */
static bool
awaits_group(const struct receiver *r, int64_t now)
{
	return r->ending < ENDING_STOPPING && r->out.settled - r->acked < r->out.group &&
	    now < r->acked_at + ACK_GROUP_MS;
}

static void
acknowledge(struct receiver *r)
{
	int64_t now = rmq_now();
	uint64_t tag;

	r->group_due = -1;
	if (r->out.settled == r->acked) {
		r->ack_due = -1;
		return;
	}
	if (r->ack_due < 0 && awaits_group(r, now)) {
		r->group_due = r->acked_at + ACK_GROUP_MS;
		return;
	}
	if ((tag = tag_to_acknowledge(r, now)) == r->acked)
		return;
	unsettled_ack_through(r->unsettled, tag);
	r->acked = tag;
	r->acked_at = now;
}

void
receiver_settle(struct receiver *r)
{
	if (r->ending >= ENDING_STOPPING)
		summary_print(&r->out);
	output_io(&r->out, r->revents);
	if (r->ending >= ENDING_STOPPING)
		output_finish(&r->out);
	if (r->out.error != 0)
		receiver_stop(r);	/* first, or the acknowledgements would bring more messages */
	if (r->cancel_at >= 0 && (rmq_now() >= r->cancel_at || r->ending >= ENDING_STOPPED)) {
		r->cancel_at = -1;
		rmq_stop_consuming(r->mq);
	}
	unsettled_flush(r->unsettled, r->sources->pace.n / 2);
	if (bookmark_file != NULL)
		go_on(r);
	else
		acknowledge(r);
	if (r->ending >= ENDING_STOPPED && r->ending < ENDING_CLOSING &&
	    (!output_pending(&r->out) || browse_alarmed(r->browse)))
		say_goodbye(r);
}
