/* SPDX-License-Identifier: MIT */
/*
 * origin - where a message came from before a copy of it was put into a queue
 *
 * A copy goes through its queue's return exchange with the original key (see struct rmq_original), or else through the
 * default exchange with the queue's name, and that key in BCC.  Version 0.4.0 used the default exchange with the
 * original key.  What the message had is in headers of the copy:
 *
 *	x-origin-exchange, x-origin-routing-key, x-origin-queue
 *	x-origin-cc	its CC header, which must not route it to other queues again
 *	x-origin-bcc	a queue that it was moved into, once x-origin-queue no longer shows that
 *	x-origin-keys	see RMQ_ORIGIN_KEYS
 */
#ifndef MESSAGE_ORIGIN_H
#define MESSAGE_ORIGIN_H

#include <rmq.h>

/* Is what was delivered from this queue such a copy? */
bool	origin_known(const struct rmq_delivery *, const struct rmq_table *headers, const char *queue);
/*
 * The delivery with its original exchange and key, if it is a copy that nobody has forwarded since.
 * The dead letter of a copy that went by name gets its original key.  Borrows from the headers, which may be NULL.
 */
struct rmq_delivery origin_as_published(const struct rmq_delivery *d, const struct rmq_table *headers);
bool	origin_may_differ(const struct rmq_delivery *d);	/* false: that function needs no headers for it */
bool	origin_is_copy_exchange(struct rmq_bytes exchange);	/* the default exchange or a return exchange */
/* How to publish a copy with these headers to this queue.  Borrows from the headers. */
struct rmq_original origin_keys(const struct rmq_table *headers, struct rmq_bytes queue);
/* The same for a login that may not use the default exchange. */
struct rmq_original origin_keys_by_exchange(const struct rmq_table *headers, struct rmq_bytes queue);
bool	origin_key_kept(const struct rmq_delivery *d, const struct rmq_table *headers);	/* it is a copy with that key */
/*
 * Notes it in the headers of a copy of what was delivered from this queue with the headers `received'.  A copy of a
 * copy keeps what it has.
 */
bool	origin_note(struct rmq_table *headers, const struct rmq_table *received, const struct rmq_delivery *d,
	    const char *queue, struct rmq_error *e);
/* Makes this queue the origin of a copy that was moved into it. */
bool	origin_adopt(struct rmq_table *headers, const char *queue, struct rmq_error *e);

#endif
