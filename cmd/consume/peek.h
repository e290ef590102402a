/* SPDX-License-Identifier: MIT */
/*
 * peek - accounts for the deliveries of --peek, and reports what it has left out
 *
 * A queue's deliveries are held, and requeued at the end: see settle/scan.h.  A stream delivers one more message for
 * each ack, so its deliveries are acknowledged until the prefetch reaches to the limit.
 */
#ifndef CONSUME_PEEK_H
#define CONSUME_PEEK_H

#include "consume/stream.h"
#include "settle/empty.h"
#include "settle/scan.h"

/* The arguments must outlive it.  Exits if there is no memory; free(3) frees it. */
struct peek *peek_new(const struct consume *what, const struct consume_plan *plan, const struct scan *scan,
	    const struct stream *streams);

bool	peek_admit(struct peek *p, const struct rmq_delivery *d);	/* false: it is beyond the end or the limit */
void	peek_examined(struct peek *p, unsigned source);
void	peek_ack(struct peek *p, const struct rmq_delivery *d);		/* FATE_ACK */
void	peek_credit(struct peek *p, const struct rmq_delivery *d);	/* FATE_CREDIT */
bool	peek_lost(struct peek *p);					/* on RMQ_LOST; false: the run must stop */

bool	 peek_has_delivery(const struct peek *p, unsigned source);
uint32_t peek_remaining(const struct peek *p, unsigned source, uint32_t ready);	/* what a count leaves to examine */
/* For each count of what remains.  Returns true if the source is at the limit. */
bool	 peek_counted(struct peek *p, unsigned source, const struct rmq_event *count, enum empty_verdict verdict);

bool	peek_left_rest(const struct peek *p);		/* of a queue, because of the limit */
int	peek_report(const struct peek *p, const struct link *link, uint64_t taken, bool timed_out);	/* the status */

#endif
