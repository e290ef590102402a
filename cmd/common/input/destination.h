/* SPDX-License-Identifier: MIT */
/*
 * destination - where a sender's messages go, as the JSON object that its checkpoint stores
 *
 * The object has "vhost", and "queue" or "exchange" unless each envelope names its own.  A virtual host that is not
 * UTF-8 is stored as "vhost_hex".  The host is left out because a cluster has several, and so is the routing key.
 */
#ifndef INPUT_DESTINATION_H
#define INPUT_DESTINATION_H

struct json_t;		/* jansson's */

enum { DESTINATION_TEXT = 1024 };

/* `exchange' and `key' are UTF-8, or NULL if each message has its own.  Returns NULL if memory runs out. */
struct json_t *destination_make(const char *vhost, const char *exchange, const char *key);
bool	destination_is_valid(struct json_t *json);
void	destination_describe(const struct json_t *valid, char text[static DESTINATION_TEXT]);

#endif
