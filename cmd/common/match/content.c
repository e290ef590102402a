/* SPDX-License-Identifier: MIT */
/* See content.h. */

#include "match/content.h"
#include "match/memory.h"
#include "tool/compression.h"
#include "tool/encoding.h"
#include "tool/gzip.h"

enum { MAX_CONTENT_BYTES = 16 << 20 };	/* the largest body that RabbitMQ 4 accepts by default */
enum { ZLIB_NEEDS_DICTIONARY = 0x20 };	/* FDICT, in the second byte */

/* White space does not count. */
static bool
has_control_character(struct rmq_bytes text)
{
	const unsigned char *bytes = text.data;

	for (size_t i = 0; i < text.len; i++)
		if (bytes[i] < '\t' || (bytes[i] > '\r' && bytes[i] < ' ') || bytes[i] == '\177')
			return true;
	return false;
}

bool
content_applies_to(struct rmq_bytes operand)
{
	return operand.len > 0 && rmq_utf8(operand) && !has_control_character(operand);
}

/*
 * For data that was not decompressed.  The two bytes of a zlib header are weak evidence, so this requires the "x" of
 * zlib's default window, and rules out text such as "x^2" or "x = 1", in UTF-8 or in an 8-bit encoding.
 */
static bool
is_probably_zlib(struct rmq_bytes data)
{
	const unsigned char *start = data.data;

	return data.len > 0 && start[0] == 'x' && compression_has_zlib_header(start, data.len) && !rmq_utf8(data) &&
	    (start[1] < ' ' || start[1] > '~' || has_control_character(data));
}

static bool
is_zlib_without_dictionary(struct rmq_bytes body)
{
	const unsigned char *header = body.data;

	return compression_has_zlib_header(header, body.len) && (header[1] & ZLIB_NEEDS_DICTIONARY) == 0;
}

/* The storage gets its full size at once, as growing it could hold two copies.  Its untouched pages cost no memory. */
static void
decompress(struct content *content, struct rmq_bytes body)
{
	struct rmq_buffer *storage = &content->storage;
	enum gzip_result result;

	storage->len = 0;
	match_require_memory(rmq_buffer_reserve(storage, MAX_CONTENT_BYTES));
	result = gzip_decode(body, MAX_CONTENT_BYTES, storage);
	match_require_memory(result != GZIP_NO_MEMORY);
	if (result == GZIP_OK || result == GZIP_EXTRA_BYTES)
		content->text = (struct rmq_bytes){ storage->len, storage->data };
	if (result == GZIP_OK)
		return;
	if (result == GZIP_EXTRA_BYTES)
		content->problem = "compressed, but ends with other or damaged data";
	else if (result == GZIP_TOO_LARGE)
		content->problem = "compressed, and holds more than 16 MiB";
	else if (compression_has_gzip_magic(body.data, body.len) || is_probably_zlib(body))
		content->problem = "compressed, but truncated or damaged";
}

static const char *
find_problem(struct rmq_bytes text)
{
	if (encoding_problem(text.data, text.len) != NULL)
		return "UTF-16 or UTF-32";
	if (is_probably_zlib(text))
		return "compressed twice, or with a preset dictionary";
	return compression_describe(text.data, text.len);
}

void
content_read(struct content *content, struct rmq_bytes body)
{
	if (content->is_read)
		return;
	content->is_read = true;
	if (compression_has_gzip_magic(body.data, body.len) || is_zlib_without_dictionary(body))
		decompress(content, body);
	if (content->problem == NULL)
		content->problem = find_problem(content->text.data != NULL ? content->text : body);
}
