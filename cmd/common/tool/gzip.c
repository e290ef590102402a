/* SPDX-License-Identifier: MIT */
/* See gzip.h and https://www.rfc-editor.org/rfc/rfc1952#section-2.2 */

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define ZLIB_CONST
#include <zlib.h>

#include "tool/compression.h"
#include "tool/gzip.h"

enum { GZIP_HEADER = 16, GZIP_OR_ZLIB_HEADER = 32 };	/* added to the window bits, they say what zlib accepts */
enum { BLOCK = 16 * 1024 };

struct gzip_stream {
	z_stream	 z;
	int		 fd;		/* -1 if z has all of the input from the start */
	bool		 has_member;	/* at least one is complete */
	bool		 between_members;
	size_t		 complete_len;	/* of the text of the complete members */
	bool		 ended;
	enum gzip_result result;
	int		 read_error;	/* the errno of GZIP_READ_ERROR */
	unsigned char	 input[];	/* BLOCK bytes, if there is a descriptor */
};

static void
end(struct gzip_stream *s, enum gzip_result result)
{
	s->ended = true;
	s->result = result;
}

static void
read_input(struct gzip_stream *s)
{
	ssize_t n = read(s->fd, s->input, BLOCK);

	if (n == -1) {
		s->read_error = errno;
		end(s, GZIP_READ_ERROR);
		return;
	}
	s->z.next_in = s->input;
	s->z.avail_in = (uInt)n;
}

static bool
is_padding(unsigned char byte)
{
	return byte == '\0' || strchr(" \t\r\n", byte) != NULL;
}

static void
skip_padding(struct gzip_stream *s)
{
	if (s->z.avail_in == 0)
		end(s, GZIP_OK);
	for (; s->z.avail_in > 0 && is_padding(*s->z.next_in); s->z.avail_in--)
		s->z.next_in++;
	s->between_members = s->z.avail_in == 0;
}

static void
inflate_member(struct gzip_stream *s)
{
	int code = inflate(&s->z, Z_NO_FLUSH);

	if (code == Z_OK)
		return;
	if (code == Z_STREAM_END) {
		s->has_member = s->between_members = true;
		s->complete_len += s->z.total_out;
		inflateReset(&s->z);
	} else if (code == Z_MEM_ERROR) {
		end(s, GZIP_NO_MEMORY);
	} else if (s->has_member && s->z.total_in <= COMPRESSION_GZIP_MAGIC_LEN) {
		end(s, GZIP_EXTRA_BYTES);
	} else {
		end(s, code == Z_BUF_ERROR ? GZIP_TRUNCATED : GZIP_DAMAGED);
	}
}

/* Returns the number of bytes in the buffer, which is less than `len' only if the stream has ended. */
static size_t
fill(struct gzip_stream *s, void *buffer, size_t len)
{
	s->z.next_out = buffer;
	s->z.avail_out = (uInt)len;
	while (s->z.avail_out > 0 && !s->ended) {
		if (s->z.avail_in == 0 && s->fd != -1)
			read_input(s);
		if (s->ended)
			break;
		if (s->between_members)
			skip_padding(s);
		else
			inflate_member(s);
	}
	return len - s->z.avail_out;
}

enum gzip_result
gzip_decode(struct rmq_bytes data, size_t limit, struct rmq_buffer *plain)
{
	struct gzip_stream s = { .z = { .next_in = data.data, .avail_in = (uInt)data.len }, .fd = -1 };
	unsigned char block[BLOCK];

	if (inflateInit2(&s.z, MAX_WBITS + GZIP_OR_ZLIB_HEADER) != Z_OK)
		return GZIP_NO_MEMORY;
	while (!s.ended) {
		size_t len = fill(&s, block, sizeof block);

		if (len > limit - plain->len)
			end(&s, GZIP_TOO_LARGE);
		else if (!rmq_buffer_add(plain, block, len))
			end(&s, GZIP_NO_MEMORY);
	}
	inflateEnd(&s.z);
	if (s.has_member && (s.result == GZIP_TRUNCATED || s.result == GZIP_DAMAGED)) {
		plain->len = s.complete_len;
		return GZIP_EXTRA_BYTES;
	}
	return s.result;
}

struct gzip_stream *
gzip_open(int fd)
{
	struct gzip_stream *s = malloc(sizeof *s + BLOCK);

	if (s == NULL)
		return NULL;
	*s = (struct gzip_stream){ .fd = fd };
	if (inflateInit2(&s->z, MAX_WBITS + GZIP_HEADER) != Z_OK) {
		free(s);
		return NULL;
	}
	return s;
}

ssize_t
gzip_read(struct gzip_stream *s, void *buffer, size_t len)
{
	size_t n = fill(s, buffer, len);

	if (n > 0 || s->result == GZIP_OK || s->result == GZIP_EXTRA_BYTES)
		return (ssize_t)n;
	if (s->result == GZIP_READ_ERROR)
		errno = s->read_error;
	else
		errno = s->result == GZIP_NO_MEMORY ? ENOMEM : EBADMSG;
	return -1;
}

enum gzip_result
gzip_result(const struct gzip_stream *s)
{
	return s->result;
}

void
gzip_close(struct gzip_stream *s)
{
	if (s == NULL)
		return;
	inflateEnd(&s->z);
	close(s->fd);
	free(s);
}
