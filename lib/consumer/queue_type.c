/* SPDX-License-Identifier: MIT */
/* See queue_type.h. */
#include "consumer/queue_type.h"

enum rmq_queue_type
queue_type_conclude(enum rmq_queue_type known, bool browses, enum type_evidence evidence, enum rmq_queue_type named)
{
	switch (evidence) {
	case EVIDENCE_OFFSET_ACCEPTED:
		return known == RMQ_QUEUE_NOT_STREAM ? known : RMQ_QUEUE_STREAM;
	case EVIDENCE_QUEUE_DELIVERY:
		return RMQ_QUEUE_NOT_STREAM;
	case EVIDENCE_CONSUMERS:
		return known == RMQ_QUEUE_UNKNOWN || known == RMQ_QUEUE_HIDDEN ? RMQ_QUEUE_NOT_STREAM : known;
	case EVIDENCE_DECLARE_REFUSED:
		return named;
	case EVIDENCE_CONSUME_REFUSED:
		return browses ? named : known;
	case EVIDENCE_INSPECTED:
		return browses || (named == RMQ_QUEUE_HIDDEN && known != RMQ_QUEUE_UNKNOWN) ? known : named;
	default:
		return evidence == EVIDENCE_CHANNEL_LOST && browses ? known : RMQ_QUEUE_UNKNOWN;
	}
}
