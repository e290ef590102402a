/* SPDX-License-Identifier: MIT */
/* key - finds the routing key in each input record, for --key-delimiter and --routing-key-from */
#ifndef PUBLISH_KEY_H
#define PUBLISH_KEY_H

#include "input/input.h"
#include "publish/publish.h"

/*
 * Installs the search ahead of the target's own prepare callback, or exits with status 64 if options conflict.
 * Records without a key get default_key; if that is NULL, they are invalid.
 */
void	key_start(struct target *target, const char *default_key);
/* Warns, once per run, if the routing key of the latest record looks like a mistake, such as a quoted CSV field. */
void	key_check(const struct input *in, struct rmq_bytes key);
/* Whether to skip the record because it is an empty line, and there is no default routing key. */
bool	key_skips(struct rmq_bytes record);
/* Frees the fields of --routing-key-from.  Warns on a terminal of one that no record had, as after a typing error. */
void	key_end(void);

#endif
