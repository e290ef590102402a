/* SPDX-License-Identifier: MIT */
/*
 * trial - decides what becomes of a subscription with a new prefetch that has had no delivery yet; no I/O
 *
 * Replacing a single active consumer's subscription would hand the queue to somebody else, and AMQP does not reveal
 * this setting.  So the first new subscription is a trial, which is withdrawn unless it gets a delivery.  If the queue
 * had messages for it, the prefetch stays as it is.  Otherwise the trial is repeated when the queue reports some.  A
 * trial holds back acks, so it does not begin while the queue reports none.
 *
 * Only a prefetch that a loss has lowered is worth the single active consumer's place.  Its trial then takes over
 * without a delivery, provided that nothing is unsettled, so that a standby would continue in order.  Another trial
 * follows, because a classic queue serves its next active consumer only after an event such as basic.consume.
 */
#ifndef RMQ_TRIAL_H
#define RMQ_TRIAL_H

#include <stddef.h>
#include <stdint.h>

enum {
	TRIAL_POLL_MS = 250,	/* between the counts of an empty queue, before the trial is repeated */
	TRIAL_BLIND_WAIT_MS = 1000, TRIAL_BLIND_RETRY_MS = 15000	/* if the queue cannot be counted */
};

struct trial_facts {
	bool	 expired;	/* a TRIAL_WAIT is over; otherwise the broker has just answered the last request */
	int64_t	 ready;		/* the queue's message count; negative: unknown */
	bool	 recounted;
	bool	 recovers;	/* the consumer is running, and a loss has left its prefetch lower than wanted */
	size_t	 unsettled;
};

struct trial_step {
	enum trial_action {
		TRIAL_RECOUNT,		/* the first count can overtake deliveries that are on their way */
		TRIAL_WAIT,		/* for `ms' longer than a delivery can be in flight */
		TRIAL_TAKE_OVER,	/* cancel the old subscription, and begin another trial */
		TRIAL_GIVE_UP,		/* cancel the new one, as the queue has a single active consumer */
		TRIAL_POSTPONE		/* cancel the new one, and look at the queue again after `ms' */
	}	 action;
	int64_t	 ms;
};

struct trial_step trial_decide(const struct trial_facts *f);

#endif
