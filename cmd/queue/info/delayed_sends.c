/* SPDX-License-Identifier: MIT */
/*
 * queue info: the messages of `send --delay' that are on their way to the queue
 *
 * They wait in timers, which all destinations share, and then pass through their destination's own queue.  Only a peek
 * could tell the messages in a timer apart, so those are ours for certain only if every destination leads here.
 */

#include <stdio.h>
#include <string.h>

#include "management/lookup.h"
#include "management/text.h"
#include "message/pause.h"
#include "queue/info/objects.h"
#include "queue/info/report.h"

struct bounds {
	double	min, max;	/* max can be ROW_UNKNOWN */
};

static bool
has_prefix(const json_t *row, const char *prefix)
{
	return strncmp(text_member(row, "name"), prefix, strlen(prefix)) == 0;
}

static bool
is_destination(const json_t *row)
{
	return has_prefix(row, PAUSE_TO_QUEUE) || has_prefix(row, PAUSE_TO_EXCHANGE);
}

/* An exchange can also reach the queue through other exchanges, unless the queue is bound to none. */
static enum matching
leads_here(const json_t *destination, const json_t *report)
{
	const json_t *bindings = json_object_get(report, "bindings");
	size_t own = json_is_object(json_object_get(report, "return_exchange")) ? 1 : 0;
	bool unbound = json_is_array(bindings) && json_array_size(bindings) == own;
	json_t *source = text_check(json_object());
	enum matching match;

	info_add_settings(source, destination);
	match = info_dead_letters_into(source, report);
	json_decref(source);
	if (match == MATCHING_NEVER && has_prefix(destination, PAUSE_TO_EXCHANGE) && !unbound)
		return MATCHING_MAYBE;
	return match;
}

static void
add(struct bounds *sum, double messages, bool is_ours)
{
	sum->min += is_ours && messages > 0 ? messages : 0;
	sum->max = sum->max < 0 || messages < 0 ? ROW_UNKNOWN : sum->max + messages;
}

static void
add_queue(struct bounds *sum, struct order_session *s, const char *name, bool is_ours)
{
	const json_t *row = objects_queue(name);
	bool live;
	struct row counts = info_sampled_counts(name, row, &live);
	struct rmq_event e;

	(void)info_recount(s, row, &counts, &e);
	add(sum, counts.metrics[ROW_READY], is_ours);
	add(sum, counts.metrics[ROW_UNACKED], is_ours);
	add(sum, counts.held, is_ours);
}

/* Counts in the order in which a message passes the timers, so that it cannot slip behind the count. */
static void
add_timers(struct bounds *sum, struct order_session *s, const json_t *rows, bool is_ours)
{
	const json_t *row;
	char name[32];
	size_t i;

	for (unsigned seconds = 1U << 31; seconds > 0; seconds /= 2) {
		snprintf(name, sizeof name, PAUSE_TIMER, seconds);
		json_array_foreach(rows, i, row)
			if (strcmp(text_member(row, "name"), name) == 0)
				add_queue(sum, s, name, is_ours);
	}
}

static struct bounds
count(const json_t *rows, const json_t *report, struct order_session *s)
{
	enum matching matches[LOOKUP_MAX_ROWS] = { MATCHING_NEVER };
	struct bounds sum = { 0 };
	bool any = false, all = true;
	const json_t *row;
	size_t i;

	if (!json_is_array(rows) || json_array_size(rows) >= LOOKUP_MAX_ROWS)
		return (struct bounds){ .max = ROW_UNKNOWN };
	json_array_foreach(rows, i, row) {
		if (!is_destination(row))
			continue;
		matches[i] = leads_here(row, report);
		any = any || matches[i] != MATCHING_NEVER;
		all = all && matches[i] == MATCHING_ALWAYS;
	}
	if (any)
		add_timers(&sum, s, rows, all);
	json_array_foreach(rows, i, row)
		if (matches[i] != MATCHING_NEVER)
			add_queue(&sum, s, text_member(row, "name"), matches[i] == MATCHING_ALWAYS);
	return sum;
}

/* Returns the names of the timers that keep due messages. */
static json_t *
find_jams(const json_t *rows)
{
	json_t *names = text_check(json_array());
	const json_t *row;
	size_t i;

	json_array_foreach(rows, i, row)
		if (has_prefix(row, PAUSE_DELAYS) && !is_destination(row) &&
		    info_keeps_holding(objects_queue(text_member(row, "name"))))
			text_append(names, json_string(text_member(row, "name")));
	return names;
}

void
info_add_delayed_sends(json_t *report, struct order_session *s, bool has_api)
{
	json_t *rows = has_api ? lookup_containing("queues", PAUSE_DELAYS) : json_null();
	struct bounds sum = count(rows, report, s);
	const char *name = text_member(report, "queue");
	bool is_affected = sum.max != 0 || strncmp(name, PAUSE_DELAYS, strlen(PAUSE_DELAYS)) == 0;

	text_set(report, "jammed_timers", json_is_array(rows) ? find_jams(is_affected ? rows : NULL) : json_null());
	text_set(report, "delayed_sends", row_count_json(sum.min == sum.max ? sum.max : ROW_UNKNOWN));
	text_set(report, "delayed_sends_min", row_count_json(sum.min));
	text_set(report, "delayed_sends_max", row_count_json(sum.max));
	json_decref(rows);
}
