/* SPDX-License-Identifier: MIT */
/* routing - how each type of exchange treats the binding keys that are given with -r */
#ifndef EXPECT_ROUTING_H
#define EXPECT_ROUTING_H

#include <rmq.h>

#include "tool/opt.h"

enum routing {
	ROUTING_UNKNOWN,
	ROUTING_EXACT,		/* direct exchange: keys must be equal, so wildcards do not work */
	ROUTING_IGNORES_KEYS,	/* fanout or headers exchange: our queue gets every message */
	ROUTING_BY_BROKER	/* topic exchange or a plugin's type: the broker does the matching */
};

enum routing routing_of_type(const char *type);	/* the exchange's type, or NULL if it is unknown */

/* Whether any binding key has a wildcard.  Also true for an empty list, which stands for "#". */
bool	routing_needs_patterns(const struct opt_list *keys);
/* Whether any binding key matches the routing key as on a topic exchange.  An empty list matches everything. */
bool	routing_matches(const struct opt_list *keys, struct rmq_bytes routing_key);
/* Returns the first key with a wildcard inside a word, as in "order*", which brokers take literally; or NULL. */
const char *routing_find_glob(const struct opt_list *keys);
/* Whether a key with a wildcard inside a word, such as "order*", would match if it were a shell glob. */
bool	routing_matches_as_glob(const struct opt_list *keys, struct rmq_bytes routing_key);

#endif
