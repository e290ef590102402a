/* SPDX-License-Identifier: MIT */
/*
 * quiesce - delays basic.cancel while redeliveries may be in flight
 *
 * The broker requeues a quorum queue's delivery that crosses a cancel (handle_delivery/4 in rabbit_fifo_client.erl).
 * Before 4.3 that counts against the delivery limit, although the client never sees the message and cannot protect it.
 * So the cancel waits until the last settlement has had its effect, and further settlements are sent after it.
 */
#ifndef RMQ_QUIESCE_H
#define RMQ_QUIESCE_H

#include "wire/connection.h"

/* basic.ack, basic.nack or basic.reject */
struct settlement {
	amqp_method_number_t	 id;
	uint64_t		 tag;
	bool			 multiple, requeue;
};

struct quiesce {
	int64_t		 settled_at, requeued_at;	/* when the last such frame was sent; 0: never */
	int64_t		 until;				/* 0: no cancel is waiting */
	bool		 stop;				/* the waiting cancel is rmq_stop_consuming() */
	struct rmq_buffer deferred;			/* of struct settlement */
};

bool	quiesce_settle(struct rmq *mq, const struct settlement *s);	/* sends or defers it; false: failed */
bool	quiesce_delays(struct rmq *mq, bool stop);	/* before a cancel; true: try again after quiesce_end() */
bool	quiesce_end(struct rmq *mq);			/* ends the wait; returns whether it was for a stop */
void	quiesce_release(struct rmq *mq);		/* sends what was deferred */
void	quiesce_reset(struct rmq *mq);			/* the channel is gone */

#endif
