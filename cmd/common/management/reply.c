/* SPDX-License-Identifier: MIT */
/* See reply.h. */

#include <stdlib.h>
#include <string.h>

#include "management/reply.h"
#include "management/text.h"

static bool
starts_number(char c)
{
	return c == '-' || (c >= '0' && c <= '9');
}

/* The length of the string or number at the start of `text', or else 1. */
static size_t
token_length(const char *text, size_t len)
{
	size_t n = 1;

	if (*text == '"') {
		while (n < len && text[n] != '"')
			n += text[n] == '\\' ? 2 : 1;
		return n < len ? n + 1 : len;
	}
	while (starts_number(*text) && n < len && text[n] != '\0' && strchr("0123456789+-.eE", text[n]) != NULL)
		n++;
	return n;
}

static bool
is_refused_number(const char *token, size_t len)
{
	json_t *number;
	bool refused;

	if (!starts_number(*token))
		return false;
	number = text_parse(token, len, JSON_DECODE_ANY, NULL);
	refused = number == NULL;
	json_decref(number);
	return refused;
}

json_t *
reply_parse(struct rmq_bytes body)
{
	const char *text = body.data;
	json_t *reply = text_parse(text, body.len, JSON_ALLOW_NUL, NULL);
	struct text quoted;

	if (reply != NULL)
		return reply;
	text_open(&quoted);
	for (size_t at = 0, len; at < body.len; at += len) {
		len = token_length(text + at, body.len - at);
		if (is_refused_number(text + at, len))
			fprintf(quoted.out, "\"%.*s\"", (int)len, text + at);
		else
			fwrite(text + at, 1, len, quoted.out);
	}
	text_close(&quoted);
	reply = text_parse(quoted.data, quoted.len, JSON_ALLOW_NUL, NULL);
	free(quoted.data);
	return reply;
}
