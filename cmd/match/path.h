/* SPDX-License-Identifier: MIT */
/*
 * path - a path into a JSON value, written as in jq(1)
 *
 *	.  .total  .customer.name  .items[0].id  .[2]  ."any name"  .["any name"]
 */
#ifndef MATCH_PATH_H
#define MATCH_PATH_H

#include <rmq.h>

/* All zero is ".", the value itself. */
struct path {
	struct path_step *steps;
	size_t		 count;
};

bool	path_parse(struct path *path, const char *text);	/* call path_free() even if it fails */
void	path_free(struct path *path);
/* Takes a value from scan.h; the result is absent if the path leads nowhere. */
struct rmq_bytes path_find(const struct path *path, struct rmq_bytes value);

#endif
