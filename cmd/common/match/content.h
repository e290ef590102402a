/* SPDX-License-Identifier: MIT */
/*
 * content - what a compressed body contains, decompressed at most once for all conditions
 *
 * The body's first bytes decide, not its content-encoding: Celery names its compression in a header, and the property
 * can outlive a transform.  A label counts only for formats without a signature, and only if the body is no plain text.
 */
#ifndef MATCH_CONTENT_H
#define MATCH_CONTENT_H

#include <rmq.h>

/* All zero is ready for the first message. */
struct content {
	bool		 is_read;	/* the next three members describe the current message */
	struct rmq_bytes text;		/* NULL data unless the body is gzip or zlib, and could be decompressed */
	/* Why the body's text cannot all be seen, as words that follow "the body is"; or NULL. */
	const char	*problem;
	bool		 is_partial;	/* the problem is only that more may follow the text */
	struct rmq_buffer storage;
};

/* False for an operand that is empty or is not UTF-8: it is meant for the body's bytes. */
bool	content_applies_to(struct rmq_bytes operand);
/*
 * Examines the current message's body, unless that was done already, and returns its content, or else the body itself.
 * The properties may be NULL.  Exits with 71 if memory runs out.
 */
struct rmq_bytes content_read(struct content *content, const struct rmq_properties *properties, struct rmq_bytes body);
/* For callers without a struct content of their own: returns one that is reset, and valid until the next call. */
struct content *content_scratch(void);

/* Call before each further message. */
static inline void
content_reset(struct content *content)
{
	*content = (struct content){ .storage = content->storage };
}

#endif
