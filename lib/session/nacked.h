/* SPDX-License-Identifier: MIT */
/*
 * Records that the broker did not take (basic.nack), until they are sent again.
 *
 * A queue may be full, or its node down: both can pass.  So each such record
 * waits for a pause that grows, within the time that the publisher gives it,
 * while others pass by.  It lies apart from them: what is on the wire is in
 * order, and this is not.  A confirm shows that there is room again, so what
 * waits for the same place need not wait any longer.
 *
 * Each retry also reaches the exchange's other queues.  Without a time limit, the session therefore has a single pause,
 * after which it probes one target (exchange and routing key) for each second of the pause, with that target's oldest
 * record.  Each round of probes doubles the pause.  A confirmed retry releases two more records, of its own target if
 * possible, and halves the pause, to its first value at most.  So the pause follows the rate at which a queue drains,
 * and a short queue does not run empty.
 * https://www.rabbitmq.com/docs/confirms#server-sent-nacks
 */
#ifndef RMQ_NACKED_H
#define RMQ_NACKED_H

#include "session/publisher.h"

void	nacked_init(struct publisher *p);
/* Takes the i-th record over, or gives it up if its time is over; false: no memory, nothing was done. */
bool	nacked_keep(struct publisher *, uint64_t i, bool *given_up);
/* Puts those whose pause is over behind all others; false: no memory. */
bool	nacked_wake(struct publisher *, int64_t now);
void	nacked_has_room(struct publisher *, const struct record *confirmed);
const struct record *nacked_oldest(const struct publisher *);	/* NULL: none waits */
void	nacked_each(const struct publisher *p, rmq_visit *visit, void *arg);
void	nacked_free(struct publisher *);
bool	nacked_give_up(struct publisher *p, publisher_report *report, void *arg);	/* false: no memory */

#endif
