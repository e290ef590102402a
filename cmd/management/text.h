/* SPDX-License-Identifier: MIT */
/* text - strings for requests and listings.  Everything here exits 71 if memory runs out. */
#ifndef MANAGEMENT_TEXT_H
#define MANAGEMENT_TEXT_H

#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>

/* A string that is built with stdio. */
struct text {
	FILE	*out;
	char	*data;
	size_t	 len;
};

void	*text_check(void *allocation);		/* returns its argument unless that is NULL */
FILE	*text_open(struct text *text);
char	*text_close(struct text *text);		/* to be freed */

void	 text_set(json_t *object, const char *name, json_t *value);	/* these take over the value */
void	 text_append(json_t *array, json_t *value);
void	 text_insert(json_t *array, size_t index, json_t *value);

bool	 text_is_true(const json_t *object, const char *name);
const char *text_member(const json_t *object, const char *name);	/* "" if there is no such string */

/* Safe for a terminal; elsewhere only tabs and line ends are escaped, which would shift the columns. */
void	 text_print(const char *field, bool terminal);
void	 text_print_json(json_t *value, bool terminal);	/* as one line; releases the value */

#endif
