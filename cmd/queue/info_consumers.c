/* SPDX-License-Identifier: MIT */
/* queue info: a queue's consumers, and the rates at which they get messages */

#include "management/lookup.h"
#include "management/text.h"
#include "queue/info.h"
#include "queue/row.h"

enum { MAX_DETAILED = 100 };	/* each takes up to two requests */
enum { RECENT_SAMPLES = 3 };	/* they span 10 s, by which the rates can lag */

/* Another user's connections and channels need the monitoring tag.  The broker logs each refusal, so one is enough. */
static json_t *
fetch_private(const char *resource, const char *name, const char *user, json_t *hidden_users)
{
	json_t *row = *name != '\0' && json_object_get(hidden_users, user) == NULL ?
	    lookup_global(resource, name) : NULL;

	if (json_is_null(row))
		text_set(hidden_users, user, json_true());
	return row;
}

/* The broker counts unacknowledged messages by channel, so the number is a consumer's only if it is alone there. */
static json_t *
describe(const json_t *details, bool detailed, json_t *hidden_users)
{
	const json_t *peer = json_object_get(details, "channel_details");
	const char *user = text_member(peer, "user");
	json_t *connection = NULL, *channel = NULL, *properties, *name, *consumer;

	if (detailed)
		connection = fetch_private("connections", text_member(peer, "connection_name"), user, hidden_users);
	if (detailed && row_number(details, "prefetch_count") == 0)
		channel = fetch_private("channels", text_member(peer, "name"), user, hidden_users);
	properties = json_object_get(connection, "client_properties");
	name = json_object_get(properties, "connection_name");
	consumer = json_pack("{s:O?,s:O?,s:O?,s:O?,s:O?,s:O?,s:b,s:O?}",
	    "connection_name", name == NULL && properties != NULL ? json_false() : name,
	    "host", json_object_get(peer, "peer_host"), "port", json_object_get(peer, "peer_port"),
	    "user", json_object_get(peer, "user"), "prefetch", json_object_get(details, "prefetch_count"),
	    "acknowledges", json_object_get(details, "ack_required"),
	    "standby", json_is_false(json_object_get(details, "active")),
	    "unacked", json_array_size(json_object_get(channel, "consumer_details")) == 1 ?
	    json_object_get(channel, "messages_unacknowledged") : NULL);
	json_decref(channel);
	json_decref(connection);
	return consumer;
}

static json_t *
rate_json(const json_t *row, const char *name)
{
	return row_rate(row, name) >= 0 ? json_real(row_rate(row, name)) : json_null();
}

static json_t *
lowest_sample(const json_t *row, const char *name)
{
	const json_t *samples = json_object_get(json_object_get(row, name), "samples");
	double lowest = row_number(json_array_get(samples, 0), "sample");

	for (size_t i = 1; i < RECENT_SAMPLES; i++)
		if (row_number(json_array_get(samples, i), "sample") < lowest)
			lowest = row_number(json_array_get(samples, i), "sample");
	return row_count_json(lowest);
}

void
info_add_consumers(json_t *report, const json_t *row)
{
	bool none = row_number(report, "consumers") == 0;	/* the count is newer than the details */
	const json_t *all = none ? NULL : json_object_get(row, "consumer_details"), *details;
	bool known = none || json_array_size(all) > 0;
	json_t *consumers = known ? json_array() : json_null(), *hidden_users = text_check(json_object());
	size_t i, waiting = 0;

	json_array_foreach(all, i, details) {
		text_append(consumers, describe(details, i < MAX_DETAILED, hidden_users));
		waiting += json_is_false(json_object_get(details, "active"));
	}
	json_decref(hidden_users);
	text_set(report, "consumer_details", consumers);
	text_set(report, "consumers_active", known ? json_integer((json_int_t)(i - waiting)) : json_null());
	text_set(report, "consumers_waiting", known ? json_integer((json_int_t)waiting) : json_null());
	text_set(report, "rate_delivered", rate_json(row, "deliver_get_details"));
	text_set(report, "rate_redelivered", rate_json(row, "redeliver_details"));
	text_set(report, "recent_min_ready", lowest_sample(row, "messages_ready_details"));
	text_set(report, "recent_min_unacked", lowest_sample(row, "messages_unacknowledged_details"));
}
