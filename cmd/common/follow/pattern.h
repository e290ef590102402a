/* SPDX-License-Identifier: MIT */
/* pattern - expands the braces in a glob, which fnmatch(3) does not support, and glob(3) only on some systems */
#ifndef PATTERN_H
#define PATTERN_H

typedef bool pattern_visitor(const char *pattern, void *arg);

bool	pattern_is_glob(const char *text);
/*
 * Calls `visit' with each expansion, such as "a.log" and "old/a.log" for "{,old/}a.log".  Returns false if a call does,
 * or with errno set to E2BIG or ENAMETOOLONG.
 */
bool	pattern_expand(const char *pattern, pattern_visitor *visit, void *arg);

#endif
