/* SPDX-License-Identifier: MIT */
/*
 * arguments - of queues that must not lose what is in them
 *
 * What cannot be set, for want of memory, ends the program with a message.
 */
#ifndef ARGUMENTS_H
#define ARGUMENTS_H

#include <rmq.h>

struct rmq_table *arguments_new(const struct rmq_table *from);	/* a copy; of NULL an empty one */
void	arguments_set(struct rmq_table *, const char *name, const char *text);
/* The same, unless there is a string or a number of that name. */
void	arguments_suggest(struct rmq_table *, const char *name, const char *text);
void	arguments_suggest_number(struct rmq_table *, const char *name, int64_t);
/* For a quorum queue: a message stays until another queue has confirmed it. */
void	arguments_suggest_safe_dead_lettering(struct rmq_table *);

#endif
