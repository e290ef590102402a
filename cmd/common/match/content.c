/* SPDX-License-Identifier: MIT */
/* See content.h. */

#include <ctype.h>
#include <string.h>
#include <strings.h>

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
	return operand.len > 0 && rmq_utf8(operand);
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
	content->is_partial = result == GZIP_EXTRA_BYTES;
	if (content->is_partial)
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

/* Whether a property has one of the lower-case names as a word, as "x-gzip" and "gzip:UTF-8" have "gzip". */
static bool
label_names(struct rmq_bytes label, const char *const *names)
{
	const char *text = label.data;

	for (size_t at = 0; at < label.len; at++) {
		if (at > 0 && isalnum((unsigned char)text[at - 1]))
			continue;
		for (const char *const *name = names; *name != NULL; name++) {
			size_t end = at + strlen(*name);

			if (end <= label.len && strncasecmp(text + at, *name, end - at) == 0 &&
			    (end == label.len || isdigit((unsigned char)text[end - 1]) ||
			    !isalpha((unsigned char)text[end])))
				return true;
		}
	}
	return false;
}

/* A word in Cyrillic or Greek UTF-16 is valid UTF-8 without a NUL, but every other byte of it is below the tab. */
static bool
is_plain_text(struct rmq_bytes text, unsigned char lowest)
{
	const unsigned char *bytes = text.data;

	for (size_t i = 0; i < text.len; i++)
		if (bytes[i] < lowest)
			return false;
	return rmq_utf8(text);
}

static const char *
find_labelled_problem(const struct rmq_properties *p, struct rmq_bytes text, bool is_decompressed)
{
	static const char *const wide[] = { "utf-16", "utf16", "utf_16", "utf-32", "utf32", "utf_32", "ucs-2", "ucs2",
	    "ucs-4", "ucs4", NULL };
	static const char *const compressions[] = { "br", "brotli", "bz2", "bzip2", "compress", "deflate", "gz", "gzip",
	    "lz4", "lzma", "lzo", "snappy", "xz", "zip", "zlib", "zstandard", "zstd", NULL };

	if ((label_names(p->content_encoding, wide) || label_names(p->content_type, wide)) &&
	    !is_plain_text(text, '\t'))
		return "UTF-16 or UTF-32";
	if (!is_decompressed && label_names(p->content_encoding, compressions) && !is_plain_text(text, 1))
		return "compressed as its content-encoding says, but not with gzip or zlib";
	return NULL;
}

struct rmq_bytes
content_read(struct content *content, const struct rmq_properties *p, struct rmq_bytes body)
{
	bool is_new = !content->is_read;
	struct rmq_bytes text;

	content->is_read = true;
	if (is_new && (compression_has_gzip_magic(body.data, body.len) || is_zlib_without_dictionary(body)))
		decompress(content, body);
	text = content->text.data != NULL ? content->text : body;
	if (is_new && content->problem == NULL)
		content->problem = find_problem(text);
	if (is_new && content->problem == NULL && p != NULL)
		content->problem = find_labelled_problem(p, text, content->text.data != NULL);
	return text;
}

struct content *
content_scratch(void)
{
	static struct content content;

	content_reset(&content);
	return &content;
}
