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

#include <stddef.h>

/* The input bytes that have been read but not yet consumed. */
struct splitter_text {
	const char	*data;
	size_t		 len;
	bool		 final;		/* the input ends after these bytes */
	bool		 skips_nuls;	/* NULs before a record belong to no record */
};

enum splitter_state {
	SPLITTER_BETWEEN,		/* between two JSON records */
	SPLITTER_OBJECT,
	SPLITTER_STRING,
	SPLITTER_ESCAPE,
	SPLITTER_TRAILER,		/* in the white space or comma after a record's closing brace */
	SPLITTER_MALFORMED,
	SPLITTER_DONE
};

/* The scanner's state.  Initialize it to zero. */
struct splitter {
	enum splitter_state state;
	bool		 in_array;	/* inside a top-level JSON array; only this outlasts a record */
	size_t		 scanned;	/* bytes that belong to the record so far */
	size_t		 trailer;	/* trailing bytes of `scanned' that only separate records */
	size_t		 unexpected;	/* in a malformed record, the index of the first offending byte */
	bool		 too_deep;	/* at that byte, objects and arrays were nested to the maximum depth */

	size_t		 indent;
	unsigned	 depth;
	char		 previous;	/* the last byte outside strings that was not white space */
	bool		 pretty;	/* the record is pretty-printed: its first line is a lone "{" */
};

/* In state SPLITTER_BETWEEN, returns the number of separator bytes before the next record; the caller drops them. */
size_t	splitter_find_start(struct splitter *s, struct splitter_text text);
/* Scans on through the record at the start of the text.  Returns true once it is complete; .scanned is its length. */
bool	splitter_find_end(struct splitter *s, struct splitter_text text);
/* Call this after dropping the .scanned bytes from the buffer, whether they were a whole record or a part of one. */
void	splitter_consumed(struct splitter *s);

#endif
