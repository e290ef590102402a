/* SPDX-License-Identifier: MIT */
/*
 * multiline - finds the end of a message that consists of several input lines, for --multiline
 *
 * The record ends before a line that the pattern matches or that would make it too long, and at the end of the input.
 * Until then its lines stay in the input's buffer, so the input's position is always between two records.
 */
#ifndef INPUT_MULTILINE_H
#define INPUT_MULTILINE_H

#include "input/firstline.h"
#include "input/splitter.h"

enum { MULTILINE_MAX = 1 << 20 };	/* lines are joined into one message up to this many bytes */

/* The state of the search for the end of the first record in the buffer.  Initialize it to zero. */
struct multiline {
	size_t		 len;		/* bytes in the record's complete lines so far, with their newlines */
	size_t		 lines;
	size_t		 scanned;	/* the search for the next newline resumes at this index */
	bool		 ended;		/* the record is complete; the caller may force that if lines > 0 */
	bool		 split;		/* the record was ended by the length limit, not by the pattern */
};

/* Scans on, and returns whether the record has ended.  Only a record of one line can be longer than `limit'. */
bool	multiline_find_end(struct multiline *m, const struct firstline *pattern, size_t limit,
	    struct splitter_text text);

#endif
