/* SPDX-License-Identifier: MIT */
/*
 * ledger - the unsettled deliveries of a session, and those that a lost connection owes it
 *
 * A broker keeps the deliveries of a lost connection out of their queue until it notices the loss, which can take
 * minutes.  The redelivered flag does not show that they are back, because any earlier peek sets it too.  So each is
 * known by a fingerprint of what a redelivery cannot change.  Identical messages stand in for each other.
 */
#ifndef RMQ_LEDGER_H
#define RMQ_LEDGER_H

#include <rmq.h>

/* One consumer's totals.  All zero at the start; written only by the ledger. */
struct account {
	unsigned	 subscription;		/* the current one */
	size_t		 unsettled, in_window;	/* in all; of the current subscription */
	size_t		 owed;
	bool		 delivered, last_redelivered;	/* on this connection */
	enum { RETURN_PROVEN, RETURN_BY_REDELIVERY, RETURN_BY_FINGERPRINT } awaited;	/* proof, since a loss */
};

struct ledger;

struct ledger *ledger_new(void);	/* NULL: no memory */
void	ledger_free(struct ledger *l);

void	ledger_subscribed(struct account *a, unsigned subscription);
/* Tags must ascend.  Sets the delivery's `repeated'.  False: no memory. */
bool	ledger_delivered(struct ledger *l, struct account *a, unsigned subscription, struct rmq_delivery *d);
void	ledger_settled(struct ledger *l, uint64_t tag, bool all_before, bool requeue);
/* All tags are void.  With `owed', the broker may not have requeued their messages yet.  False: no memory. */
bool	ledger_void(struct ledger *l, bool owed);
void	ledger_connection_lost(struct account *a);	/* after ledger_void() */

size_t	ledger_count(const struct ledger *l);
size_t	ledger_subscriptions(const struct ledger *l, const struct account *a);	/* with unsettled deliveries */
size_t	ledger_prefix(const struct ledger *l, const uint64_t *tags, size_t ntags);	/* as rmq_ack_span() */
uint64_t ledger_through(const struct ledger *l, size_t n, uint64_t max_tag);	/* as rmq_unacked_through() */

#endif
