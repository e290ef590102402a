/* SPDX-License-Identifier: MIT */
/* gzip - reads compressed files and bodies, and computes checksums, with zlib, which is loaded on first use */
#ifndef GZIP_H
#define GZIP_H

#define ZLIB_CONST
#include <zlib.h>

#include <rmq.h>

struct gzip_api {
	gzFile		 (*open)(int fd, const char *mode);
	int		 (*read)(gzFile stream, void *buffer, unsigned len);
	const char	*(*error)(gzFile stream, int *code);
	int		 (*close)(gzFile stream);
	uLong		 (*crc)(uLong crc, const Bytef *bytes, uInt len);
	int		 (*inflate_init)(z_streamp stream, int window_bits, const char *version, int stream_size);
	int		 (*inflate)(z_streamp stream, int flush);
	int		 (*inflate_reset)(z_streamp stream);
	int		 (*inflate_end)(z_streamp stream);
};

enum gzip_result { GZIP_OK, GZIP_DAMAGED, GZIP_TOO_LARGE, GZIP_NO_MEMORY, GZIP_NO_LIBRARY };

/* Returns zlib's functions.  Prints an error and exits with status 78 if zlib cannot be loaded. */
const struct gzip_api *gzip_api(void);
/*
 * Decompresses gzip or zlib data, which must be smaller than 4 GiB, into at most `limit' bytes.  The caller frees
 * `plain', even after a failure.
 */
enum gzip_result gzip_decode(struct rmq_bytes data, size_t limit, struct rmq_buffer *plain);

#endif
