/* SPDX-License-Identifier: MIT */
/* copy - encodes a message with an original key for its queue's return exchange, or for its name */
#ifndef RMQ_COPY_H
#define RMQ_COPY_H

#include "data/table.h"
#include "session/publisher.h"

bool	copy_needs_exchange(const struct rmq_message *m);	/* false: the queue's name is its only key anyway */
const char *copy_obstacle(const struct rmq_message *m);		/* why its keys cannot be kept at all, or NULL */
bool	copy_can_name_exchange(struct rmq_bytes queue);
/* As publisher_add().  A held record waits until COPY_HELD is cleared; without an exchange, for copy_readdress(). */
bool	copy_add(struct publisher *p, const struct rmq_message *m, const char *exchange, bool held,
	    struct rmq_error *e);

/* An unsent copy.  It borrows from the publisher's log until copy_readdress() succeeds. */
struct decoded_copy {
	struct rmq_bytes queue;
	amqp_array_t	 keys;		/* distinct, the original one first, without the queue's name */
	struct rmq_properties properties;
	struct rmq_table headers;
};

/* False: no memory.  Call table_done() on its headers in either case. */
bool	copy_decode(const struct publisher *p, const struct record *r, struct decoded_copy *c);
/* Makes it an ordinary record for the default exchange, with any keys in BCC.  On failure the record is unchanged. */
bool	copy_readdress(struct publisher *p, struct record *r, struct decoded_copy *c, struct rmq_error *e);

#endif
