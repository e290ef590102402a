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

/* A parsed path.  A zeroed struct is the path ".", which selects the whole value. */
struct path {
	struct path_step *steps;
	size_t		 count;
};

struct path_position {
	struct rmq_bytes value;		/* the JSON text at this position; NULL data if the path leads nowhere */
	bool		 tagged;	/* the JSON comes from an AMQP header, where {"$int32":5} stands for a number */
	/* There is no value because a step met the wrong type, as .name does in an array. */
	bool		 mismatch;
};

bool	path_parse(struct path *path, const char *text);	/* call path_free() even if it fails */
bool	path_is_valid(const char *text);
void	path_free(struct path *path);
/* Follows the path from start.  The result points into start's text, or into the path until its next use. */
struct path_position path_find(struct path *path, struct path_position start);
/* Returns the object or array at this position, or NULL data.  JSON inside a string is decoded into the storage. */
struct path_position path_container(struct path_position at, struct rmq_buffer *storage);
bool	path_has_type_tag(struct path_position at);

#endif
