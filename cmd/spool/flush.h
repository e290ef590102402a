/* SPDX-License-Identifier: MIT */
/*
 * A flush at work.  flush.c goes through the messages, place by place; send.c has a session for each place and sees
 * what becomes of what it sent; item.c is below both.
 */
#ifndef FLUSH_H
#define FLUSH_H

#include "loop/interrupt.h"
#include "spool/shelf.h"
#include "spool/store/entry.h"

enum fate { WAITS, SENT, RETURNED, REFUSED, NOT_TAKEN, DONE };

struct item {
	enum fate	 fate;
	char		*place;		/* as its file says; NULL: it was not read yet */
	char		*why;		/* it came back, or was refused */
};

struct flush {
	const char	*dir;
	struct shelf	 shelf;
	struct item	*items;		/* of each name on the shelf */
	size_t		 loaded;	/* the item whose file was read last, from 1 on; 0: none */
	struct rmq_buffer text;		/* of that file, */
	struct entry	 entry;		/* and where its lines are */
	struct rmq_envelope *envelope;
	struct rmq_config config;
	int64_t		 limit;		/* ms without a confirm */
	bool		 default_limit;	/* without -W, that time runs from the last progress of an upload */

	size_t		 delivered, aside;
	size_t		 nacked, left;	/* stay where they are; left: all of these */
	int		 status;	/* of the first failure */
	struct interrupt interrupt;
	bool		 over;		/* what waits now waits for the next flush */
};

/* item.c.  Says so; the first status stays. */
void	flush_fail(struct flush *, int status, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
/* Reads the file of a message that waits.  false: there is nothing to send, and that is settled. */
bool	item_load(struct flush *, size_t i);
void	item_set_aside(struct flush *, size_t i, const char *which, const char *why);
void	item_refused(struct flush *, size_t i, const char *which, const struct rmq_error *why);	/* by our own side */
void	item_delivered(struct flush *, size_t i);

/* send.c: all messages for the place of this one, which was read. */
void	send_place(struct flush *, size_t first);

#endif
