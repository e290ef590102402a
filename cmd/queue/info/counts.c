/* SPDX-License-Identifier: MIT */
/* queue info: the counts of one queue, from the management API and from AMQP */

#include <string.h>

#include "management/lookup.h"
#include "management/text.h"
#include "queue/info/report.h"
#include "queue/statistics.h"

/*
 * Whether the API agrees that a queue is empty.  AMQP also reports no messages and no consumers for a replicated queue
 * that is busy or has no leader, and verifying that over AMQP would take a basic.get.
 */
static bool
confirms_zero(const json_t *row)
{
	size_t online = json_array_size(json_object_get(row, "online"));

	return strcmp(text_member(row, "type"), "classic") == 0 ||
	    (2 * online > json_array_size(json_object_get(row, "members")) && row_number(row, "messages_ready") <= 0);
}

bool
info_recount(struct order_session *s, const json_t *row, struct row *counts, struct rmq_event *e)
{
	*e = (struct rmq_event){ 0 };
	if (!row_is_countable(row) || s->late || rmq_failed(s->mq))
		return false;
	rmq_look_at_queue(s->mq, counts->name);
	if (!order_answer(s, e) || e->code != 0 || (e->count == RMQ_COUNT_UNKNOWN && !confirms_zero(row)))
		return false;
	counts->metrics[ROW_READY] = e->messages;
	if (strcmp(counts->type, "stream") != 0)
		counts->metrics[ROW_CONSUMERS] = e->consumers;
	return true;
}

/*
 * Prefers the totals that RabbitMQ 4.0 and later give without statistics.  A total of zero is reliable only for a
 * classic queue.
 */
struct row
info_sampled_counts(const char *name, const json_t *row, bool *live)
{
	struct row counts = row_from_api(name, row);
	json_t *totals;

	if (!json_is_object(row) || statistics_is_down(row))
		return counts;
	totals = lookup_row("queues", name, "disable_stats=true&enable_queue_totals=true");
	if (row_number(totals, "messages") >= (strcmp(counts.type, "classic") == 0 ? 0 : 1)) {
		counts.metrics[ROW_READY] = row_number(totals, "messages_ready");
		counts.metrics[ROW_UNACKED] = row_number(totals, "messages_unacknowledged");
		counts.held = (double)statistics_held(totals);
		*live = strcmp(counts.type, "classic") == 0;
	}
	json_decref(totals);
	return counts;
}
