/* SPDX-License-Identifier: MIT */
/* gzip - decompresses a body */
#ifndef GZIP_H
#define GZIP_H

#include <rmq.h>

enum gzip_result { GZIP_OK, GZIP_DAMAGED, GZIP_TOO_LARGE, GZIP_NO_MEMORY };

/*
 * Decompresses gzip or zlib data, which must be smaller than 4 GiB, into at most `limit' bytes.  The caller frees
 * `plain', even after a failure.
 */
enum gzip_result gzip_decode(struct rmq_bytes data, size_t limit, struct rmq_buffer *plain);

#endif
