/* SPDX-License-Identifier: MIT */
/* catalog - the programs, their aliases and the help topics, for rmq(1) */
#ifndef CATALOG_H
#define CATALOG_H

#include <stddef.h>

/* The summary of "rmq ping", which is a command of rmq and not a program. */
#define CATALOG_PING	"wait until the broker answers"

/* Returns the program or alias that the word names, or NULL.  The word may have "_" in place of "-". */
const char *catalog_find(const char *word);

/* Returns the program that an alias stands for; any other name is returned unchanged. */
const char *catalog_program(const char *name);
/* Returns the name of a help topic's manual page if it is irregular; any other word is returned unchanged. */
const char *catalog_page(const char *word);
/* Returns advice for a word that is a command of another tool, such as "consume"; otherwise NULL. */
const char *catalog_hint(const char *word);

/* Writes to `text' the program or topic names that resemble a misspelled word.  Returns false if there are none. */
bool	catalog_suggest(const char *word, bool with_topics, char *text, size_t size);

/* These return the list of programs, formatted for "rmq --help" and for shell completion. */
const char *catalog_overview(bool with_topics);
const char *catalog_completions(bool with_topics);
/* Returns the help topic that covers a subject such as "contexts"; any other word is returned unchanged. */
const char *catalog_topic(const char *word);
bool	catalog_has_page(const char *word);	/* whether "rmq help WORD" has a page to show */

#endif
