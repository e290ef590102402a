/* SPDX-License-Identifier: MIT */
/* glob - shell patterns, matched by fnmatch(3) in memory that does not grow with the text */
#ifndef MATCH_GLOB_H
#define MATCH_GLOB_H

#include <rmq.h>

bool	glob_matches(struct rmq_bytes text, const char *pattern);	/* the text may be binary */

#endif
