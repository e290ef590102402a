/* SPDX-License-Identifier: MIT */
/*
 * audit - finds the duplicates that a move can cause without an error, by counting the source now and then
 *
 * Acks have no reply, and a node that is cut off accepts them all the same.  They are verified when a classic queue
 * answers a count that was asked for after them; until then their messages may be in both places.  A quorum queue's
 * count proves nothing, because a leader that is cut off still gives it.
 *
 * A full queue with x-overflow=reject-publish-dlx dead-letters each copy that it refuses, perhaps into the source.  So
 * when the source grows after a nack, nothing is sent again.
 */
#ifndef MOVE_AUDIT_H
#define MOVE_AUDIT_H

#include <rmq.h>

struct mover;

struct audit_marks {
	uint64_t	 acks, nacks;
};

/* What the periodic counts of the source queue have shown.  Zero it at the start. */
struct audit {
	struct audit_marks asked;	/* the numbers of acks and nacks when the last count was requested */
	struct audit_marks checked;	/* the acks and nacks that an answered count has covered */
	uint64_t	 lost_acks;	/* acks that the broker may not have got before a channel was lost */
	uint64_t	 added;		/* refused copies that came back to the source */
	/*
	 * The number of nacks at the first count that showed the source grown by exactly that many messages.  A second
	 * such count, after further nacks, blames the target.  It is 0 before the first, and after any larger growth.
	 */
	uint64_t	 equal_at;
	int64_t		 asked_at;
	int64_t		 unknown_since;	/* when counts of the source began to fail, with no delivery since; or 0 */
	bool		 denied;	/* the source cannot be counted */
	bool		 dead_letters;	/* the source seems to be a dead-letter queue */
	bool		 stopped_early;	/* refused copies came back, so the move stopped with messages left */
};

int64_t	audit_time(const struct mover *m);	/* when to count the source queue next, or -1 */
bool	audit_pending(const struct mover *m);	/* whether nacks need a count before the move ends */
void	audit_asked(struct mover *m);
void	audit_answered(struct mover *m, const struct rmq_event *answer);
void	audit_delivered(struct mover *m, const struct rmq_delivery *d);
void	audit_lost(struct mover *m);		/* call when the source's channel is lost */
/* Returns how many acks may not have reached the source queue, if it has stopped answering. */
uint64_t audit_unverified(const struct mover *m);

#endif
