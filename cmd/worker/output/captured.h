/* SPDX-License-Identifier: MIT */
/*
 * captured - stores the standard output of one command, for --collect, --reply and --forward
 *
 * A short output stays in memory.  A longer one moves to a file without a name in TMPDIR, if one can be created.
 * If the folder fills up, the rest is counted and dropped, to find out whether the output could ever fit.
 */
#ifndef WORKER_CAPTURED_H
#define WORKER_CAPTURED_H

#include <sys/types.h>

#include <rmq.h>

/* Read-only outside captured.c. */
struct captured {
	uint64_t	 size;		/* the bytes that the command has written, whether or not they are stored */
	uint64_t	 max_size;
	int		 error;		/* why some of them could not be stored, as an errno value; or 0 */
	uint64_t	 capacity;	/* after an error: the most that a repaired and empty folder could hold */
	bool		 discarded;
	struct rmq_buffer memory;
	int		 file;		/* -1: the bytes are in `memory' */
};

const char *captured_folder(void);
struct captured *captured_new(uint64_t max_size);	/* NULL: no memory */
/* Returns false if the output is too long to be published, or to be stored even in an empty folder. */
bool	captured_add(struct captured *captured, const char *data, size_t len);
bool	captured_is_too_long(const struct captured *captured);
bool	captured_blames_folder(const struct captured *captured);	/* it was cut, although it could fit */
/* Reads like pread(). */
ssize_t	captured_read(const struct captured *captured, void *data, size_t size, int64_t offset);
/* Frees the stored bytes, and drops those that are added later.  May be repeated. */
void	captured_discard(struct captured *captured);
void	captured_free(struct captured *captured);	/* accepts NULL */

#endif
