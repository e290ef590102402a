/* SPDX-License-Identifier: MIT */
/* See row.h. */

#include "management/text.h"
#include "queue/row.h"
#include "queue/statistics.h"

double
row_number(const json_t *object, const char *name)
{
	const json_t *member = json_object_get(object, name);
	double value = json_number_value(member);

	return json_is_number(member) && value >= 0 && value < (double)INT64_MAX ? value : ROW_UNKNOWN;
}

double
row_rate(const json_t *queue, const char *name)
{
	return row_number(json_object_get(json_object_get(queue, "message_stats"), name), "rate");
}

/* The rate of acks and no-ack deliveries.  Plain deliveries would be high for a consumer that requeues everything. */
static double
rate_out(const json_t *queue)
{
	static const char *const parts[] = { "ack_details", "deliver_no_ack_details", "get_no_ack_details" };
	double sum = ROW_UNKNOWN, part;

	for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
		if ((part = row_rate(queue, parts[i])) >= 0)
			sum = sum < 0 ? part : sum + part;
	return sum;
}

struct row
row_from_api(const char *name, const json_t *queue)
{
	const char *type = text_member(queue, "type");
	double verified = row_number(queue, "verified_ready");

	if (!statistics_has_counts(queue) && verified < 0)
		queue = NULL;
	return (struct row){ name, *type != '\0' ? type : "unknown", {
		[ROW_READY] = verified >= 0 ? verified : row_number(queue, "messages_ready"),
		[ROW_UNACKED] = row_number(queue, "messages_unacknowledged"),
		[ROW_CONSUMERS] = row_number(queue, "consumers"),
		[ROW_RATE_IN] = row_rate(queue, "publish_details"),
		[ROW_RATE_OUT] = rate_out(queue),
	}, (double)statistics_held(queue), row_number(queue, "messages_delayed"), row_number(queue, "messages_dlx") };
}

json_t *
row_count_json(double count)
{
	return count < 0 ? json_null() : json_integer((json_int_t)count);
}

json_t *
row_rate_json(double rate)
{
	return rate < 0 ? json_null() : json_real(rate);
}

json_t *
row_json(const struct row *row)
{
	const double *m = row->metrics;

	return json_pack("{s:s,s:s,s:o,s:o,s:o,s:o,s:o}", "queue", row->name, "type", row->type,
	    "ready", row_count_json(m[ROW_READY]), "unacked", row_count_json(m[ROW_UNACKED]),
	    "consumers", row_count_json(m[ROW_CONSUMERS]),
	    "rate_in", row_rate_json(m[ROW_RATE_IN]), "rate_out", row_rate_json(m[ROW_RATE_OUT]));
}

json_t *
row_add_held(json_t *object, const struct row *row)
{
	bool cannot_delay = row->delayed < 0 && row->dead_letters >= 0;	/* delayed retries need RabbitMQ 4.3 */

	text_set(object, "held", row_count_json(row->held));
	text_set(object, "messages_delayed", row_count_json(row->held == 0 || cannot_delay ? 0 : row->delayed));
	text_set(object, "messages_dlx", row_count_json(row->held == 0 ? 0 : row->dead_letters));
	return object;
}

bool
row_is_countable(const json_t *queue)
{
	return !statistics_is_down(queue) && !json_is_true(json_object_get(queue, "exclusive")) &&
	    row_number(json_object_get(queue, "arguments"), "x-expires") < 0 &&
	    row_number(json_object_get(queue, "effective_policy_definition"), "expires") < 0;
}
