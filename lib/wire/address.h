/* SPDX-License-Identifier: MIT */
/* address - decides whether a connection that got no greeting tries its host's next address, and which error counts */
#ifndef RMQ_ADDRESS_H
#define RMQ_ADDRESS_H

#include "wire/connection.h"

/* Both return true if the next address is being tried.  Otherwise they drop the connection, and `error' says why. */
bool	address_next(struct connection *c);		/* call after setting `error' */
bool	address_unreachable(struct connection *c);	/* call after the transport has set `cause' */

/* Returns when an address that has sent nothing is given up for the next one, or INT64_MAX. */
int64_t	address_greeting_deadline(const struct connection *c);

#endif
