/* SPDX-License-Identifier: MIT */
/*
 * statistics - what only the management API knows about one queue
 *
 * A queue writes a sample of its counts every 5 s (collect_statistics_interval), the plugin collects it within another
 * 5 s, and no reply says how old it is.  A classic queue can also be asked directly: from RabbitMQ 4.0 on by itself,
 * before that only together with all queues of its virtual host.  Call api_open() first; its failures end the program.
 */
#ifndef STATISTICS_H
#define STATISTICS_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

enum { STATISTICS_UNKNOWN = -1 };

/* What the last sample says about the first message. */
enum statistics_head {
	HEAD_NO_SAMPLE,
	HEAD_EMPTY,		/* there was none */
	HEAD_TIMESTAMP,
	HEAD_NO_TIMESTAMP,
	HEAD_ON_DISK,		/* the broker has not loaded its properties */
	HEAD_MAYBE_ON_DISK,	/* either of these two */
	HEAD_NOT_CLASSIC
};

struct statistics {
	bool	missing;
	bool	classic;
	bool	stream;		/* it has no counts */
	bool	down;		/* or in a minority; it has no counts */
	bool	sampled;	/* the broker's statistics are known to be enabled */
	bool	live;		/* messages, ready and unacked are current, not from a sample */
	int64_t	messages;	/* all that it holds, also delayed ones and dead letters on their way */
	int64_t	ready, unacked;
	int64_t	sample_id;	/* differs between any two samples; the rest is from a sample too */
	int64_t	consumers, held, delayed, dead_letters, published;
	enum statistics_head head;
	int64_t	head_timestamp;	/* in seconds */
};

/* Tells a fresh sample from a stale one.  All zero is the start. */
struct freshness {
	bool	started;
	int	changes;
	int64_t	sample_id;
};

/* Involves no other queue, unless it is one_of_many: these share one request for their live counts. */
struct statistics statistics_fetch(const char *queue, bool one_of_many);
struct statistics statistics_from_sample(const json_t *row);
bool	statistics_is_down(const json_t *row);
bool	statistics_has_counts(const json_t *row);	/* the row needs type, state, consumers and messages */
int64_t	statistics_held(const json_t *row);	/* delayed messages, and dead letters that wait for their target */

/*
 * Tries to make a classic queue's counts live by having the broker ask every queue; `reuse' accepts the reply to an
 * earlier call.  One stuck queue blocks that, so where samples can serve instead, it is abandoned early and for good.
 */
void	statistics_ask_all(struct statistics *statistics, const char *queue, bool reuse);

/* Were these counts taken after the first call with this `freshness'?  Call it with each reply. */
bool	statistics_are_fresh(struct freshness *freshness, const struct statistics *statistics);

/* The age in seconds that a sample may have, if the broker is seen to sample less often than by default; else 0. */
int64_t	statistics_long_lag(void);

#endif
