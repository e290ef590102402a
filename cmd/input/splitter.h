/* SPDX-License-Identifier: MIT */
/*
 * splitter - finds where the objects of a JSON stream begin and end
 *
 * The stream is JSON Lines, pretty-printed objects, arrays of objects, or a mix of these.  Only strings and brackets
 * are tracked; jansson parses each record afterwards, but cannot be fed from a descriptor that must not block.
 *
 * Anything else is a malformed record.  It ends with its first line or, if that line is a lone "{", before the next
 * line that is not indented under it, so that the records after it are still found.
 */
#ifndef SPLITTER_H
#define SPLITTER_H

#include <stdbool.h>
#include <stddef.h>

/* The bytes that have been read and not consumed. */
struct splitter_text {
	const char	*data;
	size_t		 len;
	bool		 final;		/* no more will follow */
};

enum splitter_state {
	SPLITTER_BETWEEN,		/* no record has begun */
	SPLITTER_OBJECT,
	SPLITTER_STRING,
	SPLITTER_ESCAPE,
	SPLITTER_TRAILER,		/* after the closing brace */
	SPLITTER_MALFORMED,
	SPLITTER_DONE
};

/* Starts zeroed. */
struct splitter {
	enum splitter_state state;
	bool		 in_array;	/* the only state that is carried from record to record */
	size_t		 scanned;	/* bytes that belong to the record so far */
	size_t		 trailer;	/* how many of them only separate it from the next one */
	size_t		 unexpected;	/* SPLITTER_MALFORMED: index of the byte that showed it */

	size_t		 indent;
	unsigned	 depth;
	char		 previous;	/* the last byte outside strings that was not white space */
	bool		 pretty;	/* the first line is a lone "{" */
};

/* Returns how many leading bytes only separate records; the caller drops them.  For SPLITTER_BETWEEN. */
size_t	splitter_find_start(struct splitter *s, struct splitter_text text);
/* Continues to scan the record that the text starts with.  true: it is complete, and .scanned bytes long. */
bool	splitter_find_end(struct splitter *s, struct splitter_text text);
/* The caller has dropped the .scanned bytes: a complete record, or a part of one. */
void	splitter_consumed(struct splitter *s);

#endif
