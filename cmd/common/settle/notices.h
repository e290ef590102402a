/* SPDX-License-Identifier: MIT */
/* notices - the warnings about delivery limits; all but those of failed copies are printed once */
#ifndef NOTICES_H
#define NOTICES_H

#include <rmq.h>

struct notices {
	struct rmq	*mq;
	bool		 browsing;	/* the caller requeues messages on purpose, even at their first delivery */
	bool		 took;		/* the caller has acknowledged a message */
	uint64_t	 exempt;	/* a bit for each consumer whose queue has a safe limit from `worker --setup' */
	const char	*counting;	/* a queue that counts requeues against an unknown limit, or NULL */
	bool		 warned_limit, warned_copying, warned_nacked;
	size_t		 not_copied;	/* failed copies since the last notices_flush() */
	char		 first_message[600], first_cause[600];	/* of those: its label and queue, and why it failed */
};

uint64_t notices_bit_of(unsigned consumer);	/* in a set of consumers, which has only the first 64 */
void	notices_exempt(struct notices *n, unsigned consumer);	/* suppresses the warnings about its queue's limit */
bool	notices_is_exempt(const struct notices *n, const struct rmq_delivery *d, const char *queue);
void	notices_delivered(struct notices *n, const struct rmq_delivery *d, const char *queue);
/*
 * Call when a message could not be copied to the end of its queue, so that it must be requeued instead.  Unless
 * --delivery-limit was given, notices_requeued() then warns about that queue, even after notices_exempt().
 */
void	notices_suspect(struct notices *n, const char *queue);
void	notices_requeued(struct notices *n);
void	notices_copying(struct notices *n, const char *queue);
void	notices_nacked(struct notices *n, const char *queue);
void	notices_not_copied(struct notices *n, const struct rmq_delivery *d, const char *queue, const char *why);
void	notices_flush(struct notices *n);	/* prints one line for all copies that failed since the last call */
void	notices_unconfirmed(size_t copies);	/* warns that so many requeued messages may arrive twice */

#endif
