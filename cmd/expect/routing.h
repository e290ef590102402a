/* SPDX-License-Identifier: MIT */
/* routing - what the keys of -r mean on each type of exchange */
#ifndef EXPECT_ROUTING_H
#define EXPECT_ROUTING_H

#include <rmq.h>

#include "tool/opt.h"

enum routing {
	ROUTING_UNKNOWN,
	ROUTING_EXACT,		/* direct: a pattern binds nothing */
	ROUTING_IGNORES_KEYS,	/* fanout and headers: every message arrives */
	ROUTING_BY_BROKER	/* topic, and the types of plugins */
};

/* The type is NULL if it is unknown, as it is for the predefined exchanges. */
enum routing routing_of_exchange(const char *name, const char *type);

bool	routing_needs_patterns(const struct opt_list *keys);	/* also true without keys, which means "#" */
/* As a topic exchange would decide: "*" is one word, "#" any number.  Keys have at most 255 bytes. */
bool	routing_matches(const struct opt_list *keys, struct rmq_bytes routing_key);
/* The first key with a wildcard inside a word, as in "order*", where brokers take it literally; or NULL. */
const char *routing_find_glob(const struct opt_list *keys);
bool	routing_matches_as_glob(const struct opt_list *keys, struct rmq_bytes routing_key);	/* such a key */

#endif
