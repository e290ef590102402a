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

/* All zero at the start. */
struct audit {
	struct audit_marks asked;	/* the totals when the last count was asked for */
	struct audit_marks checked;	/* the totals that are accounted for */
	uint64_t	 lost_acks;	/* unverified when a channel was lost */
	uint64_t	 added;		/* refused copies that came back to the source */
	uint64_t	 equal_at;	/* the nacks when the growth of the source first equalled them, or 0 */
	int64_t		 asked_at;
	int64_t		 unknown_since;	/* of counts in a row without an answer or a delivery; 0: none */
	bool		 denied;	/* the source cannot be counted */
	bool		 dead_letters;	/* the source has some */
	bool		 stopped_early;	/* because of `added', with messages left to examine */
};

int64_t	audit_time(const struct mover *m);	/* when a count is due, or -1 */
bool	audit_pending(const struct mover *m);	/* the move should not end before the next count */
void	audit_asked(struct mover *m);
void	audit_answered(struct mover *m, const struct rmq_event *answer);
void	audit_delivered(struct mover *m, const struct rmq_delivery *d);
void	audit_lost(struct mover *m);		/* the channel of the source */
uint64_t audit_unverified(const struct mover *m);	/* acks that the source, which does not answer, may lack */

#endif
