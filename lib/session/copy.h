/* SPDX-License-Identifier: MIT */
/* copy - encodes a message that goes to one queue but keeps its original routing key; see return_exchange.h */
#ifndef RMQ_COPY_H
#define RMQ_COPY_H

#include "data/table.h"
#include "session/publisher.h"

/* False if the queue's name is the copy's only key anyway. */
bool	copy_needs_exchange(const struct rmq_message *m);
const char *copy_obstacle(const struct rmq_message *m);	/* why the copy's routing keys cannot be kept at all, or NULL */
bool	copy_can_name_exchange(struct rmq_bytes queue);
/*
 * Adds a copy to the publisher's records, like publisher_add().  `exchange' is the return exchange through which it
 * reaches its queue, or NULL if there is none.  If `held', its route is not decided yet, and neither it nor any later
 * record is sent until the caller clears COPY_HELD or calls copy_readdress().
 */
bool	copy_add(struct publisher *p, const struct rmq_message *m, const char *exchange, bool held,
	    struct rmq_error *e);

/* A decoded, unsent copy.  It points into the publisher's buffer, and is valid until copy_readdress() succeeds. */
struct decoded_copy {
	struct rmq_bytes queue;
	amqp_array_t	 keys;		/* its distinct routing keys, the original first, without the queue's name */
	struct rmq_properties properties;
	struct rmq_table headers;
};

/* Decodes a queued copy; returns false if there is no memory.  Call table_done() on its headers in either case. */
bool	copy_decode(const struct publisher *p, const struct record *r, struct decoded_copy *c);
/* Readdresses a copy to its queue through the default exchange, with any keys in BCC.  On failure it is unchanged. */
bool	copy_readdress(struct publisher *p, struct record *r, struct decoded_copy *c, struct rmq_error *e);

#endif
