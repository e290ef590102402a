/* SPDX-License-Identifier: MIT */
/*
 * copies - replaces deliveries by copies at the end of their queues
 *
 * An original is acknowledged once its copy is confirmed.  If the copy fails, the original is requeued after all, and
 * saved in a file first if that may drop it (see rescue.h).  settle/unsettled.h decides which deliveries are copied.
 */
#ifndef SETTLE_COPIES_H
#define SETTLE_COPIES_H

#include "settle/held.h"
#include "settle/notices.h"

struct copies;

struct copies_errors {
	bool	not_copied;	/* a message near its delivery limit was requeued, because its copy failed */
	bool	not_saved;	/* the backup of such a message has failed too */
	bool	cannot_publish;	/* the connection for copies has failed, and no copy was confirmed since */
	bool	cannot_replace;	/* a copy requested with unsettled_replace() has failed */
};

/* These are for the program, which gets the module from unsettled_copies(). */
void	copies_use_exchange(struct copies *c);	/* sends all further copies through QUEUE.rmq-return */
/*
 * Returns a delivery whose optional copy has failed before the shutdown.  It stays valid until the next call, and must
 * be added again.
 */
bool	copies_reclaim(struct copies *c, struct rmq_delivery *d);
void	copies_shutdown(struct copies *c);	/* from now on, the wait for a confirm is limited */
void	copies_close(struct copies *c);		/* closes the connection for copies; await copies_idle() first */
bool	copies_idle(const struct copies *c);	/* true if no copy is pending, and no delivery waits to be reclaimed */
bool	copies_refused(const struct copies *c);	/* true while a full queue refuses some */
struct rmq *copies_session(const struct copies *c);	/* the one that publishes, for loop_wait(); may be NULL */
struct copies_errors copies_errors(const struct copies *c);
bool	copies_failed_for(const struct copies *c, unsigned consumer);	/* `not_copied', for one of the first 64 */

/* The others are for settle/unsettled.c.  `mq' is the session of the originals.  Exits if there is no memory. */
struct copies *copies_new(const struct rmq_config *config, struct rmq *mq, struct notices *notices);
void	copies_free(struct copies *c);
void	copies_start(struct copies *c, struct held_message *m);	/* takes the message out of its list */
/* With `together', failed originals wait for the outcome of all copies, so that they get one line and one backup. */
void	copies_run(struct copies *c, int64_t now, bool together);
void	copies_abort(struct copies *c, const char *why);	/* gives up on all; `why' goes into warnings */
void	copies_lost(struct copies *c);		/* forgets all, as the originals' connection has ended */
void	copies_each(const struct copies *c, held_visitor *visit, void *arg);	/* all unsettled originals */
int64_t	copies_deadline(const struct copies *c);	/* when copies_run() is next due; -1: never */
int64_t	copies_awaited_until(const struct copies *c);	/* by a shutdown, unless a further one is confirmed */

#endif
