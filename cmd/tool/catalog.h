/* SPDX-License-Identifier: MIT */
/* catalog - the list of programs and their aliases, for rmq(1) */
#ifndef CATALOG_H
#define CATALOG_H

#include <stdbool.h>
#include <stddef.h>

/* Returns the name of a program or alias, in which the word may have "_" for "-"; or NULL. */
const char *catalog_find(const char *word);

/* Writes the names that an unknown word resembles; false if there is none. */
bool	catalog_suggest(const char *word, char *text, size_t size);

/* The texts for .about and .commands of struct tool. */
const char *catalog_overview(void);
const char *catalog_completions(void);

#endif
