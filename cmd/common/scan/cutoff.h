/* SPDX-License-Identifier: MIT */
/*
 * cutoff - tells the messages that a queue had at the start of a scan from later arrivals; no I/O
 *
 * An "old" message is one that the queue had at the start, and a "first delivery" is one without the redelivered flag.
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
#ifndef SCAN_CUTOFF_H
#define SCAN_CUTOFF_H

#include <stdint.h>

enum { CUTOFF_PRIORITIES = UINT8_MAX + 1 };

struct cutoff_delivery {
	int		 min_priority, max_priority;	/* the range in which the message's effective priority lies */
	bool		 redelivered;
	bool		 own_copy;	/* this program published it, so it does not count towards giving up */
};

struct cutoff_count {
	int64_t		 ready;
	int64_t		 owed;		/* messages that a lost connection held, and that were not redelivered yet */
	bool		 shared;	/* the queue has other consumers */
	bool		 classic;
};

/* Callers may read the first three members. */
struct cutoff {
	int64_t		 length;	/* messages in the queue when the scan began; -1: not counted yet */
	bool		 complete;	/* every message from before the scan has been delivered */
	bool		 saw_arrival;
	bool		 peeks;
	bool		 shared;	/* other consumers take or requeue the queue's messages */
	int64_t		 deliveries;
	/* The most messages from before the scan that are left, if none was overtaken. */
	int64_t		 remaining;
	/* For each priority, the deliveries of a higher one, which are added back to `remaining'. */
	int64_t		 overtakers[CUTOFF_PRIORITIES];
	/* New deliveries that are left before the scan gives up; negative once a delivery came after the end. */
	int64_t		 budget;
	int		 lowest_first;	/* the lowest priority seen on a message that was not redelivered */
};

void	cutoff_init(struct cutoff *c, bool peeks);
/* Records a delivery.  Returns false if it arrived after the scan began, and is not to be examined. */
bool	cutoff_delivered(struct cutoff *c, struct cutoff_delivery d);
/* Records a count of the queue.  All deliveries that were sent before that count must have been recorded. */
void	cutoff_counted(struct cutoff *c, struct cutoff_count count);
void	cutoff_give_up(struct cutoff *c);
bool	cutoff_reached(const struct cutoff *c);		/* true if the scan is complete, or has given up */
bool	cutoff_needs_count(const struct cutoff *c);	/* true if counting the queue again could end the scan sooner */
uint64_t cutoff_page_limit(const struct cutoff *c);	/* how many messages to ask for at most */

#endif
