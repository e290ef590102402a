/* SPDX-License-Identifier: MIT */
/*
 * prefetch - decides when a subscription is replaced for another prefetch count
 *
 * A prefetch count is a subscription's for life: https://www.rabbitmq.com/docs/consumer-prefetch.  So a change takes a
 * new subscription and then cancels the old one, in this order because of auto-delete queues.
 *
 * With a single active consumer that would hand the queue to somebody else, and AMQP does not reveal this setting.  So
 * the first new subscription is a trial, which is withdrawn unless it gets a delivery.  If the queue had messages for
 * it, the prefetch stays as it is.  Otherwise the trial is repeated when the queue reports some.
 */
#ifndef RMQ_PREFETCH_H
#define RMQ_PREFETCH_H

#include "consumer/host.h"
#include "consumer/ledger.h"

/* Written only by prefetch.c. */
struct prefetch {
	uint16_t	 initial, wanted, current;
	size_t		 set_aside;		/* deliveries that are not to use up the prefetch */
	size_t		 granted;		/* to all subscriptions of this channel */
	enum { REPLACE_UNTESTED, REPLACE_POSTPONED, REPLACE_WORKS, REPLACE_NEVER } replace;
	int64_t		 poll_at;		/* REPLACE_POSTPONED */
};

void	prefetch_init(struct prefetch *p, const struct rmq_consumer *config);
void	prefetch_want(struct prefetch *p, uint16_t count, size_t set_aside);
uint16_t prefetch_first(struct prefetch *p, bool browses, bool isolates);	/* of a consumer that has none */
void	prefetch_replaced(struct prefetch *p, uint16_t count);
void	prefetch_postpone(struct prefetch *p, int64_t until);	/* a trial has proved nothing */
void	prefetch_retry(struct prefetch *p);			/* the queue may have messages for another */
void	prefetch_fix(struct prefetch *p);			/* until prefetch_reset() */
void	prefetch_reset(struct prefetch *p);			/* the channel is gone */

int64_t	prefetch_credit(const struct prefetch *p, const struct account *a);	/* deliveries that may still come */
bool	prefetch_exceeded(const struct prefetch *p, const struct account *a, const struct rmq_delivery *d);
/* When a replacement is due, or with REPLACE_POSTPONED a count of the queue. */
int64_t	prefetch_deadline(const struct prefetch *p, const struct account *a);

#endif
