/* SPDX-License-Identifier: MIT */
/* See checksum.h. */

#include <sys/param.h>

#include <unistd.h>
#include <zlib.h>

#include "input/checksum.h"

enum { BLOCK = 32 * 1024 };

void
checksum_add(struct checksum *sum, struct rmq_bytes bytes)
{
	sum->crc = (uint32_t)crc32(sum->crc, bytes.data, (unsigned)bytes.len);
	sum->len += bytes.len;
}

bool
checksum_extend(struct checksum *sum, int fd, uint64_t end)
{
	char block[BLOCK];

	while (sum->len < end) {
		ssize_t n = pread(fd, block, (size_t)MIN(end - sum->len, sizeof block), (off_t)sum->len);

		if (n <= 0)
			return n == 0;
		checksum_add(sum, (struct rmq_bytes){ (size_t)n, block });
	}
	return true;
}
