/* SPDX-License-Identifier: MIT */
/*
 * republish - prepares a received message for being published again
 *
 * Every copy loses what would make the broker misroute, drop or refuse it:
 *
 *	CC, BCC			would deliver it to other queues again
 *	delivery counts		belong to the original
 *	x-death and its kin	can be taken for a dead-letter cycle, which drops the message
 *	another user's user-id	is refused; it is kept as x-origin-user-id
 *
 * https://www.rabbitmq.com/docs/dlx#dead-letter-cycle, https://www.rabbitmq.com/docs/validated-user-id
 */
#ifndef REPUBLISH_H
#define REPUBLISH_H

#include <rmq.h>

struct republish {
	const struct rmq_delivery *origin;	/* its exchange and key go to x-origin-* (origin.h); may be NULL */
	const char	*queue;			/* that origin was taken from */
	const char	*user;			/* who publishes the copy; NULL: never keep the user-id */
	bool		 keep_deaths;		/* the copy replaces the original in its queue */
};

/*
 * Rewrites the properties and returns their new headers, which the caller may extend and must free.
 * On error, returns NULL and leaves the properties unchanged.
 */
struct rmq_table *republish_prepare(struct rmq_properties *properties, const struct republish *how,
	    struct rmq_error *error);

#endif
