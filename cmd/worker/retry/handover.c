/* SPDX-License-Identifier: MIT */
/* See worker/retry/handover.h. */
#include <rmq_tuning.h>

#include "settle/wear.h"
#include "tool/tool.h"
#include "worker/retry/handover.h"

enum { IN_FLIGHT_MS = 500 };

static void
note_newest(struct handover *h, const struct rmq_delivery *d)
{
	if (h->spare == 0 || d->tag < h->newest_tag)
		return;
	h->newest_tag = d->tag;
	h->newest_requeued = wear_count(h->mq, d) > 0;
}

/* The prefetch is compared with the limit: if each run finishes a job, no message is requeued more often than that. */
void
handover_check(struct handover *h, const struct rmq_delivery *d, const char *queue, size_t prefetch)
{
	note_newest(h, d);
	if (h->warned || (int64_t)prefetch <= wear_threshold())
		return;
	if (wear_limit_stated() ? !wear_nack_counts(h->mq) : wear_count(h->mq, d) < 0)
		return;
	h->warned = true;
	tool_warn("warning: queue '%s' counts each stop as a delivery; to keep the order over many stops it needs "
	    "a delivery limit of %zu or more, or none, stated with --delivery-limit", queue, 2 * prefetch);
}

void
handover_hold(struct handover *h, const struct rmq_delivery *d, bool set_up)
{
	bool cautious = !set_up && !wear_limit_stated() && !wear_nack_counts(h->mq);
	bool needs_copy = unsettled_needs_copy(h->unsettled, d->tag);

	note_newest(h, d);
	h->held++;
	if (needs_copy || wear_count(h->mq, d) >= (cautious ? HANDOVER_BUDGET : wear_threshold()))
		h->near_limit = true;
}

/* True once the prefetch is full, or the wait for further deliveries is over.  The wait begins after a round trip. */
static bool
all_arrived(struct handover *h, size_t prefetch)
{
	bool missing = h->held < prefetch + h->restored;

	if (missing && !h->queue_empty) {
		if (h->wait_until == 0) {
			rmq_ping(h->mq, 0);
			h->wait_until = -1;
		}
		if (h->wait_until == -1 && !rmq_window(h->mq, 0).pending)
			h->wait_until = rmq_now() + IN_FLIGHT_MS + 2 * rmq_answer_time(h->mq);
		if (h->wait_until == -1 || rmq_now() < h->wait_until)
			return false;
	}
	h->queue_empty = missing;
	h->wait_until = 0;
	return true;
}

/*
 * A quorum queue puts a requeued message behind those requeued earlier.  To keep the order, a worker with a reduced
 * prefetch must therefore take all that a previous worker requeued.  It does so in steps that double, and this returns
 * true once it has them.
 */
static bool
take_requeued(struct handover *h, size_t prefetch)
{
	while (h->newest_requeued || h->restored > 0) {
		size_t step;

		if (!all_arrived(h, prefetch))
			return false;
		if (!h->newest_requeued || h->queue_empty || h->restored == h->spare)
			break;
		step = 2 * h->restored < h->spare ? h->restored + 1 : h->spare - h->restored;
		rmq_prefetch(h->mq, 0, (uint16_t)step, prefetch + h->restored);
		h->restored += step;
	}
	return true;
}

/* The consumer is cancelled only after the deliveries in flight, which the broker would requeue ahead of held ones. */
bool
handover_run(struct handover *h, size_t prefetch, bool cancelled, bool consuming)
{
	/* If no message is held, only a delivery still in flight can show that the delivery limit is near. */
	if (!cancelled && h->held == 0 && !all_arrived(h, prefetch))
		return false;
	if (!cancelled && !take_requeued(h, prefetch))
		return false;
	if (!h->near_limit && wear_threshold() > 0) {
		h->wait_until = 0;
		return true;
	}
	if (!cancelled && all_arrived(h, prefetch))
		h->needs_cancel = true;
	if (cancelled && !consuming && !h->returned) {
		h->returned = true;
		unsettled_requeue_all(h->unsettled);
	}
	return h->returned;
}

int64_t
handover_deadline(const struct handover *h)
{
	return h->wait_until != 0 ? h->wait_until : -1;
}

void
handover_lost(struct handover *h)
{
	*h = (struct handover){ .mq = h->mq, .unsettled = h->unsettled, .spare = h->spare, .warned = h->warned };
}
