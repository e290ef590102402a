/* SPDX-License-Identifier: MIT */
/* topic - the patterns of a topic exchange: "*" is one word, "#" any number.  Keys have at most 255 bytes. */
#ifndef MESSAGE_TOPIC_H
#define MESSAGE_TOPIC_H

#include <rmq.h>

enum topic_relation {
	TOPIC_MATCHES,	/* `other' is a routing key that the pattern matches */
	TOPIC_OVERLAPS,	/* `other' is a pattern too, and some routing key matches both */
	/*
	 * The pattern matches every key that the pattern `other' matches.  Rare cases such as "*.#" and "#.a" are
	 * missed.
	 */
	TOPIC_COVERS
};

bool	topic_has_wildcard(const char *pattern);
bool	topic_compare(const char *pattern, enum topic_relation relation, struct rmq_bytes other);

#endif
