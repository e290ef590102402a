/* SPDX-License-Identifier: MIT */
/* hidden - finds the program that a shell would run if one of our links were not in PATH */
#ifndef BUNDLE_HIDDEN_H
#define BUNDLE_HIDDEN_H

#include <limits.h>

/*
 * Returns true, and sets `hidden', if the link is the first program of its name in PATH and a different one follows.
 * The link's path must contain a slash.
 */
bool	hidden_find(const char *link, char hidden[PATH_MAX]);

#endif
