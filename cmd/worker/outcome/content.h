/* SPDX-License-Identifier: MIT */
/* content - what -C, -E and -H say about the messages that are made of a job's output: replies and forwarded ones */
#ifndef CONTENT_H
#define CONTENT_H

#include <rmq.h>

#include "tool/opt.h"

struct content_options {
	const char	*type, *encoding;
	struct rmq_table *headers;
};

extern struct content_options content_options;
opt_set	content_add_header;
bool	content_is_given(void);
/*
 * Sets the content type, the encoding and the headers, which replace those of the same name.  Returns the new table of
 * headers, which the caller may change and must free; NULL: no memory.
 */
struct rmq_table *content_apply(struct rmq_properties *properties);

#endif
