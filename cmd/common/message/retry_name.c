/* SPDX-License-Identifier: MIT */
/* See retry_name.h. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "message/retry_name.h"

#define DEAD ".dead"

static const struct unit {
	int64_t		 ms;
	const char	*name;
} units[] = { { 86400000, "d" }, { 3600000, "h" }, { 60000, "m" }, { 1000, "s" }, { 1, "ms" }, { 0 } };

/* The delay is written in the largest unit that leaves no remainder, so that 300s and 5m name the same queue. */
bool
retry_name(const char *queue, int64_t delay_ms, bool classic, char name[NAME_BYTES + 1])
{
	const struct unit *u = units;

	if (delay_ms == RETRY_NAME_DEAD)
		return snprintf(name, NAME_BYTES + 1, "%s" DEAD, queue) <= NAME_BYTES;
	while (delay_ms % u->ms != 0)
		u++;
	return snprintf(name, NAME_BYTES + 1, "%s.%s.%" PRId64 "%s", queue, classic ? "delay" : "retry",
	    delay_ms / u->ms, u->name) <= NAME_BYTES;
}

bool
retry_name_is_dead(struct rmq_bytes name, const struct rmq_bytes *queue)
{
	struct rmq_bytes stem = { name.len - strlen(DEAD), name.data };

	return name.len >= strlen(DEAD) && memcmp((const char *)name.data + stem.len, DEAD, strlen(DEAD)) == 0 &&
	    (queue == NULL || rmq_bytes_equal(stem, *queue));
}

int64_t
retry_name_delay(const char *name, const char *queue)
{
	const char *last = strrchr(name, '.');
	char *unit, expected[NAME_BYTES + 1];
	int64_t count;

	if (last == NULL || (count = strtoll(last + 1, &unit, 10)) < 0)
		return -1;
	for (const struct unit *u = units; u->name != NULL; u++)
		for (int classic = 0; classic <= 1 && strcmp(unit, u->name) == 0; classic++)
			if (count <= INT64_MAX / u->ms && retry_name(queue, count * u->ms, classic, expected) &&
			    strcmp(name, expected) == 0)
				return count * u->ms;
	return -1;
}
