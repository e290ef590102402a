/* SPDX-License-Identifier: MIT */
/* queue stat: the counts that AMQP reports for named queues */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "management/text.h"
#include "order/order.h"
#include "queue/live.h"
#include "queue/pattern.h"
#include "queue/queue.h"
#include "tool/escape.h"
#include "tool/tool.h"

typedef void print_queue(const char *name, const struct rmq_event *e);

enum number { NUMBER_NONE = -1, NUMBER_READY, NUMBER_CONSUMERS };

static bool	json;
static int	number = NUMBER_NONE;	/* what --print asks for */
static int64_t	interval_ms;
static int	name_width = sizeof "queue" - 1;	/* the length of the longest queue name */

static struct selection	 selection;
static struct row	*rows;	/* the queues for --print, or for the next refresh of --watch */
static size_t		 nrows;

static const char *const number_words[] = { [NUMBER_READY] = "ready", [NUMBER_CONSUMERS] = "consumers", NULL };

const struct opt queue_stat_options[] = {
	{ .help = "For stat" },
	{ 0, "print", "COUNT", opt_choice, &number, "print only this number", .choices = number_words,
	    .common = true },
	{ 'J', "json", NULL, opt_flag, &json, "print one JSON object per line", .common = true },
	LIVE_OPTION(&interval_ms, 2),
	{ 0 }
};

static void
print_json(const char *name, const struct rmq_event *e)
{
	struct rmq_table *t = rmq_table_new();
	struct rmq_buffer line = { 0 };
	struct rmq_error error;

	if (t == NULL || !rmq_table_set(t, "queue", RMQ_STRING, name, &error) ||
	    !rmq_table_set_integer(t, "messages", RMQ_INT64, e->messages, &error) ||
	    !rmq_table_set_integer(t, "consumers", RMQ_INT64, e->consumers, &error) ||
	    !rmq_table_set_integer(t, "ready", RMQ_INT64, e->messages, &error) ||
	    !rmq_table_json(t, &line))
		tool_fail(EX_OSERR, "cannot print the counts of queue '%s': out of memory", name);
	printf("%.*s\n", (int)line.len, line.data);
	rmq_buffer_free(&line);
	rmq_table_free(t);
}

static void
print_text(const char *name, const struct rmq_event *e)
{
	printf("%s %" PRIu32 " %" PRIu32 "\n", name, e->messages, e->consumers);
}

/* Prints a table row for a terminal, with the name escaped, since control characters could do harm there. */
static void
print_row(const char *name, const struct rmq_event *e)
{
	static bool headed;
	char *safe = escape(name, strlen(name));

	if (!headed)
		printf("%-*s  ready  consumers\n", name_width, "queue");
	headed = true;
	printf("%-*s  %5" PRIu32 "  %9" PRIu32 "\n", name_width, safe != NULL ? safe : "", e->messages, e->consumers);
	free(safe);
}

static void
collect_row(const char *name, const struct rmq_event *e)
{
	rows = text_check(reallocarray(rows, nrows + 1, sizeof *rows));
	rows[nrows++] = (struct row){ name, .metrics = { [ROW_READY] = e->messages, [ROW_CONSUMERS] = e->consumers } };
}

static void
collect_consumers(const char *name, const struct rmq_event *e)
{
	if (e->count == RMQ_COUNT_STREAM)
		tool_warn("warning: queue '%s' may have consumers: " QUEUE_STREAM_UNCOUNTED, name);
	collect_row(name, e);
}

/* Counts each queue once.  Returns the exit status of the first failure, unless the broker stops answering. */
static int
stat_once(struct order_session *s, char **operands, print_queue *print)
{
	rmq_order *count = number == NUMBER_CONSUMERS ? rmq_count_consumers : rmq_count_queue;
	int status = EX_OK;

	if (!pattern_select(s, operands, &selection))
		return order_unanswered(s, "find", *operands, EX_UNAVAILABLE);
	for (size_t i = 0; i < selection.count; i++)
		if ((int)strlen(selection.queues[i].name) > name_width)
			name_width = (int)strlen(selection.queues[i].name);
	for (size_t i = 0; i < selection.count && !s->late && !rmq_failed(s->mq); i++) {
		char *names[] = { (char *)selection.queues[i].name, NULL };
		int result;

		s->skips_missing = selection.queues[i].matched;
		rmq_assume_queue_type(s->mq, selection.queues[i].type);
		result = order_stat(s, names, count, print);
		if (result != EX_OK && (status == EX_OK || s->late))
			status = result;
	}
	return status;
}

/* Runs --watch.  The time limit of -W ends it between two refreshes, and never interrupts a request. */
static int
watch(struct order_session *s, char **names, print_queue *print)
{
	int64_t deadline = s->deadline;
	bool live = print == print_row;
	int status;

	s->deadline = -1;
	s->limit = LINK_ONE_SHOT;
	s->reports_loss = true;
	do {
		nrows = 0;
		status = stat_once(s, names, live ? collect_row : print);
		if (status != EX_OK || rmq_failed(s->mq))
			break;
		if (live)
			live_show(rows, nrows, true);
		live_flush();
	} while (order_pause(s, interval_ms, deadline));
	return status;
}

/* A bare number is identified only by its position, so none is printed unless all queues could be counted. */
static int
print_numbers(struct order_session *s, char **operands)
{
	enum row_metric metric = number == NUMBER_READY ? ROW_READY : ROW_CONSUMERS;
	print_queue *collect = number == NUMBER_READY ? collect_row : collect_consumers;
	int status = order_close(s, stat_once(s, operands, collect));

	for (size_t i = 0; i < nrows && status == EX_OK; i++)
		printf("%.0f\n", rows[i].metrics[metric]);
	return status;
}

int
queue_stat(char **operands)
{
	struct order_session s;
	print_queue *print = json ? print_json : isatty(STDOUT_FILENO) ? print_row : print_text;

	if (number != NUMBER_NONE && (json || interval_ms > 0))
		tool_usage("--print cannot be combined with --json or --watch");
	order_open(&s, "queue", LINK_ONE_SHOT);
	if (number != NUMBER_NONE)
		return print_numbers(&s, operands);
	if (interval_ms > 0)
		return order_close(&s, watch(&s, operands, print));
	return order_close(&s, stat_once(&s, operands, print));
}
