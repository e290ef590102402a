/* SPDX-License-Identifier: MIT */
/*
 * template - builds a name, such as a routing key, from the fields of a message
 *
 *	.level			one field, which may be regex:PATTERN; see selector.h
 *	app.{.svc}.{.level}	text with fields in braces
 *
 * A field's value is inserted as it is.
 */
#ifndef MATCH_TEMPLATE_H
#define MATCH_TEMPLATE_H

#include "match/selector.h"

struct template_part {
	struct rmq_bytes prefix;	/* the text before the field */
	struct selector	 field;
};

struct template {
	const char		*name;		/* as the user wrote it */
	struct template_part	*parts;
	size_t			 count;
	const char		*suffix;	/* the text after the last field */
	struct rmq_buffer	 text;		/* storage for the last result */
};

struct template_result {
	struct rmq_bytes text;		/* valid until the template's next use; NULL data if a field is lacking */
	struct selector	*lacking;	/* the first field that has no string, number or boolean */
	bool		 not_json;	/* that field is a path, and the body is not JSON */
};

/* Returns NULL, or what is wrong; call template_free() in both cases.  The text must outlive the template. */
const char *template_parse(struct template *template, const char *text);
/* The properties may be NULL. */
struct template_result template_fill(struct template *template, const struct rmq_properties *properties,
	    const struct rmq_delivery *delivery);
void	template_free(struct template *template);

#endif
