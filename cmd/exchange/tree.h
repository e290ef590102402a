/* SPDX-License-Identifier: MIT */
/* tree - where an exchange's messages go, drawn for a terminal */
#ifndef TREE_H
#define TREE_H

#include <jansson.h>

/*
 * `exchanges' is from routes_fetch().  An exchange's bindings are shown only once, so a cycle ends: `expanded' is an
 * object, empty at first, that collects the names across calls.
 *
 * A binding with the member "note" is shown after that text, and is not followed.  A note can also stand alone.
 */
void	tree_print(const json_t *exchanges, const char *root, json_t *expanded);

#endif
