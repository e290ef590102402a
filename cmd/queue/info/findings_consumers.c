/* SPDX-License-Identifier: MIT */
/* queue info: what the consumers are doing.  A long job looks like a hung one, so these are only observations. */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "management/text.h"
#include "queue/info/findings.h"
#include "queue/info/report.h"
#include "queue/row.h"

enum { MAX_NAMED = 3 };

static bool
has_backlog(const json_t *report)
{
	return row_number(report, "ready") > 0 && row_number(report, "recent_min_ready") > 0;
}

/* Returns a consumer's "host:port" in a static buffer. */
static const char *
address(const json_t *consumer)
{
	static char text[300];

	snprintf(text, sizeof text, "%s:%.0f", text_member(consumer, "host"), row_number(consumer, "port"));
	return row_number(consumer, "port") >= 0 ? text : "an unknown address";
}

/*
 * Returns advice about rmq workers, or "".  It applies if one of the first `count' consumers has a worker's default
 * connection name, or if no consumer is listed, as while a worker resubscribes.
 */
static const char *
worker_advice(const json_t *consumers, size_t count)
{
	bool applies = json_array_size(consumers) == 0;

	for (size_t i = 0; i < count && i < json_array_size(consumers); i++)
		applies |= strncmp(text_member(json_array_get(consumers, i), "connection_name"), "worker[", 7) == 0;
	return applies ? " If an rmq worker's jobs are failing, its log says why, and so does 'rmq fleet -J NAME' for "
	    "a worker with --fleet." : "";
}

/*
 * Adds a finding that names the consumers without recent acks, which come first in the list.  Lasting ready messages
 * show that they have reached some prefetch limit.
 */
static void
add_stalled(json_t *report, const json_t *consumers)
{
	const json_t *c;
	bool full = true;
	struct text names;
	size_t i;

	text_open(&names);
	for (i = 0; text_is_true(c = json_array_get(consumers, i), "stalled"); i++) {
		const char *name = text_member(c, "connection_name");

		full = full && row_number(c, "prefetch") > 0 && row_number(c, "unacked") >= row_number(c, "prefetch");
		if (i < MAX_NAMED)
			fprintf(names.out, "%s%s%s%s%s", i > 0 ? ", " : " by ", row_number(c, "unacked") < 0 ?
			    "the channel of " : "", name, *name != '\0' ? " at " : "", address(c));
	}
	if (i > MAX_NAMED)
		fprintf(names.out, " and %zu more", i - MAX_NAMED);
	full = (full && i > 0) || has_backlog(report);
	findings_add(report, FINDING_NOW, full ? "at_prefetch" : "not_acknowledging", "Messages are held%s, with no "
	    "acknowledgement for 10 s or more%s. A long job looks the same.%s", text_close(&names),
	    full ? " and no room for another message" : "", worker_advice(consumers, i > 0 ? i : SIZE_MAX));
	free(names.data);
}

/*
 * Reports who holds unacknowledged messages without progress.  If no consumer is listed but acks arrive, there is no
 * finding: the holders are new consumers, or workers between two jobs.
 */
static bool
check_holders(json_t *report, const json_t *consumers)
{
	bool unlisted = row_number(report, "unacked_unlisted") > 0, known = json_array_size(consumers) > 0;
	bool stalled = text_is_true(json_array_get(consumers, 0), "stalled") ||
	    ((known || row_number(report, "recent_deliveries") > 0) && !unlisted && text_is_true(report, "stalled"));

	if (stalled)
		add_stalled(report, consumers);
	if (unlisted && (known || row_number(report, "recent_acks") <= 0))
		findings_add(report, FINDING_NOW, "unlisted_holder", "Messages are held by a cancelled consumer, a "
		    "client that uses basic.get, or an rmq worker that has unsubscribed while it is busy.%s",
		    stalled ? "" : worker_advice(consumers, SIZE_MAX));
	for (size_t i = 0; i < json_array_size(consumers); i++)
		known = known && json_is_boolean(json_object_get(json_array_get(consumers, i), "stalled"));
	return stalled || unlisted || known || row_number(report, "unacked") == 0;
}

/*
 * Reports what the rates of deliveries and acks show.  A consumer that has just started has deliveries and no acks too,
 * so a state must last for two sampling intervals.  A redelivered backlog gives about one redelivery for each ack, so
 * only more than 1.5 count as a loop.
 */
