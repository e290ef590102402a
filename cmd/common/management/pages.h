/* SPDX-License-Identifier: MIT */
/* pages - fetches a whole list from the management API, which returns at most 500 rows per request */
#ifndef PAGES_H
#define PAGES_H

#include <jansson.h>
#include <stdint.h>

/*
 * Returns an object that maps names to rows, in the broker's order, for the names that match `glob' (NULL: all).  A
 * query that selects columns must include "name" and "vhost".
 */
json_t	*pages_fetch(const char *resource, const char *query, const char *glob);
/* Like pages_fetch(), but also includes a row whose name is literally `glob'. */
json_t	*pages_match(const char *resource, const char *query, const char *glob);
json_t	*pages_with_prefix(const char *resource, const char *query, const char *prefix);
json_t	*pages_find(const char *resource, const char *query, const char *name);	/* the named row, or NULL */

/* Fetches all rows in a single request, which is abandoned at the rmq_now() time `end'.  Returns NULL on failure. */
json_t	*pages_try(const char *resource, const char *query, int64_t end);
/* Lists rows that may match the globs or names, until a page fails or takes half of the time up to `deadline'. */
json_t	*pages_try_matching(const char *resource, const char *query, char **globs, int max_pages, int64_t deadline);

#endif
