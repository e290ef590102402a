/* SPDX-License-Identifier: MIT */
/*
 * peers - counts the other consumers of a work queue, and says what an open breaker leaves to them
 *
 * A suspended worker counts on a connection of its own, where a refusal neither requeues its messages nor declares a
 * deleted queue again.  These counts also keep a classic queue from expiring.
 */
#ifndef PEERS_H
#define PEERS_H

#include <rmq.h>

#include "worker/control/admission.h"

struct worker;

struct peers {
	enum admission_peers seen;
	bool		 only_own;	/* in a quorum queue, these are the worker's own cancelled subscriptions */
	bool		 backlog;	/* the count found ready messages */
	bool		 missing;	/* it found no such queue */
	bool		 failed;	/* it was refused or had no connection, and so did not renew the queue */
	uint64_t	 cookie;	/* of the count that is in flight; 0: none */
	bool		 aside;		/* it is on that other connection */
	int64_t		 count_at;
};

/* Returns when to call it again; -1: no time is set. */
int64_t	peers_count(struct worker *w, unsigned queue, int64_t now);
void	peers_answered(struct worker *w, const struct rmq_event *e, bool aside);	/* for every answer */
void	peers_run(struct worker *w);	/* at every turn */
enum admission_peers peers_seen(const struct worker *w, unsigned queue);

/* A worker whose jobs all fail takes nothing that its peers take at once, as it may be the only one that is broken. */
bool	peers_allow_fetch(const struct worker *w, unsigned queue);
bool	peers_idle(const struct worker *w, unsigned queue);	/* another consumer has nothing to take */
void	peers_forget(struct worker *w, unsigned queue);		/* the count is outdated, or no longer needed */

#endif
