/* SPDX-License-Identifier: MIT */
/*
 * abbreviation - the abbreviated long options that the first release accepted
 *
 * That release accepted every unambiguous prefix.  A prefix is resolved against a frozen list of its option names,
 * before the current names are searched, so a new option can neither make it ambiguous nor take it over.
 */
#ifndef ABBREVIATION_H
#define ABBREVIATION_H

#include <stddef.h>

/*
 * If *name and *len (without dashes, not NUL-terminated) abbreviate a long option of `command', such as "send" or
 * "queue declare", replaces them with the option's full name.
 */
void	abbreviation_expand(const char *command, const char **name, size_t *len);

#endif
