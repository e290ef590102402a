/* SPDX-License-Identifier: MIT */
/*
 * context - settings for connections, from a file
 *
 * The file is rmq-tools/config in the folder of the user's configuration.  Each line is a long option without its
 * dashes, "vhost = shop"; those behind a line "[prod]" are for the context of that name, those before the first such
 * line for all.  If a section appears twice, the first is used, with a warning.
 */
#ifndef CONTEXT_H
#define CONTEXT_H

#include "tool/opt.h"

/*
 * Sets the options that were not given; NULL is no context, what is for all alone.  Exits 78 with a message if there is
 * no such context, or the file is wrong; that there is none is nothing to speak of without a context.
 * `is_overridden' is asked before each part of the file is applied, and names further options to skip in it.
 */
void	context_use(const char *name, const struct opt *const *groups, bool (*is_overridden)(const struct opt *o));
void	context_list(void (*visit)(const char *name));	/* instead of context_use() */

#endif
