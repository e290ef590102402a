/* SPDX-License-Identifier: MIT */
/*
 * ledger - a session's unacknowledged deliveries, and those of a lost connection that are yet to be redelivered
 *
 * A broker keeps the deliveries of a lost connection out of their queue until it notices the loss, which can take
 * minutes.  The redelivered flag does not show that they are back, because any earlier peek sets it too.  So each is
 * known by a fingerprint of what a redelivery cannot change.  Identical messages stand in for each other.
 * A message within which the connection was lost is known by its size and the beginning of its body.
 */
#ifndef RMQ_LEDGER_H
#define RMQ_LEDGER_H

#include <rmq.h>

/* One consumer's totals.  All zero at the start; written only by the ledger. */
struct account {
	unsigned	 subscription;		/* the serial number of the current subscription */
	/* Unacknowledged deliveries: all, and those of the current subscription. */
	size_t		 unsettled, in_window;
	size_t		 owed;		/* deliveries of a lost connection that have not come again */
	/* Whether this connection had a delivery, and the last was a redelivery. */
	bool		 delivered, last_redelivered;
	/* What would prove that the broker has requeued the deliveries of a lost connection. */
	enum { RETURN_PROVEN, RETURN_BY_REDELIVERY, RETURN_BY_FINGERPRINT } awaited;
};

struct ledger;

struct ledger *ledger_new(void);	/* NULL: no memory */
void	ledger_free(struct ledger *l);

void	ledger_subscribed(struct account *a, unsigned subscription);
/* Records a delivery, and sets its `repeated' flag.  Tags must ascend.  Returns false if there is no memory. */
bool	ledger_delivered(struct ledger *l, struct account *a, unsigned subscription, struct rmq_delivery *d);
/* Records a delivery of which only `d->body' has come, of `size' bytes in all. */
void	ledger_arriving(struct ledger *l, struct account *a, const struct rmq_delivery *d, uint64_t size);
/* Returns true if this removes a message from its queue that no earlier settlement, on any connection, has covered. */
bool	ledger_settled(struct ledger *l, uint64_t tag, bool all_before, bool requeue);
/* Forgets all delivery tags.  With `owed', their messages are expected to be redelivered.  False: no memory. */
bool	ledger_void(struct ledger *l, bool owed);
void	ledger_all_settled(struct account *a);		/* the connection holds nothing, so its end needs no proof */
void	ledger_connection_lost(struct account *a);	/* call after ledger_void() */

size_t	ledger_count(const struct ledger *l);
/* Counts the consumer's subscriptions that still have unacknowledged deliveries. */
size_t	ledger_subscriptions(const struct ledger *l, const struct account *a);
/* Counts how many of these ascending tags are exactly the oldest unacknowledged deliveries. */
size_t	ledger_prefix(const struct ledger *l, const uint64_t *tags, size_t ntags);
/* Returns the tag of the n-th oldest unacknowledged delivery, or of the last one up to max_tag; 0 if there is none. */
uint64_t ledger_through(const struct ledger *l, size_t n, uint64_t max_tag);

#endif
