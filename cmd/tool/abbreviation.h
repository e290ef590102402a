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
 * Replaces *name and *len (no dashes, not terminated) with the full name, if they are an abbreviation for this
 * command: "send", "queue declare".
 */
void	abbreviation_expand(const char *command, const char **name, size_t *len);

#endif
