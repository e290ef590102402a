/* SPDX-License-Identifier: MIT */
/*
 * firstline - the regular expression of --multiline, which recognizes the first line of a message
 *
 * It is a POSIX extended expression with some of Perl's syntax: \d, \s, \w, \t and \xHH, outside brackets also \D, \S
 * and \W, a backslash before punctuation, lazy repetitions, named and non-capturing groups, and the slashes of /^.../.
 * It is matched on bytes in every locale.
 */
#ifndef INPUT_FIRSTLINE_H
#define INPUT_FIRSTLINE_H

#include <rmq.h>

enum { FIRSTLINE_MAX = 4096 };	/* only this many leading bytes of a line are matched */

struct firstline;

/* Exits with a message if the pattern is invalid or memory runs out. */
struct firstline *firstline_compile(const char *pattern);
/* Matches a line that is given without its newline.  A final CR is ignored, and NUL counts as a control character. */
bool	firstline_matches(const struct firstline *firstline, struct rmq_bytes line);
void	firstline_free(struct firstline *firstline);	/* accepts NULL */

#endif
