/* SPDX-License-Identifier: MIT */
/*
 * queue info: dead letters that arrive with a delivery count above the queue's limit
 *
 * Since RabbitMQ 4.3, a message that exceeds a delivery limit keeps its count in the next quorum queue, which drops it
 * at its first return.  Only routes through a single exchange are found, from the first LOOKUP_MAX_ROWS queues.
 */

#include <stdlib.h>
#include <string.h>

#include <rmq.h>

#include "management/lookup.h"
#include "management/matching.h"
#include "management/text.h"
#include "queue/info/findings.h"
#include "queue/info/objects.h"
#include "queue/info/report.h"

static bool
dead_letters_into(const json_t *source, const json_t *report)
{
	const char *key = json_string_value(info_setting(source, "dead-letter-routing-key"));
	const struct matching_message message = { .key = key != NULL ? key : "#", .is_pattern = key == NULL };
	const json_t *binding;
	size_t i;

	json_array_foreach(json_object_get(report, "bindings"), i, binding) {
		const char *name = text_member(binding, "exchange");

		if (info_setting_is(source, "dead-letter-exchange", name) &&
		    matching_test(text_member(objects_exchange(name), "type"), binding, message) != MATCHING_NEVER)
			return true;
	}
	return info_setting_is(source, "dead-letter-exchange", "") &&
	    info_setting_is(source, "dead-letter-routing-key", text_member(report, "queue"));
}

/*
 * Returns the delivery limit of the queue in `row' if its dead letters can reach the reported queue, or else -1.  A
 * queue with a TTL is taken for a delay queue, which delivers nothing.
 */
static json_int_t
source_limit(const json_t *row, const json_t *report)
{
	json_t *source = text_check(json_pack("{s:s}", "type", text_member(row, "type")));
	json_int_t limit;

	info_add_settings(source, row);
	limit = info_delivery_limit(source);
	if (limit < 0 || info_has_limit(source, "message-ttl") || !dead_letters_into(source, report))
		limit = -1;
	json_decref(source);
	return limit;
}

/* The lowest of an argument, a policy and an operator policy holds, and only one policy applies to a queue. */
static void
put_remedy(FILE *out, const json_t *report, json_int_t inherited)
{
	const json_t *row = objects_queue(text_member(report, "queue"));
	const json_t *argument = json_object_get(json_object_get(row, "arguments"), "x-delivery-limit");
	const char *policy = text_member(report, "policy"), *operator = text_member(report, "operator_policy");

	if (json_is_integer(argument) && json_integer_value(argument) >= 0 &&
	    json_integer_value(argument) <= inherited) {
		fputs("No policy can lift the argument x-delivery-limit, so move them to a queue that is declared with "
		    "--delivery-limit=-1, and route the dead letters there.", out);
		return;
	}
	fputs("To save them, give this queue a policy with delivery-limit -1", out);
	if (*policy != '\0')
		fprintf(out, ", the other keys of policy '%s' and a higher priority", policy);
	if (*operator != '\0' &&
	    json_object_get(objects_policy_definition("operator-policies", operator), "delivery-limit") != NULL)
		fprintf(out, ", and exempt it from the limit of operator policy '%s'", operator);
	fputc('.', out);
}

static void
add_finding(json_t *report, const char *source, json_int_t inherited)
{
	struct text remedy;

	put_remedy(text_open(&remedy), report, inherited);
	findings_add(report, FINDING_POSSIBLE, "dead_letters_over_limit", "Messages that exceed the delivery limit of "
	    "queue '%s' can arrive here already above this queue's, so a client that only looks at one and requeues it "
	    "removes it. %s", source, text_close(&remedy));
	free(remedy.data);
}

void
findings_check_inherited_counts(json_t *report)
{
	json_int_t limit = info_delivery_limit(report), highest = -1;
	const char *source = NULL;
	json_t *rows, *row;
	size_t i;

	if (limit < 0 || objects_release() < RMQ_VERSION(4, 3))
		return;
	rows = lookup_containing("queues", "");
	json_array_foreach(rows, i, row) {
		bool is_other = strcmp(text_member(row, "name"), text_member(report, "queue")) != 0;
		json_int_t inherited = is_other ? source_limit(row, report) : -1;

		if (inherited > highest) {
			highest = inherited;
			source = text_member(row, "name");
		}
	}
	if (highest >= limit)
		add_finding(report, source, highest);
	json_decref(rows);
}
