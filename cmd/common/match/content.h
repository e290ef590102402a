/* SPDX-License-Identifier: MIT */
/*
 * content - what a compressed body contains, decompressed at most once for all conditions
 *
 * The body's first bytes decide, not its content-encoding: Celery names its compression in a header, and the property
 * can outlive a transform.
 */
#ifndef MATCH_CONTENT_H
#define MATCH_CONTENT_H

#include <rmq.h>

/* All zero is ready for the first message. */
struct content {
	bool		 is_read;	/* the next two members describe the current message */
	struct rmq_bytes text;		/* NULL data unless the body is gzip or zlib, and could be decompressed */
	/* Why the body's text cannot all be seen, as words that follow "the body is"; or NULL. */
	const char	*problem;
	struct rmq_buffer storage;
};

/* False for an operand that is empty, is not UTF-8 or has a control character: it is meant for the body's bytes. */
bool	content_applies_to(struct rmq_bytes operand);
/* Examines the current message's body, unless that was done already.  Exits with 71 if memory runs out. */
void	content_read(struct content *content, struct rmq_bytes body);

/* Call before each further message. */
static inline void
content_reset(struct content *content)
{
	*content = (struct content){ .storage = content->storage };
}

#endif
