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
	int		 request_fd;	/* write end; -1: closed */
	int		 stdin_fd;	/* its read end */
	struct rmq_buffer out;		/* append requests here */
	size_t		 out_start;	/* the bytes before it are written */
	uint64_t	 written;

	int		 answer_fd;	/* read end; -1: end of file */
	struct rmq_buffer in;
	size_t		 in_start;	/* of the next line */
	size_t		 scanned;	/* bytes of that line that are known to hold no newline */
};

/* Returns the write end of the answer pipe, which is above 3 and the caller's to close; -1: see errno. */
int	 duplex_open(struct duplex *d);
void	 duplex_close(struct duplex *d);

size_t	 duplex_unsent(const struct duplex *d);
uint64_t duplex_end(const struct duplex *d);		/* offset of the next request */
uint64_t duplex_consumed(const struct duplex *d);	/* offset up to which the handler has read */
void	 duplex_write(struct duplex *d);
/* Takes unread bytes back out of the pipe, where the system allows it.  Returns the offset of the first unsent byte. */
uint64_t duplex_unsend(struct duplex *d);
void	 duplex_truncate(struct duplex *d, uint64_t offset);	/* drops the unsent bytes from there on */
void	 duplex_shutdown(struct duplex *d);		/* the handler sees end of file */

bool	 duplex_read(struct duplex *d);			/* false: nothing came */
/* The next line without its newline, valid until duplex_read().  False: it is incomplete, and this is its start. */
bool	 duplex_line(struct duplex *d, struct rmq_bytes *line);

#endif
