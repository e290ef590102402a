/* SPDX-License-Identifier: MIT */
/*
 * queue info: merges a queue's arguments with its policies, and interprets the result
 * https://www.rabbitmq.com/docs/queues#optional-arguments
 */

#include <string.h>

#include <rmq.h>

#include "management/text.h"
#include "queue/info/objects.h"
#include "queue/info/report.h"
#include "queue/row.h"
#include "queue/statistics.h"

enum { DEFAULT_DELIVERY_LIMIT = 20 };	/* of quorum queues, from RabbitMQ 4.0 on */
/* A delivery limit this high stands for "unlimited", which older brokers cannot express. */
enum { NOMINAL_DELIVERY_LIMIT = 1000000 };

json_t *
info_setting(const json_t *report, const char *name)
{
	return json_object_get(json_object_get(json_object_get(report, "settings"), name), "value");
}

bool
info_setting_is(const json_t *report, const char *name, const char *value)
{
	const char *actual = json_string_value(info_setting(report, name));

	return actual != NULL && strcmp(actual, value) == 0;
}

bool
info_knows_settings(const json_t *report)
{
	return !json_is_null(json_object_get(report, "policy")) &&
	    !json_is_null(json_object_get(report, "operator_policy"));
}

bool
info_has_type(const json_t *report, const char *type)
{
	return strcmp(text_member(report, "type"), type) == 0;
}

bool
info_has_limit(const json_t *report, const char *name)
{
	return json_is_integer(info_setting(report, name)) && json_integer_value(info_setting(report, name)) >= 0;
}

json_int_t
info_delivery_limit(const json_t *report)
{
	json_int_t limit = json_integer_value(info_setting(report, "delivery-limit"));
	bool applies = info_has_type(report, "quorum") && info_has_limit(report, "delivery-limit");

	return applies && limit < NOMINAL_DELIVERY_LIMIT ? limit : -1;
}

bool
info_has_length_limit(const json_t *report)
{
	return info_has_limit(report, "max-length") || info_has_limit(report, "max-length-bytes");
}

/* A quorum queue accepts reject-publish-dlx, but treats it as drop-head. */
bool
info_rejects_publishes(const json_t *report)
{
	return info_setting_is(report, "overflow", "reject-publish") ||
	    (info_setting_is(report, "overflow", "reject-publish-dlx") && !info_has_type(report, "quorum"));
}

static bool
exceeds(const json_t *report, const char *limit, double value)
{
	return info_has_limit(report, limit) && value > json_number_value(info_setting(report, limit));
}

/* Full means no room for a message of average size.  A quorum queue rejects only once it is beyond its limit. */
json_t *
info_is_full(const json_t *report, const json_t *row)
{
	double ready = row_number(report, "ready"), held = (double)statistics_held(row);
	double bytes = row_number(row, "message_bytes_ready"), count = ready + (held > 0 ? held : 0);
	double next = info_has_type(report, "quorum") && info_rejects_publishes(report) ? 0 : 1;

	if (!info_knows_settings(report))
		return json_null();
	if (!info_has_length_limit(report) || info_has_type(report, "stream"))
		return json_false();
	if (ready < 0)
		return json_null();
	bytes += json_number_value(json_object_get(row, "message_bytes_dlx"));
	if (exceeds(report, "max-length", count + next) ||
	    (count > 0 && exceeds(report, "max-length-bytes", bytes + next * bytes / count)))
		return json_true();
	return held < 0 || (bytes < 0 && info_has_limit(report, "max-length-bytes")) ? json_null() : json_false();
}

/* Whether a policy overrides the queue's argument.  Of two limits the lower one holds; a negative one is none. */
static bool
policy_wins(const char *type, unsigned version, const char *name, const json_t *policy, const json_t *argument)
{
	json_int_t limit = json_integer_value(policy), own = json_integer_value(argument);

	if (argument == NULL || strcmp(type, "stream") == 0)
		return true;
	if (strcmp(type, "quorum") == 0 && (strcmp(name, "overflow") == 0 || strcmp(name, "delayed-retry-type") == 0 ||
	    (strcmp(name, "expires") == 0 && version != 0 && version < RMQ_VERSION(4, 0))))
		return true;
	return json_is_integer(policy) && json_is_integer(argument) && limit >= 0 && (limit < own || own < 0);
}

static void
set(json_t *settings, const char *name, json_t *value, const char *source)
{
	text_set(settings, name, json_pack("{s:o,s:s}", "value", value, "source", source));
}

/*
 * Returns the policy's name, JSON false for none, or null if unknown.  Older brokers report a queue's policy only with
 * its statistics, but it has none if its virtual host has none.
 */
static json_t *
policy_name(const json_t *row, const char *member, const char *resource)
{
	const json_t *policies;

	if (*text_member(row, member) != '\0')
		return json_incref(json_object_get(row, member));
	if (json_object_get(row, "effective_policy_definition") != NULL)
		return json_false();
	policies = json_is_object(row) ? objects_policies(resource) : NULL;
	return json_is_array(policies) && json_array_size(policies) == 0 ? json_false() : json_null();
}

void
info_add_settings(json_t *report, const json_t *row)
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
		if (policy_wins(type, objects_release(), name, value, info_setting(report, name)))
			set(settings, name, json_incref(value), "policy");
	if (strcmp(type, "quorum") == 0 && objects_release() >= RMQ_VERSION(4, 0) &&
	    info_setting(report, "delivery-limit") == NULL && !json_is_null(json_object_get(report, "policy")))
		set(settings, "delivery-limit", json_integer(DEFAULT_DELIVERY_LIMIT), "default");
}
