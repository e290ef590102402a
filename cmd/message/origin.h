/* SPDX-License-Identifier: MIT */
/*
 * origin - where a message came from before a copy of it was put into its queue
 *
 * A copy goes through the default exchange.  Its routing key is the original one where that can be kept (see
 * original_key in rmq.h), and else the name of its queue.  What the message had is in headers of the copy:
 *
 *	x-origin-exchange, x-origin-routing-key, x-origin-queue
 *	x-origin-cc	what routed it elsewhere too, and must not do so again
 */
#ifndef MESSAGE_ORIGIN_H
#define MESSAGE_ORIGIN_H

#include <rmq.h>

/* Is what was delivered from this queue such a copy? */
bool	origin_known(const struct rmq_delivery *, const struct rmq_table *headers, const char *queue);
/*
 * The delivery with its original exchange and key, if it is a copy in the queue that the original was taken from.
 * Borrows from the headers, which may be NULL.
 */
struct rmq_delivery origin_as_published(const struct rmq_delivery *d, const struct rmq_table *headers);
bool	origin_may_differ(const struct rmq_delivery *d);	/* false: that function needs no headers for it */
/* For a copy with these headers: the original_key to publish it with.  Absent if that was only the name of a queue. */
struct rmq_bytes origin_key(const struct rmq_table *headers);
bool	origin_key_kept(const struct rmq_delivery *d, const struct rmq_table *headers);	/* it is a copy with that key */
/*
 * Notes it in the headers of a copy of what was delivered from this queue, which are the message's own until now;
 * a copy of a copy keeps what it has.
 */
bool	origin_note(struct rmq_table *headers, const struct rmq_delivery *, const char *queue, struct rmq_error *);

#endif
