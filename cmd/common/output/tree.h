/* SPDX-License-Identifier: MIT */
/* tree - prints message headers as an indented tree, from the JSON of rmq_table_json() without its type wrappers */
#ifndef OUTPUT_TREE_H
#define OUTPUT_TREE_H

#include <stdint.h>

#include "output/output.h"

struct json_t;		/* declared here so that this header does not need jansson.h */

/* Returns the value inside a type wrapper, such as 5 for {"$int32":5}.  Anything else, or NULL, is returned as is. */
struct json_t *tree_unwrap(struct json_t *value);
void	tree_put_time(struct output *out, int64_t epoch);	/* prints a Unix time as a date and time in UTC */
/* Starts a new line with "NAME:". */
void	tree_put_name(struct output *out, struct rmq_bytes name, int indent);
void	tree_put_table(struct output *out, struct json_t *table, int indent);	/* starts each entry on a new line */

#endif
