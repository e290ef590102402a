/* SPDX-License-Identifier: MIT */
/* See statistics.h. */

#include <string.h>

#include "management/pages.h"
#include "management/text.h"
#include "queue/statistics.h"

#define COLUMNS "columns=vhost,name,type,state,consumers,messages,messages_unacknowledged"

/* "reductions" is the work that the queue's process has done, and is written together with the counts. */
static const char sample_query[] = COLUMNS ",head_message_timestamp,reductions";
/* Only for classic queues: for others, this gives the last sample, or zeros if there is none. */
static const char live_query[] = COLUMNS "&disable_stats=true&enable_queue_totals=true";

static int64_t
integer(const json_t *row, const char *name)
{
	const json_t *member = json_object_get(row, name);

	return json_is_integer(member) && json_integer_value(member) >= 0 ? json_integer_value(member) :
	    STATISTICS_UNKNOWN;
}

static bool
is_down(const json_t *row)
{
	static const char *const states[] = { "down", "crashed", "stopped", "minority" };

	for (size_t i = 0; i < sizeof states / sizeof *states; i++)
		if (strcmp(text_member(row, "state"), states[i]) == 0)
			return true;
	return false;
}

/* After a change of leader the plugin can lose a queue's sample, and then reports zeros, but no consumer count. */
bool
statistics_has_counts(const json_t *row)
{
	return !is_down(row) && (strcmp(text_member(row, "type"), "quorum") != 0 || integer(row, "consumers") >= 0 ||
	    integer(row, "messages") > 0);
}

struct statistics
statistics_fetch(const char *queue)
{
	json_t *row = pages_find("queues", sample_query, queue);
	struct statistics s = {
		.stream = strcmp(text_member(row, "type"), "stream") == 0,
		.down = is_down(row),
		.live = strcmp(text_member(row, "type"), "classic") == 0,
		.head_timestamp = integer(row, "head_message_timestamp"),
		.sample_id = integer(row, "reductions"),
	};
	const json_t *counts;

	if (s.live) {
		json_decref(row);
		row = pages_find("queues", live_query, queue);
		s.down = is_down(row);
	}
	counts = !s.stream && statistics_has_counts(row) ? row : NULL;
	s.messages = integer(counts, "messages");
	s.unacked = integer(counts, "messages_unacknowledged");
	json_decref(row);
	return s;
}

/*
 * The first new sample was collected after the start, but may have been written before it.  The second was written
 * after the first was collected.  It counts from the next reply on, as the counts and the ID are not read atomically.
 * After a sample with messages, a zero must come with a new ID.
 */
bool
statistics_are_fresh(struct freshness *freshness, const struct statistics *statistics)
{
	bool fresh = statistics->live || freshness->changes >= 2;

	if (statistics->messages == STATISTICS_UNKNOWN) {
		*freshness = (struct freshness){ .started = true, .sample_id = statistics->sample_id };
		return false;
	}
	if (freshness->started && statistics->sample_id != freshness->sample_id && statistics->sample_id >= 0)
		freshness->changes++;
	if (statistics->messages > 0 && freshness->changes > 1)
		freshness->changes = 1;
	freshness->started = true;
	freshness->sample_id = statistics->sample_id;
	return fresh;
}
