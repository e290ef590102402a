/* SPDX-License-Identifier: MIT */
/*
 * linger - delays channel.close after a burst of acknowledgements
 *
 * A RabbitMQ channel has at most 32 uncommitted commands for a quorum queue (quorum_commands_soft_limit).  It buffers
 * further acks and nacks, and discards that buffer when it closes, so their messages are delivered again.  Only
 * basic.cancel waits for a commit without side effects; for what follows it, the queue has to be given time.
 */
#ifndef RMQ_LINGER_H
#define RMQ_LINGER_H

#include <rmq.h>

struct ack_burst {
	uint64_t	 burst;		/* frames since the last idle period or change of `cancelled' */
	int64_t		 last_at;
	int64_t		 until;		/* 0: not waiting */
	bool		 cancelled, asked;
};

void	linger_count(struct rmq *mq);	/* for each basic.ack, basic.nack and basic.reject */
bool	linger_over(struct rmq *mq);	/* while closing, with no reply outstanding: may the channel be closed? */
int64_t	linger_deadline(const struct rmq *mq);

#endif
