/* SPDX-License-Identifier: MIT */
/*
 * trickle - decides how long messages enter a pipe one at a time; no I/O
 *
 * A reader such as head(1) takes all that a pipe holds, and drops what it does not need, although that was read and
 * is therefore acknowledged.  So at first each message is withheld until the one before it has been read.  That ends
 * after 100 messages, or after half a second of waiting in all, so that it costs a slow or late reader little.
 */
#ifndef OUTPUT_TRICKLE_H
#define OUTPUT_TRICKLE_H

#include <stdint.h>

/* Read-only outside trickle.c.  All zero is a trickle that is over. */
struct trickle {
	bool		 active;
	bool		 waiting;	/* a message was withheld at the last update */
	int64_t		 updated_at;
	int64_t		 left_ms;	/* of the time for waiting, at the last update */
};

void	trickle_start(struct trickle *t);
void	trickle_end(struct trickle *t);
/* Call after each look at the pipe, with the number of messages that have been read, and whether one is withheld. */
void	trickle_update(struct trickle *t, uint64_t messages, bool waiting, int64_t now);
int64_t	trickle_deadline(const struct trickle *t);	/* when the time for waiting runs out; -1: it is not running */

#endif