static bool
check_rates(json_t *report, const json_t *consumers)
{
	double out = row_number(report, "rate_out"), delivered = row_number(report, "rate_delivered");
	double redelivered = row_number(report, "rate_redelivered"), ready = row_number(report, "ready");
	double unacked = row_number(report, "unacked"), acks = row_number(report, "recent_acks");
	const char *advice = worker_advice(consumers, SIZE_MAX);
	bool listed = json_array_size(consumers) > 0;

	for (size_t i = 0; i < json_array_size(consumers) && unacked == 0; i++)	/* consumers' counts may be newer */
		unacked = json_number_value(json_object_get(json_array_get(consumers, i), "unacked"));
	if (acks >= 0 && redelivered > out && row_number(report, "recent_min_redelivered") > 1.5 * acks / 2)
		findings_add(report, FINDING_NOW, "redelivering", "Messages are redelivered %.1f times a second, and "
		    "%s acknowledged.%s", redelivered, out > 0 ? "fewer are" : "none is", advice);
	else if (listed && out == 0 && acks == 0 && row_number(report, "recent_min_delivered") > 0 &&
	    !text_is_true(report, "stalled"))
		findings_add(report, FINDING_NOW, "not_acknowledging", "Consumers get %.1f messages a second, and have "
		    "acknowledged none in the last few seconds.%s", delivered, advice);
	else if (*advice != '\0' && acks == 0 && row_number(report, "recent_redeliveries") > 0 &&
	    !text_is_true(report, "stalled"))
		findings_add(report, FINDING_NOW, "redelivering", "Messages were redelivered in the last few seconds, "
		    "and none was acknowledged.%s", advice);
	else if (out > 0 && has_backlog(report))
		findings_add(report, FINDING_NOW, "busy", "Consumers are busy with %.1f messages a second; "
		    "'queue stat --watch' shows whether the backlog shrinks.", out);
	else if (delivered == 0 && unacked == 0 && listed && has_backlog(report) &&
	    ready >= row_number(report, "recent_min_ready") && row_number(report, "recent_deliveries") == 0)
		findings_add(report, FINDING_NOW, "not_delivering",
		    "Messages are ready, but no consumer has taken one in the last few seconds.");
	else
		return out > 0 || text_is_true(report, "stalled") || (ready == 0 && unacked == 0 && delivered <= 0);
	return true;
}

/*
 * Reports consumers without acks or a prefetch limit.  The API hides a per-channel prefetch, which only classic queues
 * support; ready messages in such a queue suggest that there is one.
 */
static void
check_options(json_t *report, const json_t *consumers)
{
	const json_t *c, *most = NULL;
	double held = 1, unacked = row_number(report, "unacked");
	bool no_ack = false;
	size_t i;

	json_array_foreach(consumers, i, c) {
		no_ack = no_ack || json_is_false(json_object_get(c, "acknowledges"));
		if (row_number(c, "prefetch") == 0 && row_number(c, "unacked") > held)
			held = row_number(most = c, "unacked");
	}
	if (most != NULL && unacked > 1 && !(info_has_type(report, "classic") && row_number(report, "ready") > 0))
		findings_add(report, held >= unacked ? FINDING_NOW : FINDING_POSSIBLE, "no_prefetch", "One consumer, "
		    "%s, has no prefetch limit of its own, and holds %.0f unacknowledged messages.",
		    address(most), held);
	if (no_ack)
		findings_add(report, FINDING_POSSIBLE, "no_ack",
		    "A consumer does not acknowledge, so the messages sent to it are lost if it fails.");
}

static void
add_no_consumer(json_t *report)
{
	const json_t *route = json_object_get(report, "dead_letters");
	const char *exchange = text_member(route, "exchange");
	const char *target = *exchange != '\0' ? exchange : text_member(route, "routing_key");

	if (!json_is_object(route) || !info_has_limit(report, "message-ttl"))
		findings_add(report, FINDING_NOW, "no_consumer", "The queue has no consumer.");
	else
		findings_add(report, FINDING_NOW, "no_consumer", "The queue has no consumer. After %.15g s, its "
		    "messages are dead-lettered to %s '%s'.", json_number_value(info_setting(report, "message-ttl")) /
		    1000, *exchange == '\0' && *target != '\0' ? "queue" : "exchange",
		    *target != '\0' ? target : "amq.default");
}

bool
findings_check_consumers(json_t *report)
{
	const json_t *consumers = json_object_get(report, "consumer_details");
	bool none = row_number(report, "consumers") == 0, checked;

	if (none)
		add_no_consumer(report);
	if (info_has_type(report, "stream"))
		return none;
	if (text_is_true(report, "consumer_timed_out"))
		findings_add(report, FINDING_NOW, "consumer_timeout", "A listed consumer has exceeded its consumer "
		    "timeout: the queue has taken its messages back, and sends it no more. One that has just "
		    "subscribed can look the same.");
	checked = check_holders(report, consumers);
	checked = none || (check_rates(report, consumers) && checked);
	check_options(report, consumers);
	return checked;
}
