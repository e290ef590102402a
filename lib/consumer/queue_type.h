/* SPDX-License-Identifier: MIT */
/*
 * queue_type - what a consumer concludes about the type of its queue; no I/O
 *
 * AMQP has no method that returns the type, so it is inferred from the broker's answers (see subscription.h).  The type
 * decides how a browsing consumer reads, so that one trusts its own probe over an inspection, and keeps the result
 * when the probe's refusal closes the channel.
 */
#ifndef RMQ_QUEUE_TYPE_H
#define RMQ_QUEUE_TYPE_H

#include <rmq.h>

enum type_evidence {
	EVIDENCE_OFFSET_ACCEPTED,	/* some brokers accept a stream offset for any queue */
	EVIDENCE_QUEUE_DELIVERY,	/* a supposed stream redelivered a message, or sent one without an offset */
	EVIDENCE_CONSUMERS,		/* a count reported consumers, which that of a stream never does */
	EVIDENCE_DECLARE_REFUSED, EVIDENCE_CONSUME_REFUSED, EVIDENCE_INSPECTED,	/* these three name a type */
	EVIDENCE_CHANNEL_LOST, EVIDENCE_CONNECTION_LOST
};

/* Returns the type to assume from now on.  `named' is RMQ_QUEUE_UNKNOWN unless the evidence names a type. */
enum rmq_queue_type queue_type_conclude(enum rmq_queue_type known, bool browses, enum type_evidence evidence,
	    enum rmq_queue_type named);

/* Whether the queue may be a quorum queue, which requeues a delivery that crosses a cancel. */
static inline bool
queue_type_needs_drain(enum rmq_queue_type type, bool has_offset)
{
	return type == RMQ_QUEUE_QUORUM || type == RMQ_QUEUE_NOT_STREAM ||
	    (type != RMQ_QUEUE_CLASSIC && type != RMQ_QUEUE_STREAM && !has_offset);
}

#endif
