/* SPDX-License-Identifier: MIT */
/*
 * statistics - what only the management API knows about one queue
 *
 * A classic queue can be asked directly.  A quorum queue writes a sample of its counts every 5 s, which the plugin
 * collects every 5 s, and no reply says how old the sample is.  Call api_open() first; its failures end the program.
 */
#ifndef STATISTICS_H
#define STATISTICS_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

enum { STATISTICS_UNKNOWN = -1 };

struct statistics {
	bool	stream;		/* it has no counts */
	bool	down;		/* or in a minority; it has no counts */
	bool	live;		/* the counts are current, not a sample */
	int64_t	messages;	/* all that it holds, also delayed ones and dead letters on their way */
	int64_t	unacked;
	int64_t	head_timestamp;	/* of the first message, in seconds; always from a sample */
	int64_t	sample_id;	/* differs between any two samples */
};

/* Tells a fresh sample from a stale one.  All zero is the start. */
struct freshness {
	bool	started;
	int	changes;
	int64_t	sample_id;
};

struct statistics statistics_fetch(const char *queue);
bool	statistics_has_counts(const json_t *row);	/* the row needs type, state, consumers and messages */

/* Were these counts taken after the first call with this `freshness'?  Call it with each reply. */
bool	statistics_are_fresh(struct freshness *freshness, const struct statistics *statistics);

#endif
