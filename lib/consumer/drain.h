/* SPDX-License-Identifier: MIT */
/*
 * drain - decides when no delivery is in flight any more, so that a subscription can be cancelled; no I/O
 *
 * The broker requeues a quorum queue's delivery that crosses a cancel (handle_delivery/4 in rabbit_fifo_client.erl).
 * That changes the order, and before 4.3 counts against the delivery limit, although the client never sees the message.
 * So all settlements are deferred, and the cancel waits for a proof that nothing is in flight: the prefetch is used up,
 * or the queue reports no messages and those of its earlier counts have arrived.
 *
 * A count can overtake the last acks.  It then includes the messages that they bring, which may be too few to use up
 * the prefetch.  So the queue is counted again as soon as those have arrived, and at doubling intervals in case other
 * consumers get them.
 *
 * Without a proof the drain lasts for a time, from the broker's answer to a count, or to a basic.qos if the queue may
 * not be counted.  A message that enters the queue after the last count can still cross the cancel, because AMQP has no
 * other way to withdraw a subscription's credit.
 */
#ifndef RMQ_DRAIN_H
#define RMQ_DRAIN_H

#include <stdint.h>

enum { DRAIN_IN_FLIGHT_MS = 100 };	/* how long a delivery may be in flight, beyond two round trips */

/* Written only by drain.c.  A negative count is unknown. */
struct drain {
	int64_t	 credit;	/* how many deliveries the prefetch still allows */
	int64_t	 ready;		/* the queue's last count */
	int64_t	 awaited;	/* how many of the counted messages have not arrived */
	bool	 asking;	/* the broker has yet to answer a request */
	bool	 doubted;	/* a count can overtake a requeue, so zero proves nothing after one */
	int64_t	 since, asked_at, answered_at;
	int64_t	 earliest;	/* the end, at the earliest, if the count proves nothing */
	int64_t	 until;		/* the end without a proof */
};

struct drain_answer {
	int64_t	 now, in_flight_ms;
	int64_t	 ready;
	bool	 requeued;	/* the channel has requeued a message */
};

struct drain drain_begin(int64_t credit, int64_t now);
/* Deliveries may be in flight until `until'.  A consumer that `goes_on' keeps nobody waiting, so it waits longer. */
void	drain_expect(struct drain *d, int64_t until, bool goes_on);
void	drain_asked(struct drain *d, int64_t now);
void	drain_answered(struct drain *d, const struct drain_answer *a);
void	drain_delivered(struct drain *d);

/*
 * These return a time, or INT64_MAX for never.  With `needs_count', a drain must also show whether the queue has more
 * messages than the prefetch took.  With `backlog', an answer may be stuck behind input that the caller does not read.
 */
int64_t	drain_end(const struct drain *d, bool needs_count, bool backlog);
int64_t	drain_recount_at(const struct drain *d);

#endif
