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
#include "management/text.h"
#include "message/pause.h"
#include "message/retry_name.h"
#include "queue/info/findings.h"
#include "queue/info/objects.h"
#include "queue/info/report.h"
#include "queue/row.h"

/*
 * Whether messages only wait in the queue, and so never reach its delivery limit.  Our own delay queues are known by
 * their names, even after a peek.  A work queue can have a TTL too, but it has consumers or has delivered messages.
 */
static bool
only_delays(const json_t *source, const char *name, const char *target)
{
	const json_t *row;

	if (!info_has_limit(source, "message-ttl"))
		return false;
	if (retry_name_delay(name, target) >= 0 || strncmp(name, PAUSE_DELAYS, strlen(PAUSE_DELAYS)) == 0)
		return true;
	row = objects_queue(name);
	return row_number(row, "consumers") <= 0 &&
	    row_number(json_object_get(row, "message_stats"), "deliver_get") <= 0;
}

/* Returns the delivery limit of the queue in `row' if messages that exceed it can reach the reported queue, or -1. */
static json_int_t
source_limit(const json_t *row, const json_t *report)
{
	json_t *source = text_check(json_pack("{s:s}", "type", text_member(row, "type")));
	json_int_t limit;

	info_add_settings(source, row);
	limit = info_delivery_limit(source);
	if (limit < 0 || info_dead_letters_into(source, report) == MATCHING_NEVER ||
	    only_delays(source, text_member(row, "name"), text_member(report, "queue")))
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
