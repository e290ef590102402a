/* SPDX-License-Identifier: MIT */
/*
 * peek - accounts for the deliveries of --peek, and reports what it has left out
 *
 * A queue's deliveries are held, and requeued at the end: see driver/driver.h.  A stream delivers one more message for
 * each ack, so its deliveries are acknowledged until the prefetch reaches to the limit.
 */
#ifndef CONSUME_PEEK_H
#define CONSUME_PEEK_H

#include "consume/stream.h"
#include "driver/driver.h"
#include "settle/empty.h"

/* The arguments must outlive the result, which is freed with free(3).  Exits if there is no memory. */
struct peek *peek_new(const struct consume *what, const struct consume_plan *plan, struct driver *driver,
	    const struct stream *streams);

/* Records a delivery.  Returns false if it arrived after the peek began, or exceeds the peek's limit. */
bool	peek_admit(struct peek *p, const struct rmq_delivery *d);
void	peek_examined(struct peek *p, unsigned source);
/* Acknowledges a stream's delivery without counting it against the peek's limit. */
void	peek_ack(struct peek *p, const struct rmq_delivery *d);
/* Acknowledges a stream's printed delivery if the peek's limit allows the stream to send another. */
void	peek_credit(struct peek *p, const struct rmq_delivery *d);
bool	peek_lost(struct peek *p);	/* call on RMQ_LOST; returns false after too many restarts */

bool	 peek_has_delivery(const struct peek *p, unsigned source);
/* Given a queue's ready count, returns how many messages the peek has yet to examine. */
uint32_t peek_remaining(const struct peek *p, unsigned source, uint32_t ready);
/* Call with each count of a source's remaining messages.  Returns true if the peek holds its limit of them. */
bool	 peek_counted(struct peek *p, unsigned source, const struct rmq_event *count, enum empty_verdict verdict);

bool	peek_left_rest(const struct peek *p);		/* whether the limit left part of a queue unexamined */
bool	peek_left_unseen(const struct peek *p);		/* the same, or whether part of a stream may be so */
bool	peek_was_interrupted(const struct peek *p);	/* whether lost connections left the peek incomplete */
/* Warns of what the peek left out. */
void	peek_report(const struct peek *p, const struct link *link, uint64_t taken, bool timed_out);

#endif
