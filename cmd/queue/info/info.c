/* SPDX-License-Identifier: MIT */
/* queue info: collects the report from AMQP and the management API, without taking a message */

#include <string.h>
#include <time.h>
#include <unistd.h>

#include "connect/version.h"
#include "loop/status.h"
#include "management/api.h"
#include "management/lookup.h"
#include "management/text.h"
#include "message/name.h"
#include "message/retry_name.h"
#include "order/order.h"
#include "queue/info/objects.h"
#include "queue/info/report.h"
#include "queue/queue.h"
#include "queue/row.h"
#include "queue/statistics.h"
#include "tool/tool.h"

static bool json;

const struct opt queue_info_options[] = {
	{ .help = "For info" },
	{ 'J', "json", NULL, opt_flag, &json, "print one JSON object", .common = true },
	{ 0 }
};

/* Returns JSON null for empty text, and for text that is not UTF-8, as a broker's may be. */
static json_t *
string_or_null(const char *text)
{
	json_t *string = *text != '\0' ? json_string(text) : NULL;

	return string != NULL ? string : json_null();
}

static json_t *
oldest_age(const json_t *row, const struct row *counts)
{
	struct statistics sample = statistics_from_sample(row);
	int64_t now = time(NULL);

	if (counts->metrics[ROW_READY] == 0 && counts->metrics[ROW_UNACKED] == 0 && counts->held == 0)
		return json_false();
	return sample.head == HEAD_TIMESTAMP && sample.head_timestamp <= now ?
	    json_integer(now - sample.head_timestamp) : json_null();
}

/* Unlike /api/nodes, the health check needs no monitoring tag. */
static json_t *
fetch_alarms(void)
{
	json_t *reply = lookup_health("alarms"), *alarms = json_object_get(reply, "alarms");

	alarms = json_is_array(alarms) ? json_incref(alarms) :
	    strcmp(text_member(reply, "status"), "ok") == 0 ? json_array() : json_null();
	json_decref(reply);
	return alarms;
}

static void
add_identity(json_t *report, const struct order_session *s, const json_t *row)
{
	static const char *const copied[] = { "type", "state", "durable", "exclusive", "auto_delete", NULL };
	enum version_support support = version_support(s->mq);
	struct rmq_hint broker;

	for (const char *const *member = copied; *member != NULL; member++)
		text_set(report, *member, json_pack("O?", json_object_get(row, *member)));
	(void)rmq_hint(s->mq, &broker);
	text_set(report, "host", string_or_null(broker.host != NULL ? broker.host->name : ""));
	text_set(report, "port", broker.host != NULL ? json_integer(broker.host->port) : json_null());
	text_set(report, "cluster", string_or_null(rmq_cluster_name(s->mq)));
	text_set(report, "product", string_or_null(rmq_server_product(s->mq)));
	text_set(report, "version", string_or_null(rmq_server_version(s->mq)));
	text_set(report, "supported",
	    support == VERSION_UNKNOWN ? json_null() : json_boolean(support == VERSION_SUPPORTED));
	text_set(report, "vhost", string_or_null(s->config.uris->vhost));
}

/* Appends the counts and settings of a retry or dead-letter queue, unless neither AMQP nor the API finds it. */
static void
add_related(json_t *related, struct order_session *s, const char *name, const json_t *row)
{
	struct row counts = row_from_api(name, row);
	struct rmq_event e;
	json_t *queue;

	if (!info_recount(s, row, &counts, &e) && e.code != 0 && !json_is_object(row))
		return;
	queue = row_json(&counts);
	text_set(queue, "type", string_or_null(text_member(row, "type")));
	text_set(queue, "held", row_count_json(counts.held));
	info_add_settings(queue, row);
	if (counts.metrics[ROW_READY] > 0 && !retry_name_is_dead(rmq_bytes(name), NULL))
		text_set(queue, "command", info_errors_command(queue));
	text_append(related, queue);
}

/* Adds the retry queues, found by prefix since their names contain delays.  False if the list may be incomplete. */
static bool
add_retry_queues(json_t *related, struct order_session *s, const char *queue)
{
	char prefix[NAME_BYTES + 2];
	json_t *matches, *match;
	bool complete;
	size_t i;

	snprintf(prefix, sizeof prefix, "%s.", queue);
	matches = lookup_containing("queues", prefix);
	complete = json_is_array(matches) && json_array_size(matches) < LOOKUP_MAX_ROWS;
	json_array_foreach(matches, i, match) {
		const char *name = text_member(match, "name");

		if (retry_name_delay(name, queue) >= 0)
			add_related(related, s, name, objects_queue(name));
	}
	json_decref(matches);
	return complete;
}

static void
add_missing(json_t *report, const char *text)
{
	text_append(json_object_get(report, "missing"), string_or_null(text));
}

/* Adds the retry and dead-letter queues.  Workers create the latter first, so without it the search is skipped. */
static void
add_related_queues(json_t *report, struct order_session *s, bool has_api)
{
	const char *queue = text_member(report, "queue");
	json_t *related = json_array();
	const json_t *row;
	char dead[NAME_BYTES + 1];

	text_set(report, "related_queues", related);
	if (!retry_name(queue, RETRY_NAME_DEAD, false, dead))
		return;
	row = has_api ? objects_queue(dead) : json_null();
	if (json_is_false(row))
		return;
	if (has_api && !add_retry_queues(related, s, queue))
		add_missing(report, "The list of retry queues may be incomplete.");
	add_related(related, s, dead, row);
	if (json_array_size(related) == 0)
		text_set(report, "related_queues", json_null());
}

