/* SPDX-License-Identifier: MIT */
/* queue info: what the consumers are doing.  A long job looks like a hung one, so these are only observations. */

#include <math.h>

#include "management/text.h"
#include "queue/findings.h"
#include "queue/info.h"
#include "queue/row.h"
#include "queue/trend.h"

/* The active consumer with the most messages among those that have no prefetch limit, or NULL. */
static const json_t *
find_unlimited(const json_t *consumers)
{
	const json_t *consumer, *found = NULL;
	size_t i;

	json_array_foreach(consumers, i, consumer)
		if (row_number(consumer, "prefetch") == 0 && json_is_true(json_object_get(consumer, "acknowledges")) &&
		    !json_is_true(json_object_get(consumer, "standby")) &&
		    (found == NULL || row_number(consumer, "unacked") > row_number(found, "unacked")))
			found = consumer;
	return found;
}

/* Messages that stay ready show the limit, whatever imposes it.  Without any, only the sum of the prefetches can. */
static bool
is_at_prefetch(const json_t *report)
{
	const json_t *consumers = json_object_get(report, "consumer_details"), *consumer;
	double capacity = 0;
	size_t i;

	json_array_foreach(consumers, i, consumer)
		if (!json_is_true(json_object_get(consumer, "standby")))
			capacity += row_number(consumer, "prefetch") > 0 ? row_number(consumer, "prefetch") : INFINITY;
	return row_number(report, "ready") > 0 || (capacity > 0 && row_number(report, "unacked") >= capacity);
}

static void
add_busy(json_t *report, double ready, double out)
{
	double in = row_number(report, "rate_in");
	char duration[TREND_TEXT_SIZE];

	if (in >= out) {
		findings_add(report, FINDING_NOW, "busy", "Consumers are busy with %.1f messages a second, but %.1f "
		    "arrive, so the backlog does not shrink.", out, in);
		return;
	}
	trend_duration(ready / (in > 0 ? out - in : out), duration);
	findings_add(report, FINDING_NOW, "busy", "Consumers are busy with %.1f messages a second, and will drain the "
	    "queue in about %s.", out, duration);
}

/* Rates lag behind lengths, so a rate of zero counts only if the messages were there in earlier samples too. */
static bool
check_standstill(json_t *report, double ready, double unacked, bool has_rate)
{
	double earlier = row_number(report, unacked > 0 ? "recent_min_unacked" : "recent_min_ready");
	bool observed = has_rate && earlier > 0 && (unacked > 0 || ready >= earlier), limited = is_at_prefetch(report);
	const char *plural = unacked > 1 ? "s" : "";

	if (unacked > 0 && observed)
		findings_add(report, FINDING_NOW, limited ? "at_prefetch" : "not_acknowledging", "Consumers hold %.0f "
		    "message%s, and have acknowledged none in the last few seconds.%s", unacked, plural,
		    limited ? " They get no more messages until they acknowledge one." : "");
	else if (unacked > 0 && limited)
		findings_add(report, FINDING_NOW, "at_prefetch", "Consumers hold %.0f message%s, which is their limit. "
		    "The statistics do not show yet whether they make progress.", unacked, plural);
	else if (observed)
		findings_add(report, FINDING_NOW, "not_delivering",
		    "Messages are ready, but no consumer has taken one in the last few seconds.");
	return observed || ready + unacked == 0;
}

static bool
check_progress(json_t *report)
{
	double ready = row_number(report, "ready"), unacked = row_number(report, "unacked");
	double out = row_number(report, "rate_out"), delivered = row_number(report, "rate_delivered");
	double redelivered = row_number(report, "rate_redelivered");

	if (ready < 0 || unacked < 0)
		return false;
	if (out < 0 || (out == 0 && delivered <= 0))
		return check_standstill(report, ready, unacked, out == 0);
	if (redelivered > out)
		findings_add(report, FINDING_NOW, "redelivering", "Messages are redelivered %.1f times a second, and "
		    "%s acknowledged.", redelivered, out > 0 ? "fewer are" : "none is");
	else if (out == 0)
		findings_add(report, FINDING_NOW, "not_acknowledging", "Consumers get %.1f messages a second, and have "
		    "acknowledged none in the last few seconds.", delivered);
	else if (ready > 0)
		add_busy(report, ready, out);
	return true;
}

/* The API hides a prefetch per channel, which only classic queues support.  Messages that stay ready reveal it. */
static void
check_prefetch(json_t *report)
{
	const json_t *consumer = find_unlimited(json_object_get(report, "consumer_details"));
	double unacked = row_number(report, "unacked");
	bool holds_all = row_number(consumer, "unacked") >= unacked;

	if (consumer != NULL && unacked > 1 && !(info_has_type(report, "classic") && row_number(report, "ready") > 0))
		findings_add(report, holds_all ? FINDING_NOW : FINDING_POSSIBLE, "no_prefetch", "One consumer, %s:%.0f,"
		    " has no prefetch limit of its own, and %s %.0f unacknowledged messages.",
		    text_member(consumer, "host"), row_number(consumer, "port"), holds_all ? "holds all" :
		    "may hold most of the", unacked);
}

bool
findings_check_consumers(json_t *report)
{
	const json_t *consumers = json_object_get(report, "consumer_details"), *consumer;
	bool checked;
	size_t i;

	if (row_number(report, "consumers") == 0) {
		findings_add(report, FINDING_NOW, "no_consumer", "The queue has no consumer.");
		return true;
	}
	if (info_has_type(report, "stream") || !json_is_array(consumers))
		return false;
	checked = check_progress(report);
	check_prefetch(report);
	json_array_foreach(consumers, i, consumer)
		if (json_is_false(json_object_get(consumer, "acknowledges"))) {
			findings_add(report, FINDING_POSSIBLE, "no_ack",
			    "A consumer does not acknowledge, so the messages sent to it are lost if it fails.");
			break;
		}
	return checked;
}
