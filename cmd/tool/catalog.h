/* SPDX-License-Identifier: MIT */
/* catalog - the programs, their aliases and the help topics, for rmq(1) */
#ifndef CATALOG_H
#define CATALOG_H

#include <stdbool.h>
#include <stddef.h>

/* Returns the name of a program or alias, in which the word may have "_" for "-"; or NULL. */
const char *catalog_find(const char *word);

const char *catalog_program(const char *name);	/* the program of an alias, or else the name */
const char *catalog_page(const char *word);	/* the manual page of a topic, or else the word */
const char *catalog_hint(const char *word);	/* what to use instead of another tool's command, or NULL */

/* Writes the names that an unknown word resembles; false if there is none. */
bool	catalog_suggest(const char *word, bool with_topics, char *text, size_t size);

/* The texts for .about and .commands of struct tool. */
const char *catalog_overview(bool with_topics);
const char *catalog_completions(bool with_topics);
/* The topic that covers a subject such as "contexts"; otherwise the word itself. */
const char *catalog_topic(const char *word);
bool	catalog_has_page(const char *word);	/* is it a program, an alias, a topic or such a subject? */

#endif
