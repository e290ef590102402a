/* SPDX-License-Identifier: MIT */
/* words - a command that is the value of an option: blanks separate its words, and quotes mean nothing */
#ifndef WORDS_H
#define WORDS_H

bool	  words_are_none(const char *text);
/* Cuts the text up, in its place.  An array that ends with NULL, to be freed; NULL: no memory. */
char	**words_split(char *text);

#endif
