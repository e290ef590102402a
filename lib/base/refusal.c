/* SPDX-License-Identifier: MIT */
/* See base/refusal.h. */
#include <string.h>

#include "base/refusal.h"

enum { REPLY_TEXT = 256 };	/* a broker's reply has fewer bytes */

/* Of connections, channels and queues: https://www.rabbitmq.com/docs/vhosts#limits */
static bool
is_limit(int code, struct rmq_bytes text)
{
	return (code == 530 || code == 406) && rmq_bytes_contain(text, "limit") && rmq_bytes_contain(text, "reached");
}

/* It was good when the connection was made: https://www.rabbitmq.com/docs/oauth2#token-expiration */
static bool
is_old_token(int code, struct rmq_bytes text)
{
	bool refused = code == 403 || code == 530 || code == 320;

	return refused && rmq_bytes_contain(text, "expired") &&
	    (rmq_bytes_contain(text, "token") || rmq_bytes_contain(text, "redential"));
}

/* Names stand between quotes, and any words may be in them, quotes too. */
static struct rmq_bytes
without_names(struct rmq_bytes text, char said[static REPLY_TEXT])
{
	static const char after[] = { ' ', ':', ',', '.', ';', ')' };
	const char *p = text.data;
	bool in_name = false;
	size_t n = 0;

	for (size_t i = 0; i < text.len && n < REPLY_TEXT; i++)
		if (p[i] == '\'' && (!in_name || i + 1 == text.len || memchr(after, p[i + 1], sizeof after) != NULL))
			in_name = !in_name;
		else if (!in_name)
			said[n++] = p[i];
	return (struct rmq_bytes){ n, said };
}

/*
 * The texts of priv_absent() in rabbit_amqqueue.erl; a missing queue is "no queue ...".  Only their start is reliable,
 * because a long name pushes the rest out of the reply.
 */
bool
refusal_is_outage(struct rmq_bytes text)
{
	static const char *const starts[] = {
		"NOT_FOUND - home node '",			/* is down or inaccessible */
		"NOT_FOUND - queue '",				/* is stopped by supervisor; has crashed */
		"NOT_FOUND - failed to perform operation on ",	/* due to timeout; may be stopping */
	};

	for (size_t i = 0; i < sizeof starts / sizeof *starts; i++)
		if (text.len >= strlen(starts[i]) && memcmp(text.data, starts[i], strlen(starts[i])) == 0)
			return true;
	return false;
}

bool
refusal_passes(int code, struct rmq_bytes text)
{
	char said[REPLY_TEXT];

	if (refusal_is_outage(text))
		return true;
	text = without_names(text, said);
	return is_limit(code, text) || is_old_token(code, text) || rmq_bytes_contain(text, "replica on the local node");
}
