/* SPDX-License-Identifier: MIT */
/* See idle.h. */
#include "consumer/idle.h"

enum { MAX_FAILURES = 2 };	/* a single failed check may be due to an election or a busy moment */

bool
idle_needs_type(const struct idle *i, enum rmq_queue_type type)
{
	return !i->probed && (type == RMQ_QUEUE_UNKNOWN || type == RMQ_QUEUE_NOT_STREAM);
}

/* basic.get is avoided while deliveries are unacknowledged, because during an election it closes the connection. */
enum inspect_request
idle_choose(struct idle *i, const struct subscription *s, enum rmq_queue_type type, bool settled)
{
	if (s->queue == NULL)
		i->asked = INSPECT_UNBIND;
	else if (idle_needs_type(i, type))
		i->asked = INSPECT_TYPE;
	else if (type == RMQ_QUEUE_QUORUM && !i->no_get && settled)
		i->asked = INSPECT_GET;
	else
		i->asked = type == RMQ_QUEUE_STREAM ? INSPECT_STREAM : INSPECT_DECLARE;
	return i->asked;
}

/* Whether the stream's message count has grown.  A 0, which a leaderless node reports, replaces no earlier count. */
static bool
has_grown(struct idle *i, uint32_t length)
{
	if (i->has_length && length > i->length)
		return true;
	if (length > 0 || !i->has_length)
		i->length = length;
	i->has_length = true;
	return false;
}

static enum idle_verdict
interpret(struct idle *i, const struct subscription *s, enum rmq_queue_type type, const struct inspect_result *r)
{
	i->denied = r->code == AMQP_ACCESS_REFUSED;
	if (i->asked == INSPECT_GET && r->code == AMQP_RESOURCE_LOCKED)
		i->no_get = true;
	else if (r->code != 0 && !i->denied)
		return IDLE_CUT_OFF;
	if (r->code != 0 || type == RMQ_QUEUE_HIDDEN)
		return IDLE_PASSED;
	if (i->asked != INSPECT_DECLARE && i->asked != INSPECT_STREAM)
		return r->messages == 0 ? IDLE_PASSED : IDLE_CUT_OFF;
	if (type == RMQ_QUEUE_STREAM)
		return subscription_reads_all(s) && has_grown(i, r->messages) ? IDLE_STALLED : IDLE_PASSED;
	return r->consumers > 0 ? IDLE_PASSED : IDLE_CUT_OFF;
}

enum idle_verdict
idle_judge(struct idle *i, const struct subscription *s, enum rmq_queue_type type, const struct inspect_result *r,
    uint64_t deliveries)
{
	enum idle_verdict verdict;

	if (i->asked == INSPECT_TYPE && r->type != RMQ_QUEUE_UNKNOWN) {
		i->probed = true;
		return IDLE_PROBED;
	}
	if (i->asked == INSPECT_UNBIND && r->code == AMQP_NOT_FOUND && !r->outage)
		return IDLE_UNBOUND;
	if (deliveries != i->deliveries) {
		i->deliveries = deliveries;
		i->failures = 0;
		i->has_length = false;
	}
	verdict = interpret(i, s, type, r);
	i->failures = verdict == IDLE_PASSED ? 0 : i->failures + 1;
	return i->failures >= MAX_FAILURES ? verdict : IDLE_PASSED;
}
