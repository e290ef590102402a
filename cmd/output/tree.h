/* SPDX-License-Identifier: MIT */
/* tree - headers for a person, from the JSON of rmq_table_json(), whose type wrappers are left out */
#ifndef OUTPUT_TREE_H
#define OUTPUT_TREE_H

#include <stdint.h>

#include "output/output.h"

struct json_t;		/* jansson's */

struct json_t *tree_unwrap(struct json_t *value);	/* 5 for {"$int32":5}; any other value, or NULL, as it is */
void	tree_put_time(struct output *out, int64_t epoch);	/* in UTC */
/* A new line with a name, up to where a value of one line starts. */
void	tree_put_name(struct output *out, struct rmq_bytes name, int indent);
void	tree_put_table(struct output *out, struct json_t *table, int indent);	/* starts each entry on a new line */

#endif
