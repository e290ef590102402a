/* SPDX-License-Identifier: MIT */
/* queue list: the queues of a virtual host, from the management API */

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "loop/loop.h"
#include "management/api.h"
#include "management/pages.h"
#include "management/text.h"
#include "order/order.h"
#include "queue/grid.h"
#include "queue/live.h"
#include "queue/queue.h"
#include "queue/statistics.h"
#include "tool/tool.h"

enum { CONNECT_MS = 2000 };	/* for AMQP, which need not be reachable from here */
enum { MAX_LEADERLESS = 2 };	/* each can take 5 s */
enum { SORT_NAME, SORT_TYPE, SORT_FIRST_METRIC };

static const char *const sort_keys[] = { "name", "type", "ready", "unacked", "consumers", "in", "out", NULL };

static const char totals_query[] = "enable_queue_totals=true&"
    "columns=vhost,name,messages,messages_ready,messages_unacknowledged";
static const char query[] = "columns=vhost,name,type,state,messages,messages_ready,messages_unacknowledged,"
    "consumers,message_stats.publish_details.rate,message_stats.ack_details.rate,"
    "message_stats.deliver_no_ack_details.rate,message_stats.get_no_ack_details.rate";

static struct order_session prepared;
static int	sort_key;
static bool	json;
static int64_t	interval_ms;

const struct opt queue_list_options[] = {
	{ .help = "For list" },
	{ 0, "sort", "COLUMN", opt_choice, &sort_key, "sort by this column, highest number first",
	    .choices = sort_keys, .common = true },
	{ 'J', "json", NULL, opt_flag, &json, "print one JSON object per line", .common = true },
	LIVE_OPTION(&interval_ms, 5),
	{ 0 }
};

static double
number(const json_t *object, const char *name)
{
	const json_t *member = json_object_get(object, name);
	double value = json_number_value(member);

	return json_is_number(member) && value >= 0 && value < (double)INT64_MAX ? value : ROW_UNKNOWN;
}

static double
rate(const json_t *queue, const char *name)
{
	return number(json_object_get(json_object_get(queue, "message_stats"), name), "rate");
}

/* Not the rate of deliveries, which is high for a consumer that requeues everything. */
static double
rate_out(const json_t *queue)
{
	static const char *const parts[] = { "ack_details", "deliver_no_ack_details", "get_no_ack_details" };
	double sum = ROW_UNKNOWN, part;

	for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
		if ((part = rate(queue, parts[i])) >= 0)
			sum = sum < 0 ? part : sum + part;
	return sum;
}

static struct row
to_row(const char *name, const json_t *queue)
{
	const char *type = text_member(queue, "type");

	if (!statistics_has_counts(queue) && json_object_get(queue, "verified") == NULL)
		queue = NULL;
	return (struct row){ name, *type != '\0' ? type : "unknown", {
		[ROW_READY] = number(queue, "messages_ready"),
		[ROW_UNACKED] = number(queue, "messages_unacknowledged"),
		[ROW_CONSUMERS] = number(queue, "consumers"),
		[ROW_RATE_IN] = rate(queue, "publish_details"),
		[ROW_RATE_OUT] = rate_out(queue),
	} };
}

static int
compare(const void *first, const void *second)
{
	const struct row *a = first, *b = second;
	int metric = sort_key - SORT_FIRST_METRIC, order = 0;

	if (sort_key == SORT_TYPE)
		order = strcmp(a->type, b->type);
	else if (metric >= 0)
		order = (a->metrics[metric] < b->metrics[metric]) - (a->metrics[metric] > b->metrics[metric]);
	return order != 0 ? order : strcmp(a->name, b->name);
}

static json_t *
metric_json(const struct row *row, enum row_metric m)
{
	double value = row->metrics[m];

	return value < 0 ? json_null() : m >= ROW_RATE_IN ? json_real(value) : json_integer((json_int_t)value);
}

static json_t *
row_json(const struct row *row)
{
	return json_pack("{s:s,s:s,s:o,s:o,s:o,s:o,s:o}", "queue", row->name, "type", row->type,
	    "ready", metric_json(row, ROW_READY), "unacked", metric_json(row, ROW_UNACKED),
	    "consumers", metric_json(row, ROW_CONSUMERS),
	    "rate_in", metric_json(row, ROW_RATE_IN), "rate_out", metric_json(row, ROW_RATE_OUT));
}

