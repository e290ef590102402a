/* SPDX-License-Identifier: MIT */
/* See settle/notices.h. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include <rmq_probe.h>

#include "connect/version.h"
#include "message/label.h"
#include "message/retry_name.h"
#include "settle/notices.h"
#include "settle/wear.h"
#include "tool/plural.h"
#include "tool/tool.h"

/* True if a worker moved the message to QUEUE.dead, a queue to which `worker --setup' gives a high delivery limit. */
static bool
is_dead_job(const struct rmq_delivery *d, const char *queue)
{
	return retry_name_is_dead(rmq_bytes(queue), NULL) && rmq_has_header(d->properties, "x-dead-reason");
}

uint64_t
notices_bit_of(unsigned consumer)
{
	return consumer < 64 ? UINT64_C(1) << consumer : 0;
}

void
notices_exempt(struct notices *n, unsigned consumer)
{
	n->exempt |= notices_bit_of(consumer);
}

bool
notices_is_exempt(const struct notices *n, const struct rmq_delivery *d, const char *queue)
{
	return (n->exempt & notices_bit_of(d->consumer)) != 0 || (!wear_limit_stated() && is_dead_job(d, queue));
}

void
notices_delivered(struct notices *n, const struct rmq_delivery *d, const char *queue)
{
	uint64_t bit = notices_bit_of(d->consumer);
	enum rmq_queue_type type;
	bool expects_count;

	if (!(d->redelivered || n->browsing) || n->counting != NULL || (n->exempt & bit) != 0 || wear_limit_stated())
		return;
	type = rmq_queue_type(n->mq, d->consumer);
	expects_count = type == RMQ_QUEUE_QUORUM && version_support(n->mq) != VERSION_UNSUPPORTED;
	if (type == RMQ_QUEUE_CLASSIC || (!expects_count && wear_count(n->mq, d) < 0))
		return;
	if (is_dead_job(d, queue))
		n->exempt |= bit;
	else
		n->counting = queue;
}

void
notices_suspect(struct notices *n, const char *queue)
{
	if (!wear_limit_stated())
		n->counting = queue;
}

void
notices_requeued(struct notices *n)
{
	if (n->counting == NULL || n->warned_limit || !wear_nack_counts(n->mq))
		return;
	n->warned_limit = true;
	tool_warn("warning: queue '%s' counts each requeue%s, and drops messages if its delivery limit is below "
	    "%" PRId64 "; state the limit with --delivery-limit", n->counting,
	    rmq_server_release(n->mq) == 0 ? " before RabbitMQ 4.3" : "", wear_threshold());
}

void
notices_copying(struct notices *n, const char *queue)
{
	if (!n->warned_copying)
		tool_warn("warning: messages near the delivery limit of queue '%s' (%" PRId64 "%s) are moved to the "
		    "end of the queue, so that it does not drop them", queue, wear_limit(),
		    wear_limit_stated() ? "" : " unless --delivery-limit is given");
	n->warned_copying = true;
}

void
notices_nacked(struct notices *n, const char *queue)
{
	if (!n->warned_nacked)
		tool_warn("warning: queue '%s' is full or unavailable; holding the messages near its delivery limit "
		    "until it accepts their copies", queue);
	n->warned_nacked = true;
}

void
notices_not_copied(struct notices *n, const struct rmq_delivery *d, const char *queue, const char *why)
{
	struct rmq_properties p = { 0 };
	struct rmq_error error = { 0 };

	if (n->not_copied++ > 0)
		return;
	rmq_decode_properties(n->mq, d, &p, &error);
	snprintf(n->first_message, sizeof n->first_message, "%s to the end of queue '%s'",
	    label_message(p.message_id, d->routing_key), queue);
	strlcpy(n->first_cause, why, sizeof n->first_cause);
}

void
notices_flush(struct notices *n)
{
	if (n->not_copied == 1)
		tool_warn("cannot copy %s: %s; requeuing it, although the delivery limit may drop it",
		    n->first_message, n->first_cause);
	else if (n->not_copied > 1)
		tool_warn("cannot copy %s, nor %zu more: %s; requeuing them, although the delivery limit may drop them",
		    n->first_message, n->not_copied - 1, n->first_cause);
	n->not_copied = 0;
}

void
notices_unconfirmed(size_t copies)
{
	if (copies > 0)
		tool_warn("warning: the broker did not confirm the copy of %zu requeued message%s, which may arrive "
		    "twice", copies, plural(copies));
}
