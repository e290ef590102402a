/* SPDX-License-Identifier: MIT */
/* key - with --key-delimiter, each record is a routing key, the delimiter and the body */
#ifndef PUBLISH_KEY_H
#define PUBLISH_KEY_H

#include "input/input.h"
#include "publish/publish.h"

/*
 * Makes the target split each record before its own preparation, or exits 64 if the options conflict.
 * default_key is for records without the delimiter; if it is NULL, they are bad records.
 */
void	key_start(struct target *target, const char *default_key);
/* Warns, once in a run, if the key that was split from the latest record is probably not the one that was meant. */
void	key_check(const struct input *in, struct rmq_bytes key);
/* Whether the record is an empty line for which there is no key. */
bool	key_skips(struct rmq_bytes record);

#endif
