/* SPDX-License-Identifier: MIT */
/*
 * empty - whether there is nothing left in some queues, by asking the broker
 *
 * A round asks for each queue.  Of what a queue had sent before it counted,
 * some may reach us after the answer, and usually before the next one.  So two
 * rounds in a row must find nothing, and nothing may come between.  A quorum
 * queue's lagging replica can take much longer; see rmq_count_queue().
 *
 * Streams cannot be asked: what is read stays in them.  There, and where the
 * broker refuses to count, a time without messages decides.  It begins at an
 * answer, and runs only while the broker goes on answering.  A queue whose
 * count is unknown is not empty.
 *
 *	if (rmq_now() >= empty_time(&e, last))
 *		empty_asked(&e, rmq_count_queue(mq, queue));
 *	...
 *	case RMQ_ANSWERED:
 *		if (empty_answered(&e, empty_judge(&e, &others, event, rmq_window(mq, 0), quiet_ms) == EMPTY_YES))
 *			there is nothing left;
 */
#ifndef EMPTY_H
#define EMPTY_H

#include <rmq_tuning.h>

#include "loop/link.h"

enum { EMPTY_STALL = 10 * 1000 };	/* ms for a queue that has messages to send one, or to say what it has */
enum { EMPTY_NODE_DOWN = 150 * 1000 };	/* ms; a cluster declares a node down after a minute, on 4.3 after two */

enum empty_verdict {
	EMPTY_YES,
	EMPTY_NO,	/* or it is too early to say */
	EMPTY_UNKNOWN,	/* the broker cannot count it, and nothing came for EMPTY_STALL */
	EMPTY_STALLED,	/* it has messages, but none came for EMPTY_STALL */
	EMPTY_LAGGING,	/* it has assigned messages to us, and none came for EMPTY_STALL */
	EMPTY_OWED	/* it shows none, but a lost connection still holds some */
};

struct empty {
	size_t		 waiting;	/* for so many answers */
	uint64_t	 first_cookie;	/* an answer's distance from it is the index of its queue */
	unsigned	 rounds;	/* of questions that found nothing */
	bool		 found;		/* something, since this round began */
	int64_t		 ask_at;	/* not before */
	int64_t		 again_ms;	/* the pause after the last round that found something */
	int64_t		 answered_at;
	int64_t		 quiet_ms;	/* without activity, while the broker was answering */
	bool		 may_owe;	/* in this round: a lost connection may hold messages of a queue */
	bool		 missing;	/* in this round: a lost connection's messages were dropped, or are held */
	bool		 unshared;	/* of one that has redelivered nothing and has no other consumer */
};

/* When the next round is due, if something came or went last then; -1: one is under way. */
int64_t	empty_time(const struct empty *, int64_t last);
void	empty_asked(struct empty *e, uint64_t cookie);	/* for each queue, with no other order between */
void	empty_found(struct empty *);		/* a message, or a new connection */
void	empty_gave_back(struct empty *);	/* a message, which its queue may have again only in a moment */
/*
 * `others': kept by the caller for each queue, at first 0; its other consumers at the last count with nothing owed.
 * `quiet_ms': since the last delivery or other activity.
 */
enum empty_verdict empty_judge(struct empty *e, uint32_t *others, const struct rmq_event *count,
	    struct rmq_window window, int64_t quiet_ms);
bool	empty_answered(struct empty *, bool nothing);	/* true: there is nothing left in any of them */

void	empty_warn_unknown(const struct rmq_event *count, const char *queue);	/* once */
/* The line for EMPTY_LAGGING, after which a program exits with 1. */
#define EMPTY_LAGS "cannot tell whether queue '%s' is empty: messages that it had have not arrived; its replica on " \
	"this node may be behind"
/* For a program that stops at empty queues: whether a lost connection's messages may be held or gone. */
bool	empty_is_owed(const struct empty *e, const struct link *link);
void	empty_warn_owed(const struct empty *e, const struct link *link);	/* warns if that is so */

#endif
