/* SPDX-License-Identifier: MIT */
/* checksum - the CRC-32 of the first bytes of a file, by which a checkpoint notices that they have changed */
#ifndef INPUT_CHECKSUM_H
#define INPUT_CHECKSUM_H

#include <rmq.h>

/* A checkpoint with a larger offset has no checksum, because each run would have to read too much again. */
enum { CHECKSUM_MAX_LEN = 64 << 20 };

/* A zeroed checksum covers no bytes. */
struct checksum {
	uint64_t	 len;
	uint32_t	 crc;		/* as in a gzip trailer */
};

void	checksum_add(struct checksum *sum, struct rmq_bytes bytes);
/* Adds the file's bytes from .len up to `end', or all that it has.  Returns false and sets errno if a read fails. */
bool	checksum_extend(struct checksum *sum, int fd, uint64_t end);

#endif
