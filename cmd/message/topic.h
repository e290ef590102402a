/* SPDX-License-Identifier: MIT */
/* topic - the patterns of a topic exchange: "*" is one word, "#" any number.  Keys have at most 255 bytes. */
#ifndef MESSAGE_TOPIC_H
#define MESSAGE_TOPIC_H

#include <rmq.h>

enum topic_relation {
	TOPIC_MATCHES,	/* the other operand is a routing key */
	TOPIC_OVERLAPS,	/* it is a pattern, and some key matches both */
	TOPIC_COVERS	/* it is a pattern whose keys all match; misses rare cases such as "*.#" and "#.a" */
};

bool	topic_has_wildcard(const char *pattern);
bool	topic_compare(const char *pattern, enum topic_relation relation, struct rmq_bytes other);

#endif
