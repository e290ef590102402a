/* SPDX-License-Identifier: MIT */
/* See gzip.h. */

#define ZLIB_CONST
#include <zlib.h>

#include "tool/gzip.h"

enum {
	DETECT_HEADER = 32,	/* added to the window bits, it makes zlib accept both gzip and zlib headers */
	BLOCK = 16 * 1024
};

/* A gzip file may be several concatenated members: https://www.rfc-editor.org/rfc/rfc1952#section-2.2 */
static enum gzip_result
inflate_members(z_stream *stream, size_t limit, struct rmq_buffer *plain)
{
	unsigned char block[BLOCK];
	int code;

	do {
		stream->next_out = block;
		stream->avail_out = sizeof block;
		code = inflate(stream, Z_NO_FLUSH);
		if (sizeof block - stream->avail_out > limit - plain->len)
			return GZIP_TOO_LARGE;
		if (code == Z_MEM_ERROR || !rmq_buffer_add(plain, block, sizeof block - stream->avail_out))
			return GZIP_NO_MEMORY;
		if (code == Z_STREAM_END && stream->avail_in > 0)
			code = inflateReset(stream);
	} while (code == Z_OK);
	return code == Z_STREAM_END ? GZIP_OK : GZIP_DAMAGED;
}

enum gzip_result
gzip_decode(struct rmq_bytes data, size_t limit, struct rmq_buffer *plain)
{
	z_stream stream = { .next_in = data.data, .avail_in = (uInt)data.len };
	enum gzip_result result;

	if (inflateInit2(&stream, MAX_WBITS + DETECT_HEADER) != Z_OK)
		return GZIP_NO_MEMORY;
	result = inflate_members(&stream, limit, plain);
	inflateEnd(&stream);
	return result;
}
