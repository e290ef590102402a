/* SPDX-License-Identifier: MIT */
/* held - lists of unacknowledged deliveries that keep their own bytes, so that they can be copied or saved */
#ifndef SETTLE_HELD_H
#define SETTLE_HELD_H

#include <sys/queue.h>

#include "settle/outbox.h"
#include "settle/wear.h"

TAILQ_HEAD(held_list, held_message);

struct held_message {
	TAILQ_ENTRY(held_message) next;
	struct held_list	*list;		/* the one that it is in */
	struct rmq_delivery	 delivery;
	char			*bytes;		/* owns the data to which `delivery' points */
	const char		*queue;
	bool			 worn;		/* see wear_of() */
	bool			 exhausted;	/* see wear_is_exhausted() */
	bool			 needs_copy;	/* any requeue may drop the message; if false, basic.nack is safe */
	bool			 moving;	/* see unsettled_moving() */
	bool			 optional;	/* unsettled_replace() asked for the copy, so its failure is no error */
	bool			 written_ahead;	/* see scan/safeguard.h */
	bool			 given_up;	/* its copy has failed, and it is saved if a requeue may drop it */
	struct outbox_message	*copy;		/* the one in flight, or NULL */
};

typedef void held_visitor(struct held_message *m, void *arg);

/* These keep a list in the order of the delivery tags, and depend on it.  held_add() exits if there is no memory. */
struct held_message *held_add(struct held_list *list, struct rmq *mq, const struct rmq_delivery *d, const char *queue,
	    enum wear wear);
struct held_message *held_find(const struct held_list *list, uint64_t tag);	/* or NULL */
void	held_forget_through(struct held_list *list, uint64_t tag);

void	held_move(struct held_message *m, struct held_list *to);	/* to the end of that list */
void	held_forget(struct held_message *m);	/* frees it, and cancels its copy; accepts NULL */
void	held_forget_all(struct held_list *list);
/* The visitor may move or forget the message that it gets. */
void	held_each(const struct held_list *list, held_visitor *visit, void *arg);
void	held_each_after(const struct held_list *list, uint64_t tag, held_visitor *visit, void *arg);

#endif
