/* SPDX-License-Identifier: MIT */
/* tree - draws the bindings that lead from an exchange to its queues, for a terminal */
#ifndef TREE_H
#define TREE_H

#include <jansson.h>

/*
 * Draws the tree of the exchange `root'; `exchanges' is from routes_fetch().  Each exchange's bindings are shown only
 * once, which also ends cycles: `expanded' is an object, empty at first, that collects those names across calls.
 *
 * A binding with a "note" member is printed after that text, and is not followed.  A note can also stand alone.
 * A "remark" member is printed after the binding's arguments.
 */
void	tree_print(const json_t *exchanges, const char *root, json_t *expanded);

#endif
