/* SPDX-License-Identifier: MIT */
/* queue info: why messages wait or get lost.  Nothing is concluded from an unknown value. */

#include <string.h>

#include "management/text.h"
#include "queue/info.h"
#include "queue/row.h"
#include "queue/statistics.h"

static void
add(json_t *report, const char *code, json_t *text)
{
	text_append(json_object_get(report, "findings"), json_pack("{s:s,s:o}", "code", code, "text", text));
}

static bool
has_type(const json_t *report, const char *type)
{
	return strcmp(text_member(report, "type"), type) == 0;
}

static bool
has_limit(const json_t *report, const char *name)
{
	return json_is_integer(info_setting(report, name)) && json_integer_value(info_setting(report, name)) >= 0;
}

static bool
drops_head(const json_t *report)
{
	const char *overflow = json_string_value(info_setting(report, "overflow"));

	return (has_limit(report, "max-length") || has_limit(report, "max-length-bytes")) &&
	    (overflow == NULL || strcmp(overflow, "drop-head") == 0);
}

static bool
is_at_prefetch(const json_t *report)
{
	const json_t *consumers = json_object_get(report, "consumer_details"), *consumer;
	double capacity = 0;
	size_t i;

	json_array_foreach(consumers, i, consumer) {
		if (json_is_true(json_object_get(consumer, "standby")))
			continue;
		if (row_number(consumer, "prefetch") <= 0 || !json_is_true(json_object_get(consumer, "acknowledges")))
			return false;
		capacity += row_number(consumer, "prefetch");
	}
	return capacity > 0 && row_number(report, "unacked") >= capacity &&
	    row_number(report, "consumers") == (double)json_array_size(consumers);
}

static void
check_delivery(json_t *report)
{
	if (statistics_is_down(report))
		add(report, "unavailable",
		    json_sprintf("The queue is unavailable: its state is '%s'.", text_member(report, "state")));
	else if (row_number(report, "consumers") == 0)
		add(report, "no_consumer", json_string("The queue has no consumer."));
	else if (is_at_prefetch(report))
		add(report, "at_prefetch", json_string("All consumers are at their prefetch limit, and get no more "
		    "messages until they acknowledge one."));
}

static void
add_drop(json_t *report, const char *code, const char *cause)
{
	add(report, code,
	    json_sprintf("Messages that exceed the %s are dropped, because there is no dead-letter exchange.", cause));
}

static void
check_limits(json_t *report)
{
	if (has_limit(report, "delivery-limit") && has_type(report, "quorum"))
		add_drop(report, "delivery_limit_drops", "delivery limit");
	if (has_limit(report, "message-ttl"))
		add_drop(report, "ttl_drops", "TTL");
	if (drops_head(report))
		add_drop(report, "length_limit_drops", "length limit");
	else if (has_limit(report, "max-length") || has_limit(report, "max-length-bytes"))
		add(report, "length_limit_rejects", json_string("At its length limit the queue refuses new messages."));
}

static void
check_dead_letters(json_t *report)
{
	const json_t *route = json_object_get(report, "dead_letters");
	const json_t *targets = json_object_get(route, "destinations");
	const char *exchange = text_member(route, "exchange");

	if (json_is_false(route))
		check_limits(report);
	else if (json_is_false(json_object_get(route, "exists")))
		add(report, "dead_letter_exchange_missing",
		    json_sprintf("Dead letters reach no queue, because exchange '%s' does not exist.", exchange));
	else if (json_is_array(targets) && json_array_size(targets) == 0)
		add(report, "dead_letters_unroutable", *exchange != '\0' ?
		    json_sprintf("Dead letters reach no queue: exchange '%s' has no binding for them.", exchange) :
		    json_sprintf("Dead letters go to '%s', which does not exist.", text_member(route, "routing_key")));
}

/* One finding for all retry and dead queues that have the same policy. */
static void
check_policy(json_t *report, const char *member)
{
	const json_t *queues = json_object_get(report, "related_queues"), *queue;
	json_t *seen = text_check(json_object());
	size_t i;

	json_array_foreach(queues, i, queue) {
		const char *policy = text_member(queue, member);

		if (*policy == '\0' || json_object_get(seen, policy) != NULL)
			continue;
		text_set(seen, policy, json_true());
		add(report, "policy_on_retry_queue", json_sprintf("Policy '%s' reaches retry or dead queues, such as "
		    "'%s'. An expiry, TTL or limit in it can drop their messages.", policy,
		    text_member(queue, "queue")));
	}
	json_decref(seen);
}

void
info_add_findings(json_t *report)
{
	const json_t *exchange = json_object_get(report, "return_exchange");

	text_set(report, "findings", json_array());
	check_delivery(report);
	if (!has_type(report, "stream"))
		check_dead_letters(report);
	check_policy(report, "policy");
	check_policy(report, "operator_policy");
	if (*text_member(exchange, "policy") != '\0')
		add(report, "policy_on_return_exchange", json_sprintf("Policy '%s' reaches the return exchange '%s'. "
		    "If it federates, returned messages are copied to the other site.", text_member(exchange, "policy"),
		    text_member(exchange, "exchange")));
}
