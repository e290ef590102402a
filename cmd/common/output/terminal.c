/* SPDX-License-Identifier: MIT */
/* See terminal.h. */

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "output/terminal.h"
#include "tool/escape.h"

/* Decodes one UTF-8 character into *code, and returns its length in bytes. */
static size_t
decode_utf8(const unsigned char *s, size_t len, unsigned *code)
{
	size_t n = 1;

	while (s[0] >= 0xc0 && n < len && n < 4 && (s[n] & 0xc0) == 0x80)
		n++;
	*code = n == 1 ? s[0] : s[0] & (0x7fU >> n);
	for (size_t i = 1; i < n; i++)
		*code = *code << 6 | (s[i] & 0x3fU);
	return n;
}

/* Writes a JSON escape for a code point, as a surrogate pair if it is above U+FFFF (RFC 8259, section 7). */
static void
add_escape(struct output *out, unsigned code)
{
	char text[24];

	if (code > 0xffff)
		snprintf(text, sizeof text, "\\u%04x\\u%04x", 0xd800 + ((code - 0x10000) >> 10),
		    0xdc00 + (code & 0x3ff));
	else
		snprintf(text, sizeof text, "\\u%04x", code);
	output_add(out, text, strlen(text));
}

static size_t
add_character(struct output *out, const unsigned char *s, size_t len)
{
	unsigned code;
	size_t n = decode_utf8(s, len, &code);
	char *shown = escape(s, n);

	if (shown == NULL)
		output_fail(out, ENOMEM);
	else if (strlen(shown) == n)
		output_add(out, s, n);
	else
		add_escape(out, code);
	free(shown);
	return n;
}

void
terminal_show_json(struct output *out, struct rmq_bytes json)
{
	const unsigned char *s = json.data;
	size_t n;

	if (!out->escape) {
		output_add(out, json.data, json.len);
		return;
	}
	for (size_t left = json.len; left > 0 && out->error == 0; s += n, left -= n) {
		for (n = 0; n < left && s[n] >= ' ' && s[n] <= '~'; n++)
			;
		if (n > 0)
			output_add(out, s, n);
		else
			n = add_character(out, s, left);
	}
}
