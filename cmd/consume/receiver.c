/* SPDX-License-Identifier: MIT */
/* What the parts of a receiver ask of it and tell it. */

#include "consume/receiver.h"
#include "loop/limits.h"
#include "message/headers.h"

enum { TRANSIT_MS = 100 };

/* A quorum queue requeues deliveries in transit at a cancel ahead of older ones, so these get time to arrive. */
static bool
expects_deliveries(const struct receiver *r)
{
	return r->takes && r->link.up && r->acked != 0 && !r->drained && (int64_t)r->taken != limit_options.count;
}

void
receiver_stop(struct receiver *r)
{
	if (r->ending >= ENDING_STOPPING)
		return;
	ending_reach(&r->ending, ENDING_STOPPING);
	if (r->out.reader.tracked)
		output_track_reader(&r->out, true);
	if (expects_deliveries(r))
		r->cancel_at = r->acked_at + TRANSIT_MS + 2 * rmq_answer_time(r->mq);
	else if (r->seeks_position && rmq_consuming(r->mq))
		r->cancel_at = rmq_now() + PROBE_QUIET_MS + 2 * rmq_answer_time(r->mq);
	else
		rmq_stop_consuming(r->mq);	/* without a connection too: the next one is not to subscribe */
}

bool
receiver_is_busy(const struct receiver *r)
{
	return r->held || output_full(&r->out) || reader_pending(&r->out.reader);
}

const char *
receiver_queue(const struct receiver *r, size_t source)
{
	const char *queue = r->what->queues[source];

	return queue != NULL ? queue : rmq_named_queue(r->mq);
}

int64_t
receiver_header(const struct receiver *r, const struct rmq_delivery *d, const char *name)
{
	struct rmq_properties p;
	struct rmq_error error = { 0 };

	return rmq_decode_properties(r->mq, d, &p, &error) ? headers_number(p.headers, name, INT64_MAX) : -1;
}
