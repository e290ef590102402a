/* SPDX-License-Identifier: MIT */
/* pattern - the braces of a glob, which fnmatch(3) does not know and glob(3) knows only on some systems */
#ifndef PATTERN_H
#define PATTERN_H

#include <stdbool.h>

typedef bool pattern_visitor(const char *pattern, void *arg);

bool	pattern_is_glob(const char *text);
/* Visits "a.log" and "old/a.log" for "{,old/}a.log".  false: a visit failed, or errno is E2BIG or ENAMETOOLONG. */
bool	pattern_expand(const char *pattern, pattern_visitor *visit, void *arg);

#endif
