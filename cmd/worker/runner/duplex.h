/* SPDX-License-Identifier: MIT */
/*
 * duplex - the two pipes to a resident handler: requests out, answer lines in
 *
 * Nothing blocks.  Offsets count the bytes of all requests since duplex_open().  The read end of the request pipe stays
 * open here too, so that it is known how much the handler has read, even after its death.
 */
#ifndef DUPLEX_H
#define DUPLEX_H

#include <rmq.h>

struct duplex {
	int		 request_fd;	/* write end of the request pipe; -1: closed */
	int		 stdin_fd;	/* read end of the request pipe, which is the handler's standard input */
	struct rmq_buffer out;		/* requests to be written; callers append to it */
	size_t		 out_start;	/* offset in `out' of the first byte that is not written yet */
	uint64_t	 written;

	int		 answer_fd;	/* read end of the answer pipe; -1 after end of file */
	struct rmq_buffer in;
	size_t		 in_start;	/* offset in `in' of the next line */
	size_t		 scanned;	/* bytes of the next line that are known to hold no newline */
};

/* Returns the write end of the answer pipe, which is above 3 and which the caller must close; or -1 with errno set. */
int	 duplex_open(struct duplex *d);
void	 duplex_close(struct duplex *d);

size_t	 duplex_unsent(const struct duplex *d);
uint64_t duplex_end(const struct duplex *d);		/* offset of the next request */
uint64_t duplex_consumed(const struct duplex *d);	/* offset up to which the handler has read */
void	 duplex_write(struct duplex *d);
/* Takes unread bytes back out of the pipe, where the system allows it.  Returns the offset of the first unsent byte. */
uint64_t duplex_unsend(struct duplex *d);
void	 duplex_truncate(struct duplex *d, uint64_t offset);	/* drops the unsent bytes from `offset' on */
void	 duplex_shutdown(struct duplex *d);		/* closes the request pipe, so the handler sees end of file */

bool	 duplex_read(struct duplex *d);			/* reads answers; returns false if no byte came */
/* Gets the next line without its newline, valid until duplex_read().  Returns false if `line' is still incomplete. */
bool	 duplex_line(struct duplex *d, struct rmq_bytes *line);

#endif
