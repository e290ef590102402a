/* SPDX-License-Identifier: MIT */
/* See content.h. */
#include "message/pairs.h"
#include "worker/outcome/content.h"

struct content_options content_options;

const char *
content_add_header(const struct opt *o, char *arg)
{
	(void)o;
	return pairs_add(&content_options.headers, arg);
}

bool
content_is_given(void)
{
	return content_options.type != NULL || content_options.encoding != NULL || content_options.headers != NULL;
}

struct rmq_table *
content_apply(struct rmq_properties *p)
{
	struct rmq_table *headers = rmq_table_copy(p->headers);

	if (headers == NULL || !rmq_table_merge(headers, content_options.headers)) {
		rmq_table_free(headers);
		return NULL;
	}
	p->content_type = rmq_bytes(content_options.type);
	p->content_encoding = rmq_bytes(content_options.encoding);
	p->headers = headers;
	return headers;
}
