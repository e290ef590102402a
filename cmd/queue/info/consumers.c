/* SPDX-License-Identifier: MIT */
/* queue info: who holds a queue's messages.  The broker samples the queue and each channel at different moments. */

#include <sys/param.h>

#include <math.h>
#include <string.h>
#include <time.h>

#include <rmq.h>

#include "management/text.h"
#include "queue/info/objects.h"
#include "queue/info/report.h"
#include "queue/row.h"

enum { SAMPLE_LAG_SECS = 10, SAMPLES = 7 };

/* Returns a statistic's sample by index; they are 5 s apart, newest first.  "Recent" means the first three. */
static double
sample(const json_t *object, const char *name, size_t index)
{
	return row_number(json_array_get(json_object_get(json_object_get(object, name), "samples"), index), "sample");
}

static double
recent_min(const json_t *row, const char *name)
{
	return MIN(sample(row, name, 0), MIN(sample(row, name, 1), sample(row, name, 2)));
}

/* How much a queue's or channel's counter grew between two samples; negative if unknown. */
static double
increase(const json_t *row, const char *counter, size_t older, size_t newer)
{
	const json_t *all = json_object_get(row, "message_stats");

	return sample(all, counter, older) >= 0 ? sample(all, counter, newer) - sample(all, counter, older) : -1;
}

static json_t *
recent_min_increase(const json_t *row, const char *counter)
{
	return row_count_json(MIN(increase(row, counter, 2, 1), increase(row, counter, 1, 0)));
}

/* How long a channel has been idle, or ROW_UNKNOWN.  A time within the statistics' lag is not trusted. */
static double
idle_seconds(const json_t *channel)
{
	struct rmq_date since;
	uint64_t now = (uint64_t)time(NULL);

	return rmq_date_parse(text_member(channel, "idle_since"), &since) && now > since.seconds + SAMPLE_LAG_SECS &&
	    row_rate(channel, "ack_details") <= 0 ? (double)(now - since.seconds) : ROW_UNKNOWN;
}

/* Whether a queue or channel has had no recent ack, and holds more messages than were delivered meanwhile. */
static json_t *
is_stalled(const json_t *row, double unacked)
{
	double acks = increase(row, "ack_details", 2, 0), deliveries = increase(row, "deliver_get_details", 2, 0);
	double earlier = sample(json_object_get(row, "message_stats"), "deliver_get_details", 2);

	if (unacked == 0 || acks > 0 || row_rate(row, "ack_details") > 0)
		return json_false();
	return acks == 0 && earlier > 0 && deliveries >= 0 && unacked > deliveries ? json_true() : json_null();
}

static const json_t *
client_properties(const json_t *details)
{
	return json_object_get(objects_connection(json_object_get(details, "channel_details")), "client_properties");
}

/* A direct connection, such as a shovel's, has no address, which the API reports in Erlang's word for that. */
static json_t *
defined(const json_t *peer, const char *name)
{
	return strcmp(text_member(peer, name), "undefined") != 0 ? json_object_get(peer, name) : NULL;
}

/*
 * Describes one consumer as JSON.  The broker counts per channel, so if consumers share a channel, its acks and
 * unacknowledged messages cannot be attributed to this one.
 */
