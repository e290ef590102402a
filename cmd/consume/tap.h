/* SPDX-License-Identifier: MIT */
/* tap - what is published to an exchange, by way of a queue that is bound to it */
#ifndef TAP_H
#define TAP_H

#include <rmq.h>

struct tap {
	const char	*exchange, *type;
	enum rmq_declare declare;	/* what --declare=auto means for the exchange */
	bool		 named;		/* the user gave the exchange's name */
	const char	*queue;		/* NULL: one of its own, which ends with the connection */
	char		**keys;		/* ended by NULL; without any it is bound once, with an empty one */
	const struct rmq_table *headers;	/* to match; NULL: none */
};

/* Declares the exchange and the queue as opt_declare says, whose arguments are the queue's, and binds them. */
void	tap(struct rmq *, const struct tap *);

#endif
