/* SPDX-License-Identifier: MIT */
/* See words.h. */

#include <stdlib.h>
#include <string.h>

#include "tool/words.h"

static const char blanks[] = " \t";

bool
words_are_none(const char *text)
{
	return text[strspn(text, blanks)] == '\0';
}

/* At most one word for every two bytes. */
char **
words_split(char *text)
{
	char **words = calloc(strlen(text) / 2 + 2, sizeof *words), *word;
	size_t n = 0;

	while (words != NULL && (word = strsep(&text, blanks)) != NULL)
		if (*word != '\0')
			words[n++] = word;
	return words;
}
