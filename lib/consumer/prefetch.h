/* SPDX-License-Identifier: MIT */
/*
 * prefetch - decides when a subscription is replaced for another prefetch count
 *
 * A prefetch count is a subscription's for life: https://www.rabbitmq.com/docs/consumer-prefetch.  So a change takes a
 * new subscription and then cancels the old one, in this order because of auto-delete queues.
 * Until that is known to work, the new subscription is a trial (see trial.h).
 */
#ifndef RMQ_PREFETCH_H
#define RMQ_PREFETCH_H

#include "consumer/host.h"
#include "consumer/ledger.h"

/* A consumer's prefetch count, and whether it can be changed.  Written only by prefetch.c. */
struct prefetch {
	uint16_t	 initial, wanted, current;
	bool		 after_loss;	/* the initial prefetch has not been regained since a loss */
	size_t		 set_aside;	/* deliveries that the caller keeps for later, beyond the wanted prefetch */
	size_t		 granted;	/* the sum of the prefetch counts of all subscriptions on this channel */
	enum { REPLACE_UNTESTED, REPLACE_POSTPONED, REPLACE_WORKS, REPLACE_INACTIVE, REPLACE_NEVER } replace;
	int64_t		 poll_at;		/* with REPLACE_POSTPONED: when to count the queue next */
};

void	prefetch_init(struct prefetch *p, const struct rmq_consumer *config);
void	prefetch_want(struct prefetch *p, uint16_t count, size_t set_aside);
/* Sets the prefetch for a consumer that is not subscribed yet; 1 if it `isolates' a suspected poison message. */
void	prefetch_first(struct prefetch *p, bool browses, bool isolates);
uint16_t prefetch_next(const struct prefetch *p);	/* the prefetch for a replacement */
bool	prefetch_recovers(const struct prefetch *p);	/* whether a loss has left it lower than wanted */
/* Whether to repeat a withdrawn trial at once, because it could now take over. */
bool	prefetch_retries_now(const struct prefetch *p, const struct account *a);
void	prefetch_replaced(struct prefetch *p, uint16_t count, bool proven);	/* unproven: the next is a trial too */
/* Call if an empty queue has nothing for a trial. */
void	prefetch_postpone(struct prefetch *p, int64_t until);
void	prefetch_retry(struct prefetch *p);	/* allows another trial, as the queue may have messages now */
void	prefetch_fix(struct prefetch *p, bool may_recover);	/* forbids other changes until prefetch_reset() */
void	prefetch_reset(struct prefetch *p, bool connection_lost);	/* call when the channel is gone */

/* Returns how many more deliveries the current prefetch allows. */
int64_t	prefetch_credit(const struct prefetch *p, const struct account *a);
bool	prefetch_exceeded(const struct prefetch *p, const struct account *a, const struct rmq_delivery *d);
/* Returns 0 to replace the subscription now, or with REPLACE_POSTPONED, when to count the queue. */
int64_t	prefetch_deadline(const struct prefetch *p, const struct account *a);

#endif
