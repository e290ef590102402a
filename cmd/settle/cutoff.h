/* SPDX-License-Identifier: MIT */
/*
 * cutoff - tells the messages that a queue had at the start of a scan from later arrivals; no I/O
 *
 * Each count of the queue bounds the old messages that are still to come.  A message overtakes only those of a lower
 * priority.  So a first delivery is a later arrival once that many of its own or a lower priority have preceded it, and
 * every other delivery is taken to be old.  The scan is complete when that holds for priority 0, or at a count of zero.
 * If neither happens, it gives up after twice a count plus 1,000 first deliveries.
 *
 * A requeued message overtakes too, and AMQP does not reveal who requeued it or when.  Where old and new messages
 * cannot be told apart, a peek may show too much, and a move may take too little.  So in a peek no redelivery uses up
 * the bound.  In a move it does if the queue has no other consumer and it comes before the first deliveries, as after
 * a dry run.  Nor does AMQP reveal whether a classic queue has priorities; it is taken to have them.
 */
#ifndef SETTLE_CUTOFF_H
#define SETTLE_CUTOFF_H

#include <stdbool.h>
#include <stdint.h>

enum { CUTOFF_PRIORITIES = UINT8_MAX + 1 };

struct cutoff_delivery {
	int		 min_priority, max_priority;	/* in the queue; they differ if it is not known */
	bool		 redelivered;
	bool		 own_copy;	/* their number is bounded, so they are no reason to give up */
};

struct cutoff_count {
	int64_t		 ready;
	int64_t		 owed;		/* by a lost connection */
	bool		 shared;	/* the queue has other consumers */
	bool		 classic;
};

/* Callers may read the first three members. */
struct cutoff {
	int64_t		 length;	/* of the queue at the first count; -1: unknown */
	bool		 complete;	/* no old message is left */
	bool		 saw_arrival;
	bool		 peeks;
	bool		 shared;	/* others take or requeue messages */
	int64_t		 deliveries;
	int64_t		 remaining;	/* old messages at most, if none was overtaken */
	int64_t		 overtakers[CUTOFF_PRIORITIES];	/* to be added to that, for each priority */
	int64_t		 budget;	/* first deliveries until it gives up; negative: some were not examined */
	int		 lowest_first;	/* priority of a first delivery */
};

void	cutoff_init(struct cutoff *c, bool peeks);
bool	cutoff_delivered(struct cutoff *c, struct cutoff_delivery d);	/* false: it is not to be examined */
void	cutoff_counted(struct cutoff *c, struct cutoff_count count);	/* after all deliveries that it left out */
void	cutoff_give_up(struct cutoff *c);
bool	cutoff_reached(const struct cutoff *c);		/* it is complete, or has given up */
bool	cutoff_needs_count(const struct cutoff *c);	/* after a delivery: one could bring the end nearer */
uint64_t cutoff_page_limit(const struct cutoff *c);	/* how many messages to ask for at most */

#endif
