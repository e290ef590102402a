/* SPDX-License-Identifier: MIT */
/*
 * Host names to addresses without blocking the caller.
 */
#ifndef RMQ_RESOLVER_H
#define RMQ_RESOLVER_H

#include <netdb.h>

#include "base/error.h"

struct resolver;

/* Takes the lookup of this host and port from the list `kept', or else starts a new one. */
struct resolver	*resolver_start(struct resolver **kept, const char *host, uint16_t port, struct rmq_error *e);
void		 resolver_keep(struct resolver **kept, struct resolver *r);	/* adds r to the list */
bool		 resolver_is_pending(const struct resolver *r);
int		 resolver_fd(const struct resolver *);	/* of a pending lookup; readable when the answer is there */
/* 1: an answer, to be freed with resolver_free(); 0: not yet; -1: there is no such host */
int		 resolver_answer(struct resolver *, const struct addrinfo **, struct rmq_error *);
void		 resolver_free(struct resolver *);	/* also a pending lookup, or a whole list */

#endif
