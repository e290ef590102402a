/* SPDX-License-Identifier: MIT */
/*
 * until_done - extends the rounds of until_empty.h to the jobs that wait for a retry
 *
 * A worker that sends a job off for a retry stays until a worker has it again, so the last one to exit leaves none.
 * AMQP has no count for a job in three places:
 *
 * - Between a retry queue and its work queue.  So all queues must stay empty for a second of answered rounds.  A full
 *   or unavailable work queue is tried again only after three minutes, which a queue's only consumer can notice,
 *   because it knows how many retries must come back.
 * - In a queue that delays by itself, or in retry queues that the user may not look at.  There the worker waits until
 *   its own retries are due, and for the longest delay after each connect, to cover those of earlier workers.
 * - With a lost connection that the broker has not noticed yet.  The worker waits a limited time for a redelivery.
 *   If that connection had delivered nothing yet, a redelivery proves nothing, so the worker waits for that time while
 *   there are other consumers.
 */
#ifndef WORKER_UNTIL_DONE_H
#define WORKER_UNTIL_DONE_H

#include <stdbool.h>
#include <stdint.h>

#include <rmq.h>

struct worker;
struct worker_queue;

struct until_done {
	bool	 wanted;
	bool	 told_waiting, told_owed;
	int64_t	 next_round_at;
	int64_t	 owed_until;	/* after a connection that was lost before its first delivery */
};

void	until_done_ask(struct worker *w, int64_t now);	/* at each round, before the work queues are counted */
bool	until_done_has_retries(struct worker *w, const struct worker_queue *q);	/* by the answers to that */
void	until_done_lost(struct worker *w);		/* after a lost connection */
bool	until_done_is_owed(struct worker *w, struct rmq_window window, uint32_t others);	/* of an empty queue */
bool	until_done_is_settled(struct worker *w);	/* after a round that found nothing */
int64_t	until_done_given_up(const struct worker *w);
void	until_done_report(const struct worker *w);	/* where those jobs are */

#endif
