/* SPDX-License-Identifier: MIT */
/* queue info: the exchanges that a queue is bound to */

#include <string.h>

#include <rmq.h>

#include "management/lookup.h"
#include "management/text.h"
#include "queue/info/objects.h"
#include "queue/info/report.h"

static bool
is_return_exchange(const char *exchange, const char *queue)
{
	size_t len = strlen(queue);

	return strncmp(exchange, queue, len) == 0 && strcmp(exchange + len, RMQ_RETURN_SUFFIX) == 0;
}

/* Lists the queue's bindings, except the implicit one to the default exchange. */
static json_t *
fetch_bindings(const char *queue)
{
	json_t *rows = lookup_list("queues", queue, "bindings"), *row;
	json_t *bindings = json_is_array(rows) ? json_array() : json_null();
	size_t i;

	json_array_foreach(rows, i, row) {
		const char *exchange = text_member(row, "source");

		if (*exchange != '\0')
			text_append(bindings, json_pack("{s:s,s:s,s:O?,s:b}", "exchange", exchange,
			    "routing_key", text_member(row, "routing_key"),
			    "arguments", json_object_get(row, "arguments"),
			    "return_exchange", is_return_exchange(exchange, queue)));
	}
	json_decref(rows);
	return bindings;
}

/*
 * Describes the exchange through which our tools put copies back into this queue with their routing keys.  It exists
 * only while it is bound to the queue, so the bindings show whether there is one.
 */
static json_t *
fetch_return_exchange(const json_t *bindings)
{
	json_t *binding, *exchange, *policy;
	size_t i;

	json_array_foreach(bindings, i, binding) {
		const char *name = text_member(binding, "exchange");

		if (!json_is_true(json_object_get(binding, "return_exchange")))
			continue;
		exchange = objects_exchange(name);
		policy = json_object_get(exchange, "policy");
		return json_pack("{s:s,s:O}", "exchange", name, "policy",
		    json_is_string(policy) ? policy : json_is_object(exchange) ? json_false() : json_null());
	}
	return json_is_array(bindings) ? json_false() : json_null();
}

void
info_add_bindings(json_t *report, const json_t *row)
{
	const char *queue = text_member(report, "queue");
	json_t *bindings = json_is_object(row) ? fetch_bindings(queue) : json_null();
	json_t *return_exchange = fetch_return_exchange(bindings);
	size_t own = json_is_object(return_exchange) ? 1 : 0;

	text_set(report, "bindings", bindings);
	info_add_dead_letters(report, json_is_array(bindings) && json_array_size(bindings) == own);
	text_set(report, "return_exchange", return_exchange);
}

enum matching
info_dead_letters_into(const json_t *source, const json_t *report)
{
	const char *key = json_string_value(info_setting(source, "dead-letter-routing-key"));
	const struct matching_message message = { .key = key != NULL ? key : "#", .is_pattern = key == NULL };
	enum matching best = MATCHING_NEVER, match;
	const json_t *binding;
	size_t i;

	if (info_setting_is(source, "dead-letter-exchange", "") &&
	    info_setting_is(source, "dead-letter-routing-key", text_member(report, "queue")))
		return MATCHING_ALWAYS;
	json_array_foreach(json_object_get(report, "bindings"), i, binding) {
		const char *name = text_member(binding, "exchange");

		if (info_setting_is(source, "dead-letter-exchange", name) &&
		    (match = matching_test(text_member(objects_exchange(name), "type"), binding, message)) > best)
			best = match;
	}
	return best;
}
