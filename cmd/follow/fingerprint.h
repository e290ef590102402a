/* SPDX-License-Identifier: MIT */
/*
 * fingerprint - identifies a log by its content
 *
 * Inodes are reused, survive truncation and change with compression.  The first bytes alone are not enough either:
 * logs begin with the same banner.  So a fingerprint has the first bytes, growing with a short file, and the last
 * ones that were read.
 */
#ifndef FINGERPRINT_H
#define FINGERPRINT_H

#include "follow/logfile.h"

enum { SAMPLE_SIZE = 1024 };

struct sample {
	uint64_t	 offset;
	size_t		 len;
	unsigned char	 bytes[SAMPLE_SIZE];
};

/* Zeroed, it is that of an empty file. */
struct fingerprint {
	/* It starts after leading NULs, which copytruncate leaves if the writer does not use O_APPEND. */
	struct sample	 head;
	struct sample	 tail;
};

/* Extends the head with what the file has now.  false: errno tells why. */
bool	fingerprint_extend(struct fingerprint *fp, struct logfile *file);
/* These bytes were read at this offset. */
void	fingerprint_advance(struct fingerprint *fp, const char *bytes, size_t len, uint64_t offset);
bool	fingerprint_matches(const struct fingerprint *fp, struct logfile *file);
/* Neither head is empty, and one is a prefix of the other. */
bool	fingerprint_heads_agree(const struct fingerprint *a, const struct fingerprint *b);
uint64_t fingerprint_end(const struct fingerprint *fp);		/* a file that matches has at least this size */

#endif
