/* SPDX-License-Identifier: MIT */
/* copy - encodes a message with an original key for its queue's return exchange, and converts it back */
#ifndef RMQ_COPY_H
#define RMQ_COPY_H

#include "session/publisher.h"

bool	copy_needs_exchange(const struct rmq_message *m);	/* false: the queue's name is its only key anyway */
const char *copy_obstacle(const struct rmq_message *m);		/* why no exchange can serve it, or NULL */
/* As publisher_add().  A held record is not written until COPY_HELD is cleared. */
bool	copy_add(struct publisher *p, const struct rmq_message *m, const char *exchange, bool held,
	    struct rmq_error *e);
/* Makes an unsent copy an ordinary record for the default exchange.  False: no memory. */
bool	copy_readdress(struct publisher *p, struct record *r, struct rmq_bytes queue);

#endif
