/* SPDX-License-Identifier: MIT */
/* binding_key - recognizes binding keys that were probably meant as a list or as a pattern */
#ifndef MESSAGE_BINDING_KEY_H
#define MESSAGE_BINDING_KEY_H

#include <stddef.h>

#define BINDING_KEY_WILDCARDS "*#+>"	/* those of AMQP, MQTT and NATS */

/* Whether a key has * or # inside a word, as in "order*", where a topic exchange takes them literally. */
bool	binding_key_is_glob(const char *key);
/* On a terminal, warns of the first key that looks like a mistake.  `type' is the exchange's, or NULL if unknown. */
void	binding_key_warn(const char *const *keys, size_t count, const char *type);

#endif
