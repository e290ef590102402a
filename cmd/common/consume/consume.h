/* SPDX-License-Identifier: MIT */
/*
 * consume - what the receivers share: from a subscription to standard output
 *
 * A message is acknowledged after it was written (and synced, in a regular
 * file; and read, in a pipe).  What was delivered and is not to be printed
 * goes back to its queue, and with --peek all of it.
 * While the reader of standard output is slow no more is taken, and the
 * connection stays alive.
 *
 *	mq = consume_open("receive", &what);
 *	rmq_declare_queue(mq, ...);
 *	return tool_end(consume(mq, &what));
 */
#ifndef CONSUME_H
#define CONSUME_H

#include <stddef.h>

#include <rmq.h>

#include "message/consumer.h"	/* its options are those of receivers too */
#include "tap/tap.h"
#include "tool/opt.h"

/* How messages are received; opt_output and opt_limit count too. */
extern const struct opt opt_consume[];
extern const struct opt opt_stream[];	/* --offset, --checkpoint, --stream-filter, --match-unfiltered */
extern const struct opt opt_peek[];	/* --peek, --count-by */

struct consume {
	const char *const *queues;	/* a NULL among them is the one that the broker named */
	size_t		 nqueues;
	const char	*line;		/* the format of a message for programs */
	const char	*chat;		/* and for people */
	const char	*waiting;	/* tells people that the subscription stands */
	const struct tap *tap;		/* how the only queue is bound, or NULL */
	bool		 misses;	/* what is published while the connection is away never comes */
};

/* Gives the tap its keys, finds out its exchange's type if needed, and exits if they do not suit each other. */
void		 consume_check_tap(const char *program, struct tap *tap, const struct opt_list *keys);
/* Checks the options; a session that connects again for ever, unless the user says otherwise. */
struct rmq	*consume_open(const char *program, const struct consume *);
/* Subscribes, receives until a limit, a signal or an error, frees the session: the exit status. */
int		 consume(struct rmq *, const struct consume *);
/* The options are for a stream, and do not say that one is to be created: another queue would be in its way. */
bool		 consume_finds_stream(void);
bool		 consume_peeks(void);	/* --peek was given */

#endif
