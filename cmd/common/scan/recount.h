/* SPDX-License-Identifier: MIT */
/*
 * recount - finds out whether a quorum queue has lost messages while a scan gave them back
 *
 * A queue with a limit in bytes can confirm a copy and drop another message for it.  A delivery limit drops silently.
 * Only a count shows either.  The first one is the scan's own, and includes the held messages.  The later ones need
 * another session, as messages go back in order only when theirs is closed.  They can overtake the requeues, so they
 * are repeated for a while if messages are missing.  That also shows how fast others, or a time to live, take some.
 */
#ifndef SCAN_RECOUNT_H
#define SCAN_RECOUNT_H

#include <rmq.h>

/* Set the first three members, and the others to zero.  Otherwise read-only outside recount.c. */
struct recount {
	const char	*queue;
	unsigned	 consumer;
	int64_t		 held_at;	/* when the scan began to hold the messages in question */
	uint64_t	 cookie;	/* of the request that awaits its answer, or 0 */
	int64_t		 asked_at;	/* when the latest request was sent */
	int64_t		 due_at;	/* when the next one is due; 0: not decided */
	int64_t		 first_at;	/* when `before' was counted; 0: not yet */
	uint64_t	 before;
	uint64_t	 unread;	/* the part of it that the scan did not hold */
	uint32_t	 others;	/* the queue's other consumers at that time */
	bool		 had_backlog;	/* messages were waiting when the scan began */
	bool		 is_refused;	/* the login may not count the queue */
	unsigned	 answers;	/* to the later counts */
	int64_t		 watched_from, peak_at, answered_at;	/* when the first, the highest and the latest came */
	uint64_t	 after;		/* the highest */
	uint64_t	 latest;
	uint64_t	 drained;	/* the sum of all falls from one to the next */
};

enum recount_result { RECOUNT_PENDING, RECOUNT_NO_LOSS, RECOUNT_LOSS };

/* These take the scan's session.  Call the first before the messages go back, until it returns true. */
bool	recount_before(struct recount *c, struct rmq *mq);
/* `length' is the queue's when the scan began, or -1.  Returns true if the event was meant only for this count. */
bool	recount_event_before(struct recount *c, const struct rmq *mq, const struct rmq_event *e, int64_t length);

/* These take the other session, once it is ready.  A loss would be of `least' messages or more. */
enum recount_result recount_after(struct recount *c, struct rmq *mq, uint64_t least);
void	recount_event_after(struct recount *c, const struct rmq *mq, const struct rmq_event *e);
int64_t	recount_deadline(const struct recount *c);	/* when recount_after() is next due; -1: at an event */

#endif
