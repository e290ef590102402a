/* SPDX-License-Identifier: MIT */
/*
 * safeguard - keeps a backup of the messages that a scan puts at risk, for as long as they may be lost
 *
 * These are written ahead, to one file for each queue:
 *
 *	an exhausted dead letter (see wear.h)	as soon as it is held, because a kill would drop it
 *	before RabbitMQ 4.3, a redelivery	likewise, because an unstated limit may drop it at any requeue
 *	any other message that is copied	before its copy, for which a limit in bytes may drop messages
 *
 * The file is deleted when a count shows that nothing is missing (see recount.h), or when an exact backup replaces it:
 * that of the failed copies, or that of the exhausted messages of a lost connection.  The latter is deleted if they
 * come back.  A receiver that takes its messages browses no queue, and gets only that last kind of backup.
 *
 * The exhausted dead letters that a scan may yet take have a file of their own; see transit.h.
 */
#ifndef SCAN_SAFEGUARD_H
#define SCAN_SAFEGUARD_H

#include "scan/browse.h"
#include "settle/unsettled.h"

struct safeguard;

/* The arguments must outlive the result.  Exits if there is no memory. */
struct safeguard *safeguard_new(const struct scan_config *config, struct rmq *mq, const struct rmq_config *session,
	    const struct browse *browse, struct unsettled *unsettled);

void	safeguard_delivered(struct safeguard *g, const struct rmq_delivery *d, const char *queue);	/* once added */
void	safeguard_hold(struct safeguard *g, uint64_t tag, const struct rmq_delivery *d);	/* as driver_hold() */
void	safeguard_sync(struct safeguard *g);	/* makes durable what was written ahead */
bool	safeguard_event(struct safeguard *g, const struct rmq_event *e);	/* true if it was meant only for this */
void	safeguard_lost(struct safeguard *g);	/* call before unsettled_lost() */

/* These return the queue of an exhausted message that needs a copy, or NULL.  The second one searches all. */
const char *safeguard_exhausted(const struct safeguard *g, uint64_t tag);
const char *safeguard_any_exhausted(const struct safeguard *g);
bool	safeguard_saw_exhausted(const struct safeguard *g);	/* true once any delivery was exhausted */

bool	safeguard_count_before(struct safeguard *g);	/* call before the messages go back, until it returns true */
bool	safeguard_needs_count(const struct safeguard *g);
/* If it does, call this once the scan's session is closed, until it returns true.  The next two are for those calls. */
bool	safeguard_count_after(struct safeguard *g);
struct rmq *safeguard_session(const struct safeguard *g);
int64_t	safeguard_deadline(const struct safeguard *g);
int64_t	safeguard_counted_at(const struct safeguard *g);	/* when it last asked for a count; 0: it has not */
/* A full queue counts only its ready messages.  Returns whether the scan may take them all, to make room for copies. */
bool	safeguard_may_take_all(const struct safeguard *g, unsigned consumer);

/* Names the backups that stay, and frees the safeguard.  Returns true if messages may have been dropped. */
bool	safeguard_finish(struct safeguard *g);

#endif
