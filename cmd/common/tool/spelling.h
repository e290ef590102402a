/* SPDX-License-Identifier: MIT */
/* spelling - how far one word is from another */
#ifndef SPELLING_H
#define SPELLING_H

#include <stddef.h>

/*
 * How many letters have to be put in, left out, replaced, or swapped with their
 * neighbour to make one word of the other.  The beginning of a word is one away
 * from it.  Words of more than 31 bytes are like nothing else.
 */
size_t	spelling_distance(const char *a, size_t alen, const char *b, size_t blen);

/* How far a word of that length may be from what was meant: a third of its letters, and never more than two. */
size_t	spelling_tolerance(size_t len);

/* Those of the words that may have been meant: "delete", "declare or delete"; false: none. */
bool	spelling_near(const char *word, const char *const *words, size_t n, char *text, size_t size);

/* Are two program names equal, when the first may have "_" for "-"? */
bool	spelling_same_name(const char *a, const char *b);

#endif
