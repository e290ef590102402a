/* SPDX-License-Identifier: MIT */
/* tag - the prefix that --tag and --tagstring put before each line of a job's output */
#ifndef WORKER_TAG_H
#define WORKER_TAG_H

#include "output/format.h"

struct tag {
	struct format	 format;
	bool		 is_label;	/* plain --tag */
	struct rmq_buffer text;
};

/* What a tag is made of.  A batch gets the tag of its first message, and "+N" for the others. */
struct tag_source {
	struct received	 message;	/* its `argument' is that of -I, or else the label */
	const char	*label;		/* the message's id, or else its routing key */
	size_t		 others;
};

/* `spec' is that of --tagstring, or NULL for --tag; `placeholder' is that of -I, or NULL.  Exits if it is malformed. */
void	tag_compile(struct tag *tag, const char *spec, const char *placeholder);
/* Returns the prefix, which is valid until the next call.  `escape' makes it safe for a terminal. */
const char *tag_format(struct tag *tag, const struct tag_source *source, bool escape);
void	tag_free(struct tag *tag);	/* accepts all zero */

#endif
