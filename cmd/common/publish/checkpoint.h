/* SPDX-License-Identifier: MIT */
/*
 * checkpoint - a file that says how far another file was sent
 *
 * It also says which file that was, and what it begins with and what stands
 * before the place: a file that took its place is not mistaken for it.
 */
#ifndef CHECKPOINT_H
#define CHECKPOINT_H

#include "follow/follow.h"
#include "input/input.h"
#include "tool/state.h"

enum { CHECKPOINT_HEAD = 1024 };	/* bytes that tell files from each other */

struct checkpoint {
	struct state	 state;		/* without a path all of this does nothing */
	const struct input *in;
	struct follow	*follow;	/* provides the content in place of .in, or NULL */
	uint64_t	 offset;	/* that is in the file */
	bool		 resumed;	/* the input continues where an earlier run stopped */
	int64_t		 saved_at;
	char		 head[2 * CHECKPOINT_HEAD + 1];	/* of the file as it is read, hexadecimal */
};

/*
 * Lets the input go on where the checkpoint says; makes one that says "at the beginning" if there is none. Exits 64, 73
 * or 78 with a message if that cannot be.
 */
void	checkpoint_open(struct checkpoint *, const char *path, struct input *);
/* The same for a file that is followed, which is started. */
void	checkpoint_open_followed(struct checkpoint *c, const char *path, const char *file, struct follow *follow);
/* When checkpoint_save() has something to save, at most once a second; -1: never. */
int64_t	checkpoint_time(const struct checkpoint *, uint64_t offset);
void	checkpoint_postpone(struct checkpoint *c);	/* restarts that second; call it at each attempt to save */
/* All before the position, so many records, is done.  `force' also writes an unchanged one.  false: errno tells why. */
bool	checkpoint_save(struct checkpoint *, struct input_position, uint64_t records, bool force);

#endif
