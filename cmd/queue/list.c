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
#include "tool/glob.h"
#include "tool/tool.h"

enum { CONNECT_MS = 2000 };	/* the time limit for connecting over AMQP, which may be unreachable */
enum { CONSUMERS_MS = 2000 };	/* the time limit for listing consumers, which only refines the rates */
enum { MAX_LEADERLESS = 2 };	/* how many queues without a leader are counted; each can take 5 s */
enum { SHORT_LIST = 50 };	/* a terminal's table of up to this many queues gets current counts over AMQP */
enum { SORT_NAME, SORT_TYPE, SORT_FIRST_METRIC };

static const char *const sort_keys[] = { "name", "type", "ready", "unacked", "consumers", "in", "out", NULL };

static const char totals_query[] = "enable_queue_totals=true&"
    "columns=vhost,name,messages,messages_ready,messages_unacknowledged";
static const char query[] = "columns=vhost,name,type,state,messages,messages_ready,messages_unacknowledged,"
    "messages_delayed,messages_dlx,exclusive,arguments,effective_policy_definition,"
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
			text_print_json(row_add_held(row_json(&rows[i]), &rows[i]), terminal);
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
		if (row_number(queue, "messages_ready") >= 0)
			return false;
	return json_object_size(queues) > 0;
}

/* AMQP does not count a stream's consumers, and its messages only with a delay. */
static bool
is_recountable(const json_t *queue)
{
	return row_is_countable(queue) && strcmp(text_member(queue, "type"), "stream") != 0;
}

/* A quorum queue's totals are zero also if it has no leader.  Only AMQP can tell the difference. */
static bool
is_doubtful_zero(const json_t *queue)
{
	return strcmp(text_member(queue, "type"), "quorum") == 0 && row_number(queue, "messages") == 0 &&
	    !statistics_has_counts(queue) && !statistics_is_down(queue);
}

static bool
connect_for_counts(struct order_session *s)
{
	struct rmq_event e;

	s->config.first_limit = CONNECT_MS;
	s->succeeded = true;
	if (interval_ms > 0) {
		s->deadline = -1;
		s->limit = LINK_ONE_SHOT;
	}
	order_connect_quietly(s);
	return order_await(s, RMQ_READY, -1, &e) && !api_is_other_cluster(rmq_cluster_name(s->mq));
}

/*
 * Replaces the ready counts of the selected queues with those of AMQP, and returns how many are now current.  A zero on
 * which both sides agree is not verified further, since that takes a basic.get.
 */
static size_t
verify_counts(json_t *queues, bool (*is_selected)(const json_t *queue))
{
	struct order_session s = prepared;
	size_t verified = 0, leaderless = 0;
	struct rmq_event e;
	const char *name;
	json_t *queue;

	json_object_foreach(queues, name, queue) {
		bool was_empty = row_from_api(name, queue).metrics[ROW_READY] == 0;

		if (!is_selected(queue))
			continue;
		if (s.mq == NULL && !connect_for_counts(&s))
			break;
		(was_empty ? rmq_look_at_queue : rmq_count_queue)(s.mq, name);
		if (!order_answer(&s, &e) ||
		    (e.count == RMQ_COUNT_UNKNOWN && !was_empty && ++leaderless > MAX_LEADERLESS))
			break;
		if (e.code != 0 || (e.count != RMQ_COUNT_EXACT && !was_empty))
			continue;
		text_set(queue, "verified_ready", json_integer(e.messages));
		if (is_selected == is_recountable)
			text_set(queue, "consumers", json_integer(e.consumers));
		verified++;
	}
	if (s.mq != NULL)
		order_close(&s, EX_OK);
	return verified;
}

/*
 * Lists the queues.  If statistics are disabled, it adds the totals that the broker counts on request.  That reply can
 * lack queues, all of them just after the broker's start, so it cannot replace the plain list.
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
	verify_counts(queues, is_doubtful_zero);
	return queues;
}

/*
 * Makes an outgoing rate of 0 unknown if the queue has an AMQP 1.0 consumer, whose acks the broker does not count.
 * Listing the consumers is costly for the broker, so it is done only if a queue looks stuck.
 */
static void
verify_rates(struct row *rows, size_t count)
{
	const struct api_request request = {
		.method = "GET", .resource = "consumers", .query = "columns=queue,channel_details",
		.no_retry = true, .end = rmq_now() + CONSUMERS_MS
	};
	json_t *uncounted, *consumers, *consumer;
	struct rmq_error error;
	bool looks_stuck = false;
	size_t i;

	for (i = 0; i < count; i++) {
		const double *m = rows[i].metrics;

		looks_stuck |= m[ROW_RATE_OUT] == 0 && m[ROW_CONSUMERS] > 0 && (m[ROW_READY] > 0 || m[ROW_RATE_IN] > 0);
	}
	if (!looks_stuck)
		return;
	uncounted = text_check(json_object());
	consumers = api_send(&request, &error);
	json_array_foreach(consumers, i, consumer)
		if (*text_member(json_object_get(consumer, "channel_details"), "name") == '\0')
			text_set(uncounted, text_member(json_object_get(consumer, "queue"), "name"), json_true());
	for (i = 0; i < count; i++)
		if (json_object_get(uncounted, rows[i].name) != NULL && rows[i].metrics[ROW_RATE_OUT] == 0)
			rows[i].metrics[ROW_RATE_OUT] = ROW_UNKNOWN;
	json_decref(uncounted);
	json_decref(consumers);
}

/*
 * Prints the list.  Ready counts are refreshed over AMQP only in a table for a terminal, because a script that adds a
 * current ready count to an older unacked count would miss messages.
 */
static void
list_once(const char *glob)
{
	json_t *queues = fetch_queues(glob), *queue;
	struct row *rows = text_check(calloc(json_object_size(queues) + 1, sizeof *rows));
	const char *name;
	bool is_table = !json && interval_ms == 0 && isatty(STDOUT_FILENO);
	size_t count = 0, verified = 0;

	if (is_table && json_object_size(queues) <= SHORT_LIST)
		verified = verify_counts(queues, is_recountable);
	json_object_foreach(queues, name, queue)
		rows[count++] = row_from_api(name, queue);
	verify_rates(rows, count);
	qsort(rows, count, sizeof *rows, compare);
	print_rows(rows, count);
	if (is_table && count > 0 && tool_has_terminal())
		tool_warn("%s", verified == count ? "unacked and the rates can lag by 10 s or more" :
		    "counts can lag by 10 s or more; 'queue stat' has current ones");
	free(rows);
	json_decref(queues);
}

/* Sleeps until the next refresh of --watch.  Returns false if the deadline comes first. */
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
	glob_check_operand(operands[0]);
	order_prepare(&prepared, "queue", LINK_ONE_SHOT);
	api_open_with(&prepared.config, prepared.deadline);
	do
		list_once(operands[0]);
	while (interval_ms > 0 && await_refresh(prepared.deadline));
	return EX_OK;
}
