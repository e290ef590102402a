/* SPDX-License-Identifier: MIT */
/* tree - where an exchange's messages go, drawn for a terminal */
#ifndef TREE_H
#define TREE_H

#include <jansson.h>

/* `exchanges' is from routes_fetch().  Bound exchanges are expanded in turn, each once, so a cycle ends. */
void	tree_print(const json_t *exchanges, const char *root);

#endif