static void
explain_missing(json_t *report, const json_t *row, bool current, const struct rmq_event *e)
{
	char text[1200];

	text_set(report, "missing", json_array());
	if (!json_is_object(row)) {
		snprintf(text, sizeof text, "Settings, rates, bindings, consumers' details and retry queues need the "
		    "management API: %s.", lookup_failure());
		add_missing(report, text);
	} else if (!statistics_from_sample(row).sampled) {
		add_missing(report, "The broker's statistics are disabled (management_agent.disable_metrics_collector),"
		    " so rates, ages, consumers' details and, on older brokers, policies are unknown.");
	} else if (row_number(row, "reductions") < 0) {
		add_missing(report, "The broker's statistics lag; try again in 10 seconds.");
	} else if (row_number(report, "consumers") >
	    (double)json_array_size(json_object_get(row, "consumer_details"))) {
		add_missing(report, "The broker counts more consumers than it lists: its statistics lag, or a "
		    "cancelled consumer still holds messages.");
	}
	if (json_is_object(row) && objects_release() == 0)
		add_missing(report, "The broker's version is unknown, and so is its default delivery limit.");
	if (!current)
		add_missing(report, e->count == RMQ_COUNT_UNKNOWN && e->code == 0 ? "AMQP reports no messages and no "
		    "consumers, as it also does for an unavailable queue; 'queue stat' verifies that." :
		    "The queue was not counted over AMQP, so its counts can lag.");
}

static void
explain_missing_rates(json_t *report, const json_t *row)
{
	json_t *overview = statistics_from_sample(row).sampled && row_number(report, "rate_out") < 0 ?
	    lookup_global("overview", NULL, "disable_stats=true&columns=rates_mode") : NULL;

	if (strcmp(text_member(overview, "rates_mode"), "none") == 0)
		add_missing(report, "The broker reports no rates (management.rates_mode = none).");
	json_decref(overview);
}

static void
explain_missing_details(json_t *report, const json_t *row)
{
	char text[100];

	snprintf(text, sizeof text, "Only the first %d channels were fetched, so the other consumers' details are "
	    "unknown.", OBJECTS_MAX);
	if (objects_skipped_channels())
		add_missing(report, text);
	if (!info_all_have_channels(json_object_get(row, "consumer_details")))
		add_missing(report, "The broker counts no deliveries or acks for a consumer without a channel, as with "
		    "AMQP 1.0.");
	if (json_is_object(row) && lookup_timed_out())
		add_missing(report, "The management API did not answer every request in time, so the rest is unknown.");
}

static int
report_on(struct order_session *s, const char *name, const json_t *row)
{
	bool live = false;
	struct row counts = info_sampled_counts(name, row, &live);
	struct rmq_event e;
	bool current = info_recount(s, row, &counts, &e);
	json_t *report, *alarms;

	if (s->late || rmq_failed(s->mq))
		return order_unanswered(s, "find", name, EX_UNAVAILABLE);
	if (e.code == REPLY_NOT_FOUND || (e.code != 0 && e.code != REPLY_LOCKED && !json_is_object(row)))
		return order_refused(s, "find", name, &e);
	report = row_json(&counts);
	text_set(report, "oldest_age_seconds", oldest_age(row, &counts));
	add_identity(report, s, row);
	objects_find_release(rmq_server_release(s->mq), json_is_object(row));
	explain_missing(report, row, current, &e);
	info_add_settings(report, row);
	/* Alarms are fetched early, before other requests can use up the time limit. */
	alarms = json_is_object(row) ? fetch_alarms() : json_null();
	add_related_queues(report, s, json_is_object(row));
	info_add_bindings(report, row);
	info_add_consumers(report, row, live);
	row_add_held(report, &counts);
	info_add_delayed_sends(report, s, json_is_object(row));
	text_set(report, "full", info_is_full(report, row));
	text_set(report, "alarms", alarms);
	explain_missing_rates(report, row);
	explain_missing_details(report, row);
	info_diagnose(report);
	if (json)
		text_print_json(json_incref(report), isatty(STDOUT_FILENO));
	else
		info_print(report);
	json_decref(report);
	s->succeeded = true;
	return EX_OK;
}

int
queue_info(char **operands)
{
	const char *name = operands[0];
	struct order_session s;
	struct rmq_event e;

	name_strip(operands[0]);
	if (*name == '\0')
		tool_usage("a queue needs a name");
	order_open(&s, "queue", LINK_ONE_SHOT);
	if (!order_await(&s, RMQ_READY, -1, &e))
		return order_close(&s, EX_OK);
	(void)api_open_optional(&s.config, s.deadline >= 0 ? s.deadline : rmq_now() + s.limit);
	s.deadline = -1;	/* AMQP must still be asked if a silent API uses up the time limit of -W */
	return order_close(&s, report_on(&s, name, objects_queue(name)));
}
