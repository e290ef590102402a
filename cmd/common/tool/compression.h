/* SPDX-License-Identifier: MIT */
/* compression - recognises compressed data by the signature at its start */
#ifndef COMPRESSION_H
#define COMPRESSION_H

#include <stdbool.h>
#include <stddef.h>

enum {
	COMPRESSION_SIGNATURE_MAX = 10,		/* length of the longest signature */
	COMPRESSION_GZIP_MAGIC_LEN = 2
};

/*
 * Given the start of compressed data, returns its format and the command that unpacks it, to follow
 * "cannot read FILE: ".  Returns NULL for anything else, also if the bytes end before the signature does.
 */
const char *compression_problem(const void *start, size_t len);
/* Whether the data begins with gzip's magic, the part of the signature by which zlib decides to decompress. */
bool	compression_has_gzip_magic(const void *start, size_t len);

#endif
