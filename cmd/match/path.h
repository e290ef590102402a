/* SPDX-License-Identifier: MIT */
/*
 * path - a path into a JSON value, written as in jq(1)
 *
 *	.  .total  .customer.name  .items[0].id  .items.0.id  .[2]  ."any name"  .["any name"]
 *
 * A step also enters a string that holds a JSON object or array.
 */
#ifndef MATCH_PATH_H
#define MATCH_PATH_H

#include <rmq.h>

/* All zero is ".", the value itself. */
struct path {
	struct path_step *steps;
	size_t		 count;
};

struct path_position {
	struct rmq_bytes value;		/* from scan.h; absent if the path leads nowhere */
	bool		 tagged;	/* it is part of a header, where {"$int32":5} is a number */
	bool		 mismatch;	/* it is absent because a step does not fit the type of its value */
};

bool	path_parse(struct path *path, const char *text);	/* call path_free() even if it fails */
bool	path_is_valid(const char *text);
void	path_free(struct path *path);
/* The result borrows from the start, and from the path until its next use. */
struct path_position path_find(struct path *path, struct path_position start);
/* The object or array that a step would enter, or an absent value.  Borrows from the value or the storage. */
struct path_position path_container(struct path_position at, struct rmq_buffer *storage);
bool	path_has_type_tag(struct path_position at);

#endif
