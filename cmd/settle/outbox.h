/* SPDX-License-Identifier: MIT */
/*
 * outbox - publishes a consumer's copies and replies, and owns each until its outcome is taken
 *
 * It has a connection of its own, so that acknowledgements still flow while the broker blocks publishers
 * (https://www.rabbitmq.com/docs/alarms).  The connection is opened on demand and then kept.
 *
 * Unless it is cancelled, each submitted message gets exactly one outcome from outbox_next().
 */
#ifndef OUTBOX_H
#define OUTBOX_H

#include <rmq.h>

struct outbox;
struct outbox_message;

enum outbox_event_type {
	/* The outcome of one message. */
	OUTBOX_CONFIRMED,
	OUTBOX_NACKED,		/* until the nack limit: the queue is full or unavailable */
	OUTBOX_UNROUTABLE,
	OUTBOX_REFUSED,		/* for good; see the error */
	OUTBOX_ABORTED,		/* its session has ended, and it may or may not have arrived */
	/* Events of the session, without an owner. */
	OUTBOX_DISCONNECTED,	/* messages in flight are sent again, unless outbox_reset() is called */
	OUTBOX_FAILED		/* see the error; the outbox has been reset */
};

struct outbox_event {
	enum outbox_event_type	 type;
	void			*owner;		/* as submitted */
	const struct rmq_error	*error;		/* valid until the next outbox_next() */
};

/*
 * The config is the consumer's; its nack_limit defaults to 10 s.  `contents' names the messages in warnings, such as
 * "replies".  Exits if there is no memory.
 */
struct outbox	*outbox_new(const struct rmq_config *config, const char *contents);
struct rmq	*outbox_connect(struct outbox *o);	/* the session, opened if necessary */
bool		 outbox_ready(struct outbox *o);	/* connects if necessary; true if a message may be submitted */
/*
 * Sets *handle, which must stay in place, and clears it when the outcome is taken or the message is cancelled.
 * Returns false if the message can never be sent.  Its cookie is ignored.
 */
bool		 outbox_submit(struct outbox *o, const struct rmq_message *message, struct outbox_message **handle,
		    void *owner, struct rmq_error *error);
void		 outbox_cancel(struct outbox_message *m);	/* it gets no outcome, but may arrive; NULL is fine */
void		 outbox_reset(struct outbox *o);	/* drops the connection and aborts the messages in flight */

/* These accept a NULL outbox. */
bool		 outbox_next(struct outbox *o, struct outbox_event *event);	/* call until false at every turn */
struct rmq	*outbox_session(const struct outbox *o);	/* for loop_wait(); NULL while closed */
bool		 outbox_connected(const struct outbox *o);	/* and everything is declared */
bool		 outbox_blocked(const struct outbox *o);	/* by an alarm of the broker */
void		 outbox_close(struct outbox *o);	/* gracefully if nothing is in flight, else as outbox_reset() */
void		 outbox_free(struct outbox *o);

#endif
