/* SPDX-License-Identifier: MIT */
/* See entry.h. */
#include <stdio.h>
#include <string.h>

#include "spool/store/entry.h"

enum { END = sizeof "END 01234567\n" - 1 };

/* CRC-32C: https://www.rfc-editor.org/rfc/rfc3720#appendix-B.4 */
static uint32_t
checksum(const char *text, size_t len)
{
	uint32_t of_byte[256], sum = UINT32_MAX;

	for (uint32_t byte = 0; byte < 256; byte++) {
		of_byte[byte] = byte;
		for (int bit = 0; bit < 8; bit++)
			of_byte[byte] = of_byte[byte] >> 1 ^ ((of_byte[byte] & 1) != 0 ? UINT32_C(0x82f63b78) : 0);
	}
	for (size_t i = 0; i < len; i++)
		sum = sum >> 8 ^ of_byte[(sum ^ (unsigned char)text[i]) & 0xff];
	return ~sum;
}

static void
make_end(char end[static END + 1], const char *text, size_t len)
{
	snprintf(end, END + 1, "END %08x\n", checksum(text, len));
}

bool
entry_write(const struct rmq_message *m, const struct place *place, struct rmq_buffer *to)
{
	const struct rmq_delivery d = { .exchange = m->exchange, .routing_key = m->routing_key, .body = m->body };
	char end[END + 1];

	if (!rmq_envelope_json(&d, NULL, m->properties, to) || !rmq_buffer_add(to, "\n", 1) ||
	    !place_write(place, to) || !rmq_buffer_add(to, "\n", 1))
		return false;
	make_end(end, to->data, to->len);
	return rmq_buffer_add(to, end, sizeof end);
}

static bool
take_line(struct rmq_bytes *line, const char **at, const char *end)
{
	const char *newline = memchr(*at, '\n', (size_t)(end - *at));

	if (newline == NULL)
		return false;
	*line = (struct rmq_bytes){ (size_t)(newline - *at), *at };
	*at = newline + 1;
	return true;
}

bool
entry_read(struct entry *e, struct rmq_bytes text, struct rmq_error *why)
{
	const char *at = text.data, *last = text.len >= END ? at + text.len - END : NULL;
	char end[END + 1];

	*why = (struct rmq_error){ 0 };
	if (last != NULL && memcmp(last, "END ", 4) != 0 &&
	    rmq_bytes_contain((struct rmq_bytes){ text.len - END + 3, at }, "\nEND "))
		return rmq_fail(why, RMQ_BAD_RECORD, 0, "the file was changed: it has CRLF line ends, or text after "
		    "its checksum");
	if (last == NULL || memcmp(last, "END ", 4) != 0 || at[text.len - 1] != '\n')
		return rmq_fail(why, RMQ_BAD_RECORD, 0, "the end of the file is missing");
	make_end(end, at, text.len - END);
	if (memcmp(last, end, END) != 0)
		return rmq_fail(why, RMQ_BAD_RECORD, 0, "the file was changed: its checksum is wrong");
	if (!take_line(&e->envelope, &at, last) || !take_line(&e->place, &at, last) || at != last)
		return rmq_fail(why, RMQ_BAD_RECORD, 0, "the file does not have three lines");
	return true;
}