static json_t *
describe(const json_t *details, const json_t *channel, double queue_unacked)
{
	const json_t *peer = json_object_get(details, "channel_details"), *properties = client_properties(details);
	json_int_t sharing = (json_int_t)json_array_size(json_object_get(channel, "consumer_details"));
	double unacked = row_number(channel, "messages_unacknowledged");
	json_t *name = json_object_get(properties, "connection_name"), *stalled = is_stalled(channel, unacked);

	if (unacked > 0 && row_rate(channel, "ack_details") < 0 && idle_seconds(channel) > 2 * SAMPLE_LAG_SECS)
		stalled = json_true();	/* the broker reports no rates, so idleness decides */
	if (json_is_true(stalled) ? queue_unacked <= 0 : sharing > 1 && unacked > 0)
		stalled = json_null();
	return json_pack("{s:O?,s:O?,s:O?,s:O?,s:O?,s:O?,s:b,s:o,s:o,s:o}",
	    "connection_name", name == NULL && properties != NULL ? json_false() : name,
	    "host", defined(peer, "peer_host"), "port", defined(peer, "peer_port"),
	    "user", defined(peer, "user"), "prefetch", json_object_get(details, "prefetch_count"),
	    "acknowledges", json_object_get(details, "ack_required"),
	    "standby", json_is_false(json_object_get(details, "active")),
	    "unacked", row_count_json(sharing == 1 ? unacked : ROW_UNKNOWN), "stalled", stalled,
	    "channel", unacked < 0 ? json_null() : json_pack("{s:I,s:o,s:o,s:o}", "consumers", sharing,
	    "unacked", row_count_json(unacked), "rate_ack", row_rate_json(row_rate(channel, "ack_details")),
	    "idle_seconds", row_count_json(idle_seconds(channel))));
}

/*
 * An upper bound on a consumer's unacknowledged messages.  Between samples, an active one can have held its whole
 * prefetch, and a consumer of rmq-tools may have lowered its prefetch since.
 */
static double
most_held(const json_t *details, const json_t *channel)
{
	double unacked = row_number(channel, "messages_unacknowledged"), limit = row_number(details, "prefetch_count");
	double acks = increase(channel, "ack_details", 2, 0);
	const json_t *client = client_properties(details);
	bool may_adapt = client == NULL || strcmp(text_member(client, "product"), RMQ_PRODUCT) == 0;

	if (unacked >= 0 && increase(channel, "deliver_get_details", 2, 0) <= 0 &&
	    (acks == 0 || idle_seconds(channel) > 0))
		return unacked;
	return limit <= 0 || (may_adapt && acks < 0) ? INFINITY : MAX(limit, unacked) + (may_adapt ? acks : 0);
}

/*
 * Counts the unacknowledged messages that no listed consumer holds; unknown while consumers come and go.  A quorum
 * queue's consumer count includes every client that holds a message.
 */
static double
count_unlisted(const json_t *report, const json_t *row, size_t listed, double remainder, bool live)
{
	double consumers = row_number(report, "consumers"), unacked = row_number(report, "unacked");
	bool steady = consumers >= 0 && consumers == row_number(row, "consumers");

	if (unacked <= 0 || (consumers == 0 && (live || steady)))
		return unacked;
	if (!steady || (info_has_type(report, "quorum") ? consumers <= (double)listed : consumers != (double)listed))
		return ROW_UNKNOWN;
	return remainder;
}

bool
info_keeps_holding(const json_t *row)
{
	double newer = INFINITY;

	for (size_t i = 0; i < SAMPLES; i++) {
		double total = sample(row, "messages_details", i), ready = sample(row, "messages_ready_details", i);
		double held = total - ready - sample(row, "messages_unacknowledged_details", i);

		if (total <= 0 || held <= 0 || held > newer)
			return false;
		newer = held;
	}
	return true;
}

/* Adds recent rates and counts to the report.  Returns the lowest unacked count of the recent samples and of now. */
static double
add_history(json_t *report, const json_t *row, bool has_counters)
{
	const json_t *counters = has_counters ? row : NULL;
	double lowest = recent_min(row, "messages_unacknowledged_details");
	double lasting = MIN(lowest, row_number(report, "unacked"));

	if (!has_counters)
		text_set(report, "rate_out", json_null());
	text_set(report, "rate_delivered", row_rate_json(row_rate(counters, "deliver_get_details")));
	text_set(report, "rate_redelivered", row_rate_json(row_rate(counters, "redeliver_details")));
	text_set(report, "recent_min_ready", row_count_json(recent_min(row, "messages_ready_details")));
	text_set(report, "recent_min_unacked", row_count_json(lowest));
	/* Unlike "deliver_get_details", "deliver_details" leaves out basic.get. */
	text_set(report, "recent_min_delivered", recent_min_increase(counters, "deliver_details"));
	text_set(report, "recent_min_redelivered", recent_min_increase(counters, "redeliver_details"));
	text_set(report, "recent_deliveries", row_count_json(increase(counters, "deliver_get_details", 2, 0)));
	text_set(report, "recent_redeliveries", row_count_json(increase(counters, "redeliver_details", 2, 0)));
	text_set(report, "recent_acks", row_count_json(increase(counters, "ack_details", 2, 0)));
	text_set(report, "stalled", is_stalled(counters, lasting));
	text_set(report, "held_persists", json_boolean(info_keeps_holding(row)));
	return lasting;
}

