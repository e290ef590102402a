/* SPDX-License-Identifier: MIT */
/* pages - a whole list from the management API, which hands out at most 500 rows at a time */
#ifndef PAGES_H
#define PAGES_H

#include <jansson.h>
#include <stdint.h>

/*
 * An object from name to row, in the broker's order, of the rows whose name matches `glob' (NULL: all).  A query that
 * selects columns must include "name" and "vhost".
 */
json_t	*pages_fetch(const char *resource, const char *query, const char *glob);
json_t	*pages_match(const char *resource, const char *query, const char *glob);	/* also a row named `glob' */
json_t	*pages_with_prefix(const char *resource, const char *query, const char *prefix);
json_t	*pages_find(const char *resource, const char *query, const char *name);	/* one row, or NULL */

/* All rows, in a single request that is given up at `end' (see api_request).  NULL if that fails. */
json_t	*pages_try(const char *resource, const char *query, int64_t end);

#endif
