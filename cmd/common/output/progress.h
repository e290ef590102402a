/* SPDX-License-Identifier: MIT */
/*
 * progress - how far a long job is: one line on the terminal of standard error, written over and over
 *
 *	progress_start(progress_beside_output());
 *	loop_wait(..., progress_time());
 *	progress_tell(&state);
 *	progress_clear();		at the end
 *
 * It begins a second after the first message, and gives way to all that output.h and tool_warn() write there.
 */
#ifndef PROGRESS_H
#define PROGRESS_H

#include <stdint.h>

struct progress_state {
	struct {
		uint64_t	 n;
		const char	*what;		/* "confirmed"; NULL: there are no more */
	} counts[3];				/* the most important one first: the rate is its own */
	uint64_t	 at, size;		/* of the whole; size 0: nobody knows */
	bool		 no_estimate;		/* the rate so far does not tell the time left */
};

/* Is standard output a file, so that nothing of it can come out on the same terminal? */
bool	progress_beside_output(void);
void	progress_start(bool wanted);		/* where standard error is a terminal */
int64_t	progress_time(void);			/* when there is something to tell, -1: never */
void	progress_tell(const struct progress_state *);	/* if it is time for it */
void	progress_say(const char *text);		/* likewise, but this ASCII text instead of counts */
void	progress_clear(void);

#endif
