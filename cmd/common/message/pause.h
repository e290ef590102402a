/* SPDX-License-Identifier: MIT */
/*
 * pause - a queue where each message waits for the same time, and then goes on
 *
 * It is a quorum queue that keeps a message until the next queue has confirmed
 * it.  As all wait equally long, nobody waits behind a neighbour.
 * https://www.rabbitmq.com/docs/ttl#message-ttl-using-x-args
 *
 * Before RabbitMQ 4.1, a new quorum queue takes messages a moment before its TTL applies.  Only the client that creates
 * it is made to wait, and no client can tell whether it was that one.  Such a message would never expire, and would
 * hold up all later ones.  A delayed message therefore carries the time as its own expiration, and so does a retry
 * whose worker has just declared the queue.  The broker removes it when it sends the message on.
 */
#ifndef PAUSE_H
#define PAUSE_H

#include <rmq.h>

#define PAUSE_DELAYS "rmq-delay."	/* what is declared for `send --delay' begins with it */
#define PAUSE_TIMER PAUSE_DELAYS "%us"	/* the format for a queue that all destinations share; see publish/delay.h */
#define PAUSE_TO_QUEUE PAUSE_DELAYS "queue."	/* these two begin the name of a destination's own queue */
#define PAUSE_TO_EXCHANGE PAUSE_DELAYS "exchange."

/* The longest time that a queue can have is 2^32 ms, which is more than 2^22 s. */
enum { PAUSE_TIMERS = 23 };

struct pause {
	const char	*queue;
	int64_t		 ms;
	const char	*exchange, *routing_key;	/* where to; NULL: with the key that it has */
	bool		 if_allowed;	/* continue if the broker refuses the declaration */
};

void	pause_declare(struct rmq *, const struct pause *);
struct rmq_bytes pause_expiration(int64_t ms);	/* for a message that is to wait so long; valid until the next call */
/* Removes that expiration from a message that is taken out of `queue' early, as the next queue would drop it. */
void	pause_remove_expiration(struct rmq_properties *p, struct rmq_bytes queue);

#endif
