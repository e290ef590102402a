/* SPDX-License-Identifier: MIT */
/*
 * selector - names one value of a message
 *
 *	body			the whole body
 *	.customer.id		a path into a JSON body, which may be compressed; see path.h and content.h
 *	NAME			a property or else a header; see message/field.h
 *	x-death[0].count	a path into a header, unless the message has a header of this whole name
 *	header:NAME		a header, even if NAME would mean something else
 *	header:"NAME"		a header with any name, as a JSON string; "header:" may be left out
 *	regex:PATTERN		the first group of the first match in the body's content, or without groups the match
 */
#ifndef MATCH_SELECTOR_H
#define MATCH_SELECTOR_H

#include <rmq.h>

#include "match/content.h"
#include "match/path.h"
#include "match/similar.h"
#include "message/field.h"
#include "tool/opt.h"

struct selector {
	enum { SELECTOR_FIELD, SELECTOR_BODY, SELECTOR_PATH, SELECTOR_REGEX } kind;
	char		*name;		/* the field's name as the user wrote it */
	struct field	 field;
	struct path	 path;		/* the path into the body, or into the header that "root" names */
	struct regexp	*regexp;
	struct rmq_buffer root;		/* for a name like x-death[0].count: its header, x-death, in the last message */
	struct rmq_buffer header;	/* storage for a quoted header name, decoded */
	struct rmq_buffer json, text;	/* storage for the last value */
	bool		 literal;	/* the name has quotes or header:, so it is never taken for a typing error */
	bool		 fields_only;
	bool		 ambiguous;	/* the name may be a mistake, such as payload.id for .id */
	bool		 bad_path;	/* what follows "root" in the name is not a path */
	/* The user was warned that a property or the body hides a header of this name. */
	bool		 warned;
	/* After SELECTED_NOT_JSON: why the body may still be JSON, in words that follow "the body is"; or NULL. */
	const char	*unreadable;
	bool		 not_utf8;	/* after SELECTED_NOT_JSON: the body's text is not even UTF-8 */
	bool		 found;		/* some message has had the field */
	uint64_t	 misses;	/* the number of messages that lacked the field before any had it */
	/* The most similar field in messages that lacked this one, for "did you mean". */
	struct similar	 nearest;
	struct similar	 meant;		/* what selector_is_misspelt() last found */
};

struct selector_value {
	enum {
		SELECTED_NOTHING,
		SELECTED_NOT_JSON,	/* the selector is a path, and the body is not JSON */
		SELECTED_MISMATCH,	/* a step of the path does not fit the type of its value */
		SELECTED_STRING,
		SELECTED_SCALAR,	/* a number, a boolean, a time, or null in a body */
		SELECTED_STRUCTURE	/* an object, a table, an array, or a void header */
	} kind;
	struct rmq_bytes text;	/* a string without its quotes, or another value as compact JSON; or NULL data */
	struct rmq_bytes json;		/* the value as JSON, if it is a structure or found by a path; else NULL data */
	bool		 time;		/* the value is a timestamp; its text ends with a NUL */
};

struct selector_list {
	struct selector	*items;
	size_t		 count;
};

/* The length of text up to the first of the delimiters that is outside a quoted name. */
size_t	selector_span(const char *text, const char *delimiters);
/*
 * Returns NULL, or what is wrong; call selector_free() in both cases.  Surrounding blanks are ignored.  With
 * fields_only, every name is that of a property or header.
 */
const char *selector_parse(struct selector *selector, const char *text, size_t len, bool fields_only);
/* The same for a field that takes the rest of its argument, and so can also be regex:PATTERN. */
const char *selector_parse_last(struct selector *selector, const char *text);
bool	selector_is_regex(const char *text);
void	selector_init_nested(struct selector *selector, const char *name);	/* only for selector_get_nested() */
void	selector_free(struct selector *selector);
/* Option handler: replaces a struct selector_list with the argument's FIELD[,FIELD...]. */
opt_set	selector_set_list;

/*
 * Gets the value from a message; it is valid while the message is, until any selector's next use.  The properties may
 * be NULL.
 */
struct selector_value selector_get(struct selector *selector, const struct rmq_properties *properties,
	    const struct rmq_delivery *delivery);
/* The same, with the caller's content for this message.  If that is NULL, a path sees only the body's bytes. */
struct selector_value selector_read(struct selector *selector, const struct rmq_properties *properties,
	    const struct rmq_delivery *delivery, struct content *content);
/* After SELECTED_NOT_JSON: returns an evident cause in the form " (it is ...)", or else "".  The memory is static. */
const char *selector_explain(const struct selector *selector);
/* Like selector_get(), but only for a path into a header, such as x-death[0].count.  Puts that header in "root". */
struct selector_value selector_get_nested(struct selector *selector, const struct rmq_properties *properties);
/*
 * For a message that lacks the field: whether it has one that differs only in case, separators or a leading dot.  With
 * `typos', a name with a typing error counts too, until some message has had the field itself.
 */
bool	selector_is_misspelt(struct selector *selector, bool typos, const struct rmq_properties *properties,
	    const struct rmq_delivery *delivery);
/* For the end of a run: warns if messages were examined and none had the field. */
void	selector_report(const struct selector *selector);

#endif
