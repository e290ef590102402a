/* SPDX-License-Identifier: MIT */
/*
 * fingerprint - identifies a log file by its content
 *
 * Inodes are reused, survive truncation and change with compression.  The first bytes alone are not enough either,
 * since logs can begin with the same banner.  So a fingerprint has a head, the file's first bytes, and a tail, the last
 * bytes that were read.  The head of a short file grows with the file.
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

/* A zeroed fingerprint is that of an empty file. */
struct fingerprint {
	/* The head skips leading NULs, which logrotate's copytruncate leaves if the writer does not use O_APPEND. */
	struct sample	 head;
	struct sample	 tail;
};

/* Extends the sample of the file's first bytes if the file has grown.  Returns false and sets errno on failure. */
bool	fingerprint_extend(struct fingerprint *fp, struct logfile *file);
/* Updates the sample of the last bytes read, after `bytes' were read from the file at `offset'. */
void	fingerprint_advance(struct fingerprint *fp, const char *bytes, size_t len, uint64_t offset);
bool	fingerprint_matches(const struct fingerprint *fp, struct logfile *file);
/* Whether two files begin alike: both samples of their first bytes are non-empty, and one is a prefix of the other. */
bool	fingerprint_heads_agree(const struct fingerprint *a, const struct fingerprint *b);
uint64_t fingerprint_end(const struct fingerprint *fp);		/* the smallest size of a file that matches */

#endif
