/* SPDX-License-Identifier: MIT */
/*
 * failure - applies worker/retry/policy.h to a failed attempt
 *
 * With retry queues, a message is retried in the worker after a short delay, or is copied to a retry queue or the
 * dead-letter queue.  Without them, it is requeued after a backoff.
 */
#ifndef FAILURE_H
#define FAILURE_H

#include "worker/outcome/outcome.h"

/* Warns of the failure.  If t->failure.reason is set, the message must not be retried. */
void	failure_handle(struct outcomes *o, struct task *t, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
void	failure_back_off(struct outcomes *o, struct task *t, const char *warning);	/* without retry queues */
bool	failure_can_put_off(const struct task *t);
void	failure_put_off(struct outcomes *o, struct task *t);	/* if possible, the attempt will not count */
/* For each delivery: sets t->failed_at if its message is known to have failed. */
void	failure_recall(struct outcomes *o, struct task *t, const struct rmq_delivery *d);
/* For each waiting task when the breaker's review is due: releases it if it is time.  True: to an idle peer. */
bool	failure_release(struct outcomes *o, struct task *t, bool peer_idle, int64_t now);
/* For a redelivery.  Returns true if the queue should have delayed it, in which case the worker now does. */
bool	failure_delay_early(struct outcomes *o, struct task *t);

/* Moves the retries that wait in the worker to a retry queue, because only a copy carries their count of attempts. */
void	failure_move_retries(struct outcomes *o);
int64_t	failure_move_at(const struct outcomes *o, size_t load);	/* when more than `load' are overdue; -1: never */

#endif
