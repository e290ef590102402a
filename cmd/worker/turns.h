/* SPDX-License-Identifier: MIT */
/*
 * turns - whose command starts next, where that is not simply who came first
 *
 *	--once		the second of two messages with one id waits until it is known what became of the first
 *	--order-by	the same for messages with one key, so that each sees what those before it have done
 *	--batch		several messages are the input of one command: see batch.h
 *
 * What waits for nobody starts in the order in which it came.  Without these options nobody calls this.
 */
#ifndef TURNS_H
#define TURNS_H

#include "tool/opt.h"
#include "worker/job/tasks.h"

struct worker;

enum {
	TURNS_BATCH_MAX = 10000,
	TURNS_AHEAD = 16	/* messages for each job, of which some wait for others: with --order-by */
};

struct turns_options {
	const char	*once;		/* file; NULL: none */
	int64_t		 batch;		/* messages for a command; 0: one, and its input is nothing but its body */
	int64_t		 batch_wait;	/* ms for so many to come */
	bool		 batch_wait_given;
	const char	*order_by;	/* a field, see order_key.h; NULL: nothing */
	int64_t		 rate;		/* of commands, see rate.h; it is no matter of turns_taken() */
};
extern struct turns_options turns_options;
extern const struct opt opt_turns[];

bool	turns_taken(void);			/* by one of these options */
size_t	turns_load(size_t jobs);		/* messages that so many jobs take at once */
/* Ends the program if other options do not go with these.  A prefetch that is not given, 0, is chosen if need be. */
void	turns_begin(struct worker *, int64_t *prefetch);
void	turns_enter(struct worker *, struct task *);	/* sets its keys; it has a copy of its message */

static inline bool
turns_in_order(void)
{
	return turns_options.order_by != NULL;
}

#endif
