/* SPDX-License-Identifier: MIT */
/*
 * pace - decides a receiver's prefetch for one queue, where --prefetch does not fix it; no I/O
 *
 * The usual prefetch is small.  It grows each time that all of it was taken within a few round trips by a reader that
 * keeps up, and returns when the reader falls behind.  The steps are large, because each replaces the subscription.
 * With a single active consumer or a stream, the library keeps the usual one.
 *
 * A prefetch never rises above what the link delivers in about two seconds, and falls to that bound after a loss.
 * It is not lowered for the link on an open connection, because the acks would then wait until all that is in flight
 * has arrived.
 *
 * If even the usual prefetch outlasts the broker's consumer timeout, it shrinks, or the queue would never drain.
 */
#ifndef CONSUME_PACE_H
#define CONSUME_PACE_H

#include <stddef.h>
#include <stdint.h>

/* Read-only outside pace.c. */
struct pace {
	uint64_t	 n, usual;	/* the prefetch in effect, and the one to which it returns */
	bool		 fixed;
	uint64_t	 mean_size;	/* of the messages in the last measurement that had any */
	int64_t		 since;		/* when the current measurement began */
	uint64_t	 came, bytes;	/* deliveries in this measurement, and their bytes */
	uint64_t	 written;	/* bytes that the output had written when the measurement began */
};

struct pace_facts {
	int64_t		 now, round_trip_ms;
	uint64_t	 in_effect;	/* the prefetch of the current subscription */
	uint64_t	 others;	/* the sum of the other queues' prefetches */
	uint64_t	 remaining;	/* messages that --count leaves; UINT64_MAX without it */
	uint64_t	 capacity;	/* this queue's share of the bytes that may be in flight */
	uint64_t	 written, unread;	/* bytes of the output: all so far, and those still to be read */
	bool		 blocked, reader_is_slow;
};

struct pace pace_new(uint64_t limit, bool fixed, uint64_t jobs);	/* jobs: commands that run at once */
void	 pace_delivered(struct pace *p, size_t size);
/* These two return the prefetch to ask for; 0: no change. */
uint16_t pace_decide(struct pace *p, const struct pace_facts *f);
uint16_t pace_lost(struct pace *p, const struct pace_facts *f, bool timed_out);
int64_t	 pace_deadline(const struct pace *p, const struct pace_facts *f);	/* of pace_decide(); -1: none */

#endif
