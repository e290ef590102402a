/* SPDX-License-Identifier: MIT */
/*
 * long_message - gets a delivery across that the link carries for longer than ten seconds
 *
 * RabbitMQ closes a connection if a write waits for 30 s behind an earlier one (tcp_listen_options.send_timeout).  So
 * nothing should follow a long body: not the next delivery, the answer to a count, or the broker's heartbeat.
 *
 * Optional requests therefore wait until such a body has ended.  If a connection is still lost within one, the next has
 * a prefetch of 1, and a heartbeat interval that outlasts the message.  The prefetch returns with the first short
 * message behind the long one.  The heartbeat needs a new connection, which is made once that can lose nothing.
 */
#ifndef RMQ_LONG_MESSAGE_H
#define RMQ_LONG_MESSAGE_H

#include <rmq.h>

/* All zero at the start; written only by long_message.c. */
struct long_message {
	uint64_t	 size, received;	/* bytes of the body that is arriving; 0: none is */
	unsigned	 losses;		/* connections that were lost within a body since the last delivery */
	uint64_t	 owed;			/* the size of such a body if it is long and has not arrived, or 0 */
	bool		 single;		/* the consumers have a prefetch of 1 */
	int64_t		 credited_at;		/* with `single': when the broker was last asked for a delivery */
};

void	long_message_arriving(struct rmq *mq, uint64_t size, uint64_t received);
void	long_message_delivered(struct rmq *mq, const struct rmq_delivery *d);
void	long_message_credited(struct rmq *mq);	/* call for each subscription and settlement */
/* Call before the connection is forgotten.  True: it was lost within a long message, which the error then names. */
bool	long_message_lost(struct rmq *mq, struct rmq_error *e);

bool	long_message_is_arriving(const struct rmq *mq);
bool	long_message_postpones(const struct rmq *mq);	/* whether counts and probes must wait */
int64_t	long_message_deadline(const struct rmq *mq);
bool	long_message_is_over(const struct rmq *mq);	/* whether to reconnect now for the usual heartbeat */
void	long_message_reconnect(struct rmq *mq);

#endif
