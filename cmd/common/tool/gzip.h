/* SPDX-License-Identifier: MIT */
/*
 * gzip - decompresses a body or a file with zlib
 *
 * The data may be several concatenated members.  Zeros and white space after a member are skipped, as block devices
 * and "echo" leave them there.  gzread() is not used, because it ends at any other bytes without saying so.
 */
#ifndef GZIP_H
#define GZIP_H

#include <sys/types.h>

#include <rmq.h>

enum gzip_result {
	GZIP_OK,
	GZIP_EXTRA_BYTES,	/* the last complete member is followed by bytes that are no member */
	GZIP_TRUNCATED,
	GZIP_DAMAGED,
	GZIP_TOO_LARGE,		/* only from gzip_decode() */
	GZIP_NO_MEMORY,
	GZIP_READ_ERROR		/* only from gzip_result() */
};

/*
 * Decompresses gzip or zlib data, which must be smaller than 4 GiB, into at most `limit' bytes.  A later member that
 * is truncated or damaged counts as extra bytes, and `plain' then has the text of the complete ones.  The caller frees
 * `plain', even after a failure.
 */
enum gzip_result gzip_decode(struct rmq_bytes data, size_t limit, struct rmq_buffer *plain);

struct gzip_stream;

/* Reads gzip data from the descriptor, which gzip_close() closes.  Returns NULL if memory runs out. */
struct gzip_stream *gzip_open(int fd);
/*
 * Like read(2), but fills the buffer unless the data ends.  An error is reported after the data before it, as EBADMSG
 * if the file is truncated or damaged.  Extra bytes are no error.
 */
ssize_t	gzip_read(struct gzip_stream *stream, void *buffer, size_t len);
enum gzip_result gzip_result(const struct gzip_stream *stream);	/* how the data has ended; GZIP_OK before that */
void	gzip_close(struct gzip_stream *stream);	/* accepts NULL */

#endif
