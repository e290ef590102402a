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
#include <stdbool.h>

enum { LOOKUP_MAX_ROWS = 500 };	/* of lookup_containing() */

json_t	*lookup_row(const char *resource, const char *name, const char *query);
json_t	*lookup_list(const char *resource, const char *name, const char *suffix);	/* both may be NULL */
json_t	*lookup_containing(const char *resource, const char *substring);	/* rows without statistics */
json_t	*lookup_global(const char *resource, const char *name, const char *query);	/* the name may be NULL */
json_t	*lookup_health(const char *check);

bool	 lookup_is_available(void);	/* the API answers this user; it is asked only once */
const char *lookup_failure(void);	/* why the last unknown answer is unknown */
bool	 lookup_timed_out(void);	/* an answer is unknown for lack of time */

#endif
