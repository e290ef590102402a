/* SPDX-License-Identifier: MIT */
/* firstline - the PCRE2 pattern of --multiline, which recognizes the first line of a message; it matches bytes */
#ifndef INPUT_FIRSTLINE_H
#define INPUT_FIRSTLINE_H

#include <rmq.h>

enum { FIRSTLINE_MAX = 4096 };	/* only this many leading bytes of a line are matched */

struct firstline;

/* Exits with a message if the pattern is invalid or memory runs out. */
struct firstline *firstline_compile(const char *pattern);
/*
 * Matches a line that is given without its newline.  A final CR is ignored.  If PCRE2 gives up, this warns once and
 * returns true, so that the line cannot hide in another message.
 */
bool	firstline_matches(const struct firstline *firstline, struct rmq_bytes line);
void	firstline_free(struct firstline *firstline);	/* accepts NULL */

#endif
