/* SPDX-License-Identifier: MIT */
/* See destination.h. */

#include <jansson.h>
#include <stdio.h>

#include <rmq.h>

#include "input/destination.h"

json_t *
destination_make(const char *vhost, const char *exchange, const char *key)
{
	bool is_queue = exchange != NULL && *exchange == '\0' && key != NULL, is_text = rmq_utf8(rmq_bytes(vhost));
	char hex[2 * UINT8_MAX + 1];

	for (size_t i = 0; !is_text && i < UINT8_MAX && vhost[i] != '\0'; i++)
		snprintf(hex + 2 * i, sizeof "ff", "%02x", (unsigned char)vhost[i]);
	return json_pack(exchange != NULL ? "{s:s, s:s}" : "{s:s}", is_text ? "vhost" : "vhost_hex",
	    is_text ? vhost : hex, is_queue ? "queue" : "exchange", is_queue ? key : exchange);
}

bool
destination_is_valid(json_t *json)
{
	const char *vhost = NULL, *hex = NULL, *queue = NULL, *exchange = NULL;

	if (json_unpack(json, "{s?s, s?s, s?s, s?s !}", "vhost", &vhost, "vhost_hex", &hex, "queue", &queue,
	    "exchange", &exchange) == -1)
		return false;
	return (vhost == NULL) != (hex == NULL) && (queue == NULL || exchange == NULL);
}

static const char *
member(const json_t *json, const char *key)
{
	return json_string_value(json_object_get(json, key));
}

void
destination_describe(const json_t *valid, char text[static DESTINATION_TEXT])
{
	const char *kind = member(valid, "queue") != NULL ? "queue" : "exchange", *name = member(valid, kind);
	char vhost[DESTINATION_TEXT / 2];

	if (member(valid, "vhost") != NULL)
		snprintf(vhost, sizeof vhost, "'%s'", member(valid, "vhost"));
	else
		snprintf(vhost, sizeof vhost, "0x%s", member(valid, "vhost_hex"));
	if (name != NULL)
		snprintf(text, DESTINATION_TEXT, "%s '%s' in virtual host %s", kind, name, vhost);
	else
		snprintf(text, DESTINATION_TEXT, "the envelopes' destinations in virtual host %s", vhost);
}
