/* SPDX-License-Identifier: MIT */
/*
 * lookup - optional reads from the management API
 *
 * A request is not retried, and none is sent once the API has failed to respond or its deadline has passed.  Each
 * function returns a new reference: JSON null if the answer is unknown, and JSON false if there is no such object.
 */
#ifndef LOOKUP_H
#define LOOKUP_H

#include <jansson.h>

enum { LOOKUP_MAX_ROWS = 500 };	/* the most rows that lookup_containing() returns */

json_t	*lookup_row(const char *resource, const char *name, const char *query);
/* Name and suffix may be NULL. */
json_t	*lookup_list(const char *resource, const char *name, const char *suffix);
/* Lists the objects whose names contain `substring', without their statistics. */
json_t	*lookup_containing(const char *resource, const char *substring);
/* Reads an object that belongs to no virtual host, such as "overview".  `name' may be NULL. */
json_t	*lookup_global(const char *resource, const char *name, const char *query);
json_t	*lookup_health(const char *check);

bool	 lookup_is_available(void);	/* whether the API answers this user; only the first call asks it */
const char *lookup_failure(void);	/* the reason for which the last failed lookup failed */
bool	 lookup_timed_out(void);	/* whether a lookup failed because it ran out of time */

#endif
