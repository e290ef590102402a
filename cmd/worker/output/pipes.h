/* SPDX-License-Identifier: MIT */
/*
 * pipes - what commands write, on its way to an output of ours
 *
 * Each is a command's standard output or error.
 * What comes is passed on at once, in lines if they have a tag, and the last
 * KiB of it is kept.  When our output takes no more, nothing is read, so that
 * a command waits and not the worker.  A pipe that a child in the background
 * still holds is read until its end.
 *
 * A capturing pipe leads to a struct captured instead.  It is closed as soon as that fails or is too long.
 */
#ifndef PIPES_H
#define PIPES_H

#include <poll.h>

#include "worker/output/captured.h"
#include "worker/output/lines.h"
#include "worker/output/tail.h"

struct command_pipe {
	struct command_pipe	*next;
	int		 fd;		/* to read from; -1: it has ended */
	bool		 wanted;	/* by the command's task */
	bool		 draining;	/* the command has ended ... */
	size_t		 left;		/* ... and had written so much that is not passed on yet */
	uint64_t	 received;	/* bytes */
	struct lines	 lines;		/* has no output in a capturing pipe */
	struct tail	 tail;
	struct captured	*captured;	/* of a capturing pipe, until it is released; later bytes are dropped */
	bool		 enlarged;
};

/* All zero is none. */
struct pipes {
	struct command_pipe	*first;
	struct pollfd	*fds;
	size_t		 nfds, room;
};

void	pipes_free(struct pipes *);
/* A new one, and the end to write to, which is the command's; NULL: no memory or no descriptors, see errno. */
struct command_pipe *pipe_open(struct pipes *, struct output *to, const char *tag, int *fd);
struct command_pipe *pipe_open_capturing(struct pipes *pipes, struct captured *captured, int *fd);	/* likewise */
/* Its command has ended: passes on what is there without waiting; true: all that the command itself wrote. */
bool	pipe_drained(struct command_pipe *);
/* Passes on all that the pipe holds now, even if our output is full. */
void	pipe_flush(struct command_pipe *s);
void	pipe_close(struct command_pipe *);		/* reads no more: who still writes gets SIGPIPE */
void	pipe_release(struct command_pipe *);	/* its task has gone */

/* For the loop: what to wait for, and then what came; the first `before' places of the array are the caller's. */
struct pollfd *pipes_poll(struct pipes *, size_t before);	/* pipes->nfds of them, NULL: no memory */
void	pipes_read(struct pipes *, size_t before);
bool	pipes_pending(const struct pipes *);	/* of what commands had written when they ended, not all is passed on */
bool	pipes_any_open(const struct pipes *pipes, const struct output *to);	/* of those that lead to `to' */
void	pipes_close_all(struct pipes *pipes, const struct output *to);

#endif
