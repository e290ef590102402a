/* SPDX-License-Identifier: MIT */
/* plural - the ending of a counted noun, as in "%zu message%s" */
#ifndef PLURAL_H
#define PLURAL_H

#include <stdint.h>

static inline const char *
plural(uint64_t count)
{
	return count == 1 ? "" : "s";
}

#endif