/* The broker counts deliveries and acks per channel, and an AMQP 1.0 consumer has no channel. */
bool
info_all_have_channels(const json_t *all)
{
	for (size_t i = 0; i < json_array_size(all); i++)
		if (*text_member(json_object_get(json_array_get(all, i), "channel_details"), "name") == '\0')
			return false;
	return true;
}

/*
 * Whether a consumer has exceeded its timeout.  From RabbitMQ 4.3 on, a quorum queue still lists such a consumer, but
 * leaves it out of the API's count.  That count also lacks a consumer that is newer than the sample, so this is
 * concluded only if no channel is new and some consumer may be stalled.
 */
static json_t *
has_timed_out(const json_t *report, const json_t *row, const json_t *all)
{
	double listed = (double)json_array_size(all), counted = row_number(row, "consumers");
	bool suspect = false;

	if ((objects_release() != 0 && objects_release() < RMQ_VERSION(4, 3)) ||
	    row_number(report, "consumers") == 0 || info_has_type(report, "classic") || info_has_type(report, "stream"))
		return json_false();
	if (listed > 0 && counted >= listed)
		return json_false();
	if (objects_release() == 0 || listed == 0 || counted < 0 || row_number(report, "consumers") < listed)
		return json_null();
	for (size_t i = 0; i < json_array_size(all); i++) {
		const json_t *channel = objects_channel(json_object_get(json_array_get(all, i), "channel_details"));
		const json_t *consumer = json_array_get(json_object_get(report, "consumer_details"), i);

		if (!json_is_null(channel) && idle_seconds(channel) < 0 &&
		    sample(json_object_get(channel, "message_stats"), "deliver_get_details", 2) <= 0)
			return json_null();
		suspect = suspect || !json_is_false(json_object_get(consumer, "stalled"));
	}
	return json_boolean(suspect);
}

void
info_add_consumers(json_t *report, const json_t *row, bool live)
{
	bool none = row_number(report, "consumers") == 0;	/* the count is newer than the list of consumers */
	const json_t *all = none ? NULL : json_object_get(row, "consumer_details"), *details;
	bool known = none || json_array_size(all) > 0;
	json_t *consumers = known ? json_array() : json_null();
	double lasting = add_history(report, row, info_all_have_channels(all)), remainder = lasting;
	/* Becomes the recent deliveries that no listed consumer's channel explains. */
	double to_others = row_number(report, "recent_deliveries");
	size_t i, waiting = 0, stalled = 0;

	json_array_foreach(all, i, details) {
		const json_t *channel = objects_channel(json_object_get(details, "channel_details"));
		json_t *consumer = describe(details, channel, lasting);

		text_insert(consumers, json_is_true(json_object_get(consumer, "stalled")) ? stalled++ : i, consumer);
		waiting += json_is_false(json_object_get(details, "active"));
		remainder -= most_held(details, channel);
		to_others -= MAX(increase(channel, "deliver_get_details", 2, 0), 0);
	}
	if (i > 0 && to_others > 0)
		remainder -= to_others;
	text_set(report, "consumer_details", consumers);
	text_set(report, "consumers_active", known ? json_integer((json_int_t)(i - waiting)) : json_null());
	text_set(report, "consumers_waiting", known ? json_integer((json_int_t)waiting) : json_null());
	text_set(report, "consumer_timed_out", has_timed_out(report, row, all));
	text_set(report, "unacked_unlisted", row_count_json(count_unlisted(report, row, i, remainder, live)));
}