static void
print_columns(const struct row *row)
{
	text_print(row->name, false);
	putchar('\t');
	text_print(row->type, false);
	for (enum row_metric m = ROW_READY; m < ROW_METRICS; m++)
		if (row->metrics[m] < 0)
			printf("\t%s", "unknown");
		else
			printf("\t%.*f", m >= ROW_RATE_IN ? 1 : 0, row->metrics[m]);
	putchar('\n');
}

static void
print_rows(const struct row *rows, size_t count)
{
	bool terminal = isatty(STDOUT_FILENO);

	if (json)
		for (size_t i = 0; i < count; i++)
			text_print_json(row_json(&rows[i]), terminal);
	else if (!terminal)
		for (size_t i = 0; i < count; i++)
			print_columns(&rows[i]);
	else if (interval_ms > 0)
		live_show(rows, count, false);
	else
		grid_print(stdout, &(struct grid){ .rows = rows, .count = count });
}

static bool
lacks_statistics(json_t *queues)
{
	const char *name;
	json_t *queue;

	json_object_foreach(queues, name, queue)
		if (number(queue, "messages_ready") >= 0)
			return false;
	return json_object_size(queues) > 0;
}

static bool
is_doubtful_zero(const json_t *queue)
{
	return strcmp(text_member(queue, "type"), "quorum") == 0 && number(queue, "messages") == 0 &&
	    !statistics_has_counts(queue) && !statistics_is_down(queue);
}

/* A quorum queue's totals are zero also if it has no leader.  Only AMQP can tell the difference. */
static void
verify_zeros(json_t *queues)
{
	struct order_session s = prepared;
	int leaderless = 0;
	struct rmq_event e;
	const char *name;
	json_t *queue;

	s.config.first_limit = CONNECT_MS;
	s.succeeded = true;
	if (interval_ms > 0) {
		s.deadline = -1;
		s.limit = LINK_ONE_SHOT;
	}
	json_object_foreach(queues, name, queue) {
		if (!is_doubtful_zero(queue))
			continue;
		if (s.mq == NULL)
			order_connect(&s);
		rmq_count_queue(s.mq, name);
		if (!order_answer(&s, &e) || (e.count == RMQ_COUNT_UNKNOWN && ++leaderless > MAX_LEADERLESS))
			break;
		if (e.code == 0 && e.count == RMQ_COUNT_EXACT &&
		    (json_object_set_new(queue, "messages_ready", json_integer(e.messages)) == -1 ||
		    json_object_set_new(queue, "verified", json_true()) == -1))
			text_check(NULL);
	}
	if (s.mq != NULL)
		order_close(&s, EX_OK);
}

/*
 * A broker whose statistics are disabled still counts messages on request.  That reply can lack queues, all of them
 * just after the broker's start, so it only adds to the plain list.
 */
static json_t *
fetch_queues(const char *glob)
{
	json_t *queues = pages_fetch("queues", query, glob), *totals, *counts, *queue;
	const char *name;

	if (!lacks_statistics(queues))
		return queues;
	totals = pages_fetch("queues", totals_query, glob);
	json_object_foreach(totals, name, counts)
		if ((queue = json_object_get(queues, name)) != NULL && json_object_update(queue, counts) == -1)
			text_check(NULL);
	json_decref(totals);
	verify_zeros(queues);
	return queues;
}

static void
list_once(const char *glob)
{
	json_t *queues = fetch_queues(glob), *queue;
	struct row *rows = text_check(calloc(json_object_size(queues) + 1, sizeof *rows));
	const char *name;
	size_t count = 0;

	json_object_foreach(queues, name, queue)
		rows[count++] = to_row(name, queue);
	qsort(rows, count, sizeof *rows, compare);
	print_rows(rows, count);
	free(rows);
	json_decref(queues);
}

/* False if the deadline comes first. */
static bool
await_refresh(int64_t deadline)
{
	int64_t until = loop_earlier(rmq_now() + interval_ms, deadline), left;

	live_flush();
	while ((left = until - rmq_now()) > 0)
		poll(NULL, 0, (int)left);
	return until != deadline;
}

int
queue_list(char **operands)
{
	order_prepare(&prepared, "queue", LINK_ONE_SHOT);
	api_open_with(&prepared.config, prepared.deadline);
	do
		list_once(operands[0]);
	while (interval_ms > 0 && await_refresh(prepared.deadline));
	return EX_OK;
}
