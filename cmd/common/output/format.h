/* SPDX-License-Identifier: MIT */
/*
 * format - how one message is printed, compiled once
 *
 * The letters are a table in format.c; rmq-tools(7) says what they print, and
 * that \n \t \r \0 \\ \xNN stand for bytes.  The bytes of the format are the
 * user's; what comes out of the message is shown, not added (see output.h).
 */
#ifndef FORMAT_H
#define FORMAT_H

#include <stddef.h>

#include <rmq.h>

#include "message/field.h"
#include "output/output.h"

struct format_piece {
	const struct format_letter *letter;	/* NULL: text */
	struct field	 field;		/* of some letters */
	struct selector	*nested;	/* of %{NAME} */
	struct selector	*path;		/* if NAME begins with a dot, like a path into a JSON body */
	size_t		 width;		/* at least: blanks before it, */
	bool		 left;		/* or behind */
	const char	*text;
	size_t		 len;
};

struct format {
	struct format_piece *pieces;
	size_t		 npieces;
	char		*text;		/* of all pieces */
	bool		 properties;	/* it shows some: they must be decoded */
	bool		 routing;	/* it shows the exchange or key, which a copy keeps in its headers */
	struct rmq_buffer json;		/* empty between two messages */
};

/* One message, as a format needs it. */
struct received {
	const struct rmq_delivery *delivery;
	const struct rmq_properties *properties;	/* NULL: none, or not decoded */
	const char	*queue;
	const char	*argument;	/* for the placeholder of a label */
};

/* false and what is wrong with it; format_free() is due all the same. */
bool	format_compile(struct format *, const char *spec, char *why, size_t size);
void	format_free(struct format *);
void	format_report(const struct format *format);	/* warns of each path that no message had */
int	format_last_byte(const struct format *format);	/* -1 unless the format ends with literal text */
/* Whether a specification has no field with a value in this message, or no field at all if `r' is NULL. */
bool	format_is_only_text(const char *spec, const struct received *r);
void	format_put(struct format *, const struct received *, struct output *);
/*
 * The same, but newlines in the body are never escaped, and each line after the first begins with the tag.  Returns
 * true if the output ends with a newline.
 */
bool	format_put_lines(struct format *format, const struct received *r, const char *tag, struct output *out);

/* A label is a prefix for lines.  The placeholder, unless it is NULL, stands for received.argument. */
bool	format_compile_label(struct format *format, const char *spec, const char *placeholder, char *why, size_t size);
/* Appends the label, with each value from the message shortened and always escaped.  False: no memory. */
bool	format_label(struct format *format, const struct received *r, bool terminal, struct rmq_buffer *label);

#endif
