/* SPDX-License-Identifier: MIT */
/* See settle/notices.h. */
#include <inttypes.h>
#include <string.h>

#include "connect/connect.h"
#include "loop/loop.h"
#include "message/label.h"
#include "settle/notices.h"
#include "settle/wear.h"
#include "tool/tool.h"

enum { PROBE_TIMEOUT_MS = 5000 };

/*
 * True if `worker --setup' of some release made this queue, with a delivery limit of a million.  The broker accepts a
 * declaration only if its arguments are the queue's.  A refusal closes the channel, so this needs its own session.
 */
static bool
made_by_setup(struct rmq_config config, const char *queue)
{
	const char *suffix = strrchr(queue, '.');
	bool same = false, retry = suffix != NULL && strcmp(suffix, ".dead") == 0;

	config.first_limit = PROBE_TIMEOUT_MS;
	for (int drops_head = 0; drops_head <= 1 && retry; drops_head++) {
		struct rmq *mq = connect_open(&config);

		wear_declare_holding(mq, queue, false, drops_head);
		same = loop_await(mq, RMQ_READY);
		retry = !same && rmq_refusal_differs(&rmq_error(mq)->refusal, "x-overflow");
		rmq_close(mq);
		loop_await(mq, RMQ_CLOSED);
		rmq_free(mq);
	}
	return same;
}

void
notices_delivered(struct notices *n, const struct rmq_delivery *d, const char *queue)
{
	uint64_t bit = d->consumer < 64 ? UINT64_C(1) << d->consumer : 0;
	enum rmq_queue_type type;

	if (!(d->redelivered || n->browsing) || n->counting != NULL || (n->exempt & bit) != 0 || wear_limit_stated())
		return;
	type = rmq_queue_type(n->mq, d->consumer);
	if (type == RMQ_QUEUE_CLASSIC || (type != RMQ_QUEUE_QUORUM && wear_count(n->mq, d) < 0))
		return;
	if (n->browsing && bit != 0 && wear_nack_counts(n->mq) && made_by_setup(n->config, queue))
		n->exempt |= bit;
	else
		n->counting = queue;
}

void
notices_requeued(struct notices *n)
{
	if (n->counting == NULL || n->warned_limit || !wear_nack_counts(n->mq))
		return;
	n->warned_limit = true;
	tool_warn("warning: queue '%s' counts each requeue, and drops messages if its delivery limit is below %" PRId64
	    "; state the limit with --delivery-limit", n->counting, wear_threshold());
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
notices_not_copied(const struct notices *n, const struct rmq_delivery *d, const char *queue, const char *why)
{
	struct rmq_properties p = { 0 };
	struct rmq_error error = { 0 };

	rmq_decode_properties(n->mq, d, &p, &error);
	tool_warn("cannot copy %s to the end of queue '%s': %s; requeuing it, although the delivery limit may drop it",
	    label_message(p.message_id, d->routing_key), queue, why);
}
