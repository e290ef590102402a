/* SPDX-License-Identifier: MIT */
/* search - finds headings and options in a Markdown page of the manual */
#ifndef BUNDLE_SEARCH_H
#define BUNDLE_SEARCH_H

/*
 * Prints each heading and option that has all the words, after the command that opens the page.  The words end with
 * NULL.  Each matches the start of a word, whatever its case, hyphens and plural ending.  Returns false for no match.
 */
bool	search_page(const char *name, const char *text, char *const words[]);

#endif
