/* SPDX-License-Identifier: MIT */
/* text - string and JSON helpers for API requests and listings.  All exit with status 71 if memory runs out. */
#ifndef MANAGEMENT_TEXT_H
#define MANAGEMENT_TEXT_H

#include <jansson.h>
#include <stdio.h>

/* A string that is built with stdio. */
struct text {
	FILE	*out;
	char	*data;
	size_t	 len;
};

void	*text_check(void *allocation);		/* returns its argument, or exits if that is NULL */
FILE	*text_open(struct text *text);
char	*text_close(struct text *text);		/* returns the finished string, which the caller frees */

/* Replaces json_loadb(), which reports a lack of memory as a syntax error. */
json_t	*text_parse(const char *json, size_t len, size_t flags, json_error_t *error);

/* These three add `value' to a JSON object or array, and take over the caller's reference. */
void	 text_set(json_t *object, const char *name, json_t *value);
void	 text_append(json_t *array, json_t *value);
void	 text_insert(json_t *array, size_t index, json_t *value);

bool	 text_is_true(const json_t *object, const char *name);
const char *text_member(const json_t *object, const char *name);	/* the string member `name', or "" if absent */

/*
 * Prints a column's value.  For a terminal, all control characters are escaped; otherwise only tabs and line ends,
 * which would shift the columns.
 */
void	 text_print(const char *field, bool terminal);
void	 text_print_json(json_t *value, bool terminal);	/* prints the value on one line, and releases it */

#endif
