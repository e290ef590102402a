/* SPDX-License-Identifier: MIT */
/*
 * queue info: merges a queue's arguments with its policies
 * https://www.rabbitmq.com/docs/queues#optional-arguments
 */

#include <string.h>

#include <rmq.h>

#include "management/lookup.h"
#include "management/text.h"
#include "queue/info.h"

enum { DEFAULT_DELIVERY_LIMIT = 20 };	/* of quorum queues, from RabbitMQ 4.0 on */

json_t *
info_setting(const json_t *report, const char *name)
{
	return json_object_get(json_object_get(json_object_get(report, "settings"), name), "value");
}

/* Of two limits the lower one holds, and a negative one is no limit. */
static bool
policy_wins(const char *type, const char *name, const json_t *policy, const json_t *argument)
{
	json_int_t limit = json_integer_value(policy), own = json_integer_value(argument);

	if (argument == NULL || strcmp(type, "stream") == 0)
		return true;
	if (json_is_integer(policy) && json_is_integer(argument))
		return limit >= 0 && (limit < own || own < 0);
	return strcmp(type, "quorum") == 0 && strcmp(name, "overflow") == 0;
}

static void
set(json_t *settings, const char *name, json_t *value, const char *source)
{
	text_set(settings, name, json_pack("{s:o,s:s}", "value", value, "source", source));
}

/* Older brokers report a queue's policy only with its statistics, but it has none if its virtual host has none. */
static json_t *
policy_name(const json_t *row, const char *member, const char *resource)
{
	json_t *policies;
	bool none;

	if (*text_member(row, member) != '\0')
		return json_incref(json_object_get(row, member));
	if (json_object_get(row, "effective_policy_definition") != NULL)
		return json_false();
	policies = json_is_object(row) ? lookup_list(resource, NULL, NULL) : NULL;
	none = json_is_array(policies) && json_array_size(policies) == 0;
	json_decref(policies);
	return none ? json_false() : json_null();
}

void
info_add_settings(json_t *report, const json_t *row, const char *broker_version)
{
	const char *type = text_member(row, "type"), *name;
	json_t *settings = json_is_object(row) ? json_object() : json_null(), *value;

	text_set(report, "policy", policy_name(row, "policy", "policies"));
	text_set(report, "operator_policy", policy_name(row, "operator_policy", "operator-policies"));
	text_set(report, "settings", settings);
	json_object_foreach(json_object_get(row, "arguments"), name, value)
		if (strncmp(name, "x-", 2) == 0 && strcmp(name, "x-queue-type") != 0)
			set(settings, name + 2, json_incref(value), "argument");
	json_object_foreach(json_object_get(row, "effective_policy_definition"), name, value)
		if (policy_wins(type, name, value, info_setting(report, name)))
			set(settings, name, json_incref(value), "policy");
	if (strcmp(type, "quorum") == 0 && rmq_parse_version(broker_version) >= RMQ_VERSION(4, 0) &&
	    info_setting(report, "delivery-limit") == NULL && !json_is_null(json_object_get(report, "policy")))
		set(settings, "delivery-limit", json_integer(DEFAULT_DELIVERY_LIMIT), "default");
}
