/* SPDX-License-Identifier: MIT */
/*
 * empty - whether there is nothing left in some queues, by asking the broker
 *
 * A round asks for each queue.  Of what a queue had sent before it counted,
 * some may reach us after the answer; the round after that cannot overtake it.
 * So two rounds in a row must find nothing, and nothing may come between.
 *
 * Streams cannot be asked: what is read stays in them.  There, and where the
 * broker refuses to count, a time without messages decides.  A queue whose
 * count is unknown is not empty.
 *
 *	if (rmq_now() >= empty_time(&e, last)) {
 *		rmq_count_queue(mq, queue);
 *		empty_asked(&e, 1);
 *	}
 *	...
 *	case RMQ_ANSWERED:
 *		if (empty_answered(&e, empty_says(event, queue, last)))
 *			there is nothing left;
 */
#ifndef EMPTY_H
#define EMPTY_H

#include <rmq.h>

enum { EMPTY_STALL = 10 * 1000 };	/* ms for a queue that has messages to send one, or to say what it has */

struct empty {
	size_t		 waiting;	/* for so many answers */
	unsigned	 rounds;	/* of questions that found nothing */
	bool		 found;		/* something, since this round began */
	int64_t		 ask_at;	/* not before */
};

/* When the next round is due, if something came or went last then; -1: one is under way. */
int64_t	empty_time(const struct empty *, int64_t last);
void	empty_asked(struct empty *, size_t queues);
void	empty_found(struct empty *);		/* a message, or a new connection */
void	empty_gave_back(struct empty *);	/* a message, which its queue may have again only in a moment */
/* True if this answer shows that nothing is left in the queue.  Warns once if its count stays unknown. */
bool	empty_says(const struct rmq_event *ev, const char *queue, int64_t last);
bool	empty_answered(struct empty *, bool nothing);	/* true: there is nothing left in any of them */

#endif
