/* SPDX-License-Identifier: MIT */
/*
 * peers - counts the other consumers of a work queue, and says what a worker whose jobs all fail leaves to them
 *
 * A paused or unhealthy worker counts on a separate connection, where a refusal neither requeues its messages nor
 * declares a deleted queue again.  These counts also keep a classic queue from expiring.
 */
#ifndef PEERS_H
#define PEERS_H

#include <rmq.h>

#include "worker/control/admission.h"

struct worker;

struct peers {
	enum admission_peers seen;
	/*
	 * The consumers that were counted may all be this worker's cancelled subscriptions, which a quorum queue
	 * includes.
	 */
	bool		 only_own;
	bool		 backlog;	/* the last count found ready messages in the queue */
	bool		 missing;	/* the last count found that the queue does not exist */
	bool		 failed;	/* the last count failed, and so did not renew the queue's x-expires */
	uint64_t	 cookie;	/* request id of the count that is in flight; 0: none */
	bool		 separate;	/* the count was sent on the worker's peers_mq, not on its main connection */
	int64_t		 count_at;
};

/* Asks the broker for the queue's consumer count if that is due.  Returns when to call again; -1: no time is set. */
int64_t	peers_count(struct worker *w, unsigned queue, int64_t now);
void	peers_answered(struct worker *w, const struct rmq_event *e, bool separate);	/* call for each RMQ_ANSWERED */
void	peers_run(struct worker *w);	/* call in each loop iteration */
enum admission_peers peers_seen(const struct worker *w, unsigned queue);

/*
 * True if a worker whose jobs all fail may fetch more messages: the queue has a backlog, or no known other consumer.
 * Otherwise it leaves them to its peers, as it may be the only one that is broken.
 */
bool	peers_allow_fetch(const struct worker *w, unsigned queue);
bool	peers_idle(const struct worker *w, unsigned queue);	/* true if another consumer has nothing to take */
void	peers_forget(struct worker *w, unsigned queue);		/* discards the last count of the queue's consumers */

#endif
