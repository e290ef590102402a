/* SPDX-License-Identifier: MIT */
/*
 * redirect - notice that the shell has taken part of a condition
 *
 * Without quotes, .total>100 arrives as ".total", which tests presence, and standard output is a file named 100.
 */
#ifndef MATCH_REDIRECT_H
#define MATCH_REDIRECT_H

#include "match/condition.h"

/* Warns if the shell seems to have taken the condition's < or > for a redirection; with refuse, exits with EX_USAGE. */
void	redirect_check(const struct condition *condition, bool refuse);

#endif
