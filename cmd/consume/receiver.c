/* SPDX-License-Identifier: MIT */
/* What the parts of a receiver ask of it and tell it. */

#include "consume/receiver.h"
#include "message/headers.h"

void
receiver_stop(struct receiver *r)
{
	if (r->ending >= ENDING_STOPPING)
		return;
	ending_reach(&r->ending, ENDING_STOPPING);
	if (r->out.reader.tracked)
		output_track_reader(&r->out, true);
	if (r->seeks_position && rmq_consuming(r->mq))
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
