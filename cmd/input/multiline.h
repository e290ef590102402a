/* SPDX-License-Identifier: MIT */
/*
 * multiline - finds where a record of several lines ends
 *
 * It ends before a line that the pattern matches or that would make it too long, and at the end of the input.  Until
 * then its lines stay in the input's buffer, so the input's position is always between two records.
 */
#ifndef INPUT_MULTILINE_H
#define INPUT_MULTILINE_H

#include "input/firstline.h"
#include "input/splitter.h"

enum { MULTILINE_MAX = 1 << 20 };	/* bytes up to which lines are joined */

/* The record at the start of the text.  Starts zeroed. */
struct multiline {
	size_t		 len;		/* of its whole lines so far, with their newlines */
	size_t		 lines;
	size_t		 scanned;	/* the next newline is not before this index */
	bool		 ended;		/* the caller may set it if there are lines */
	bool		 split;		/* it has ended only because of its length */
};

/* Continues to scan the record.  true: it has ended.  Only a single line can be longer than `limit'. */
bool	multiline_find_end(struct multiline *m, const struct firstline *pattern, size_t limit,
	    struct splitter_text text);

#endif
