/* SPDX-License-Identifier: MIT */
/*
 * unsettled - owns each delivery until it is settled, and never lets a requeue drop it
 *
 * A quorum queue drops or dead-letters a message that exceeds its delivery limit.  Before RabbitMQ 4.3 every requeue
 * counts.  Since 4.3 basic.nack does not, but closing the channel does, and a dead letter can arrive above the limit.
 * https://www.rabbitmq.com/docs/quorum-queues#poison-message-handling
 *
 * So callers say what is to become of a delivery, and this module chooses the method: a nack, closing the channel, or,
 * near the limit (see wear.h), a confirmed copy at the end of the queue followed by an ack.  If the copy fails, the
 * original is requeued after all, and saved in a file first if that may drop it (see rescue.h).
 *
 * Add every delivery of a queue that may have a limit, call unsettled_run() at every turn, and await
 * unsettled_idle() before rmq_close().
 */
#ifndef UNSETTLED_H
#define UNSETTLED_H

#include <rmq.h>

struct unsettled;

struct unsettled_errors {
	bool	not_copied;	/* a message was requeued without the copy that it needed */
	bool	cannot_publish;	/* the session for copies has failed, and none was confirmed since */
	bool	cannot_replace;	/* a copy of unsettled_replace() has failed */
};

/* `browsing': the caller requeues messages on purpose, as a peek does.  Exits if there is no memory. */
struct unsettled *unsettled_new(const struct rmq_config *config, struct rmq *mq, bool browsing);
void	unsettled_free(struct unsettled *u);
void	unsettled_exempt(struct unsettled *u, unsigned consumer);	/* from the warning about an unknown limit */

/* The queue's name must outlive the delivery.  Returns unsettled_needs_copy(). */
bool	unsettled_add(struct unsettled *u, const struct rmq_delivery *d, const char *queue);
bool	unsettled_needs_copy(const struct unsettled *u, uint64_t tag);	/* to be requeued safely */

/* These return false if the tag's channel is gone. */
bool	unsettled_ack(struct unsettled *u, uint64_t tag);
bool	unsettled_ack_through(struct unsettled *u, uint64_t tag);	/* none of these may have been requeued */
bool	unsettled_discard(struct unsettled *u, uint64_t tag, bool reject);	/* with basic.reject or basic.nack */
/* `failed': it should count as a failed attempt, as long as that cannot drop it. */
bool	unsettled_requeue(struct unsettled *u, uint64_t tag, bool failed);
bool	unsettled_reject(struct unsettled *u, uint64_t tag);	/* requeues, and always counts */

/*
 * For a message that was only prefetched.  A first requeue exceeds no limit above 0, so it needs no warning.  In place
 * of a later one, unsettled_replace() makes a copy, whatever the limit.  If that fails before the shutdown,
 * unsettled_reclaim() returns the delivery, which the caller must add again; it stays valid until the next call.
 */
void	unsettled_requeue_first(struct unsettled *u, uint64_t tag);
void	unsettled_replace(struct unsettled *u, const struct rmq_delivery *d, const char *queue);
bool	unsettled_reclaim(struct unsettled *u, struct rmq_delivery *d);

/* Collects acks, which unsettled_flush() combines once there are `min_count' or the first has waited a few ms. */
void	unsettled_ack_later(struct unsettled *u, uint64_t tag);
void	unsettled_flush(struct unsettled *u, size_t min_count);

/*
 * At every turn of a stop.  Postpones the caller's deadline (-1: none) while deliveries that a limit may drop are
 * arriving or being copied.  `limited': a queue is known to count deliveries, even if none has shown a count.
 */
int64_t	unsettled_extend(struct unsettled *u, int64_t deadline, bool limited);
void	unsettled_shutdown(struct unsettled *u);	/* from now on, copies have a time limit */
/* Implies shutdown, and may be repeated.  The consumers must be cancelled, and the session closed afterwards. */
void	unsettled_requeue_all(struct unsettled *u);
void	unsettled_abort(struct unsettled *u, const char *why);	/* requeues now what still needs a copy, and writes */
void	unsettled_close(struct unsettled *u);		/* the session of the copies, once unsettled_idle() */
void	unsettled_lost(struct unsettled *u);		/* on RMQ_LOST */

void	unsettled_run(struct unsettled *u, int64_t now);
int64_t	unsettled_deadline(const struct unsettled *u);	/* -1: none */
struct rmq *unsettled_session(const struct unsettled *u);	/* of the copies, for loop_wait(); may be NULL */
bool	unsettled_idle(const struct unsettled *u);	/* no copy is pending */
struct unsettled_errors unsettled_errors(const struct unsettled *u);

#endif
