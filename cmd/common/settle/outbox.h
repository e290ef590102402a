/* SPDX-License-Identifier: MIT */
/*
 * outbox - publishes a consumer's copies, replies and outputs, and owns each until its outcome is taken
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
	/* These report the outcome of one message. */
	OUTBOX_CONFIRMED,
	OUTBOX_NACKED,		/* the broker nacked it until nack_limit ran out: the queue is full or unavailable */
	OUTBOX_UNROUTABLE,
	OUTBOX_REFUSED,		/* the broker will never accept the message; `error' says why */
	OUTBOX_ABORTED,		/* the connection was dropped, so the message may or may not have arrived */
	/* These concern the connection, so their `owner' is NULL. */
	OUTBOX_DISCONNECTED,	/* messages in flight are sent again, unless outbox_reset() is called */
	OUTBOX_FAILED		/* the connection failed for good, as `error' says; the outbox has been reset */
};

struct outbox_event {
	enum outbox_event_type	 type;
	bool			 lacks_confirm;	/* for OUTBOX_ABORTED: as in the last RMQ_LOST */
	void			*owner;		/* the pointer given to outbox_submit() */
	int64_t			 submitted_at;	/* when the message was submitted */
	const struct rmq_error	*error;		/* valid until the next outbox_next() */
};

/*
 * The config is the consumer's; its nack_limit defaults to 10 s.  `contents' names the messages in warnings, such as
 * "replies".  Exits if there is no memory.
 */
struct outbox	*outbox_new(const struct rmq_config *config, const char *contents);
struct rmq	*outbox_connect(struct outbox *o);	/* returns the session, and opens it if necessary */
bool		 outbox_ready(struct outbox *o);	/* connects if necessary; true if a message may be submitted */
/*
 * Publishes a message.  Sets *handle, which must stay in place, and clears it when the outcome is taken or the message
 * is cancelled.  Returns false if the message can never be sent.  The message's `cookie' member is ignored.
 */
bool		 outbox_submit(struct outbox *o, const struct rmq_message *message, struct outbox_message **handle,
		    void *owner, struct rmq_error *error);
/* Stops tracking a message, which gets no outcome but may still arrive.  Accepts NULL. */
void		 outbox_cancel(struct outbox_message *m);
void		 outbox_reset(struct outbox *o);	/* drops the connection and aborts the messages in flight */

/* These accept a NULL outbox. */
/* Fetches the next event.  Call it in each loop iteration until it returns false. */
bool		 outbox_next(struct outbox *o, struct outbox_event *event);
struct rmq	*outbox_session(const struct outbox *o);	/* the session to poll; NULL while closed */
void		*outbox_oldest(const struct outbox *o);		/* the owner of the oldest message in flight, or NULL */
bool		 outbox_connected(const struct outbox *o);	/* true once connected, with all declarations done */
bool		 outbox_blocked(const struct outbox *o);	/* true while a broker alarm blocks publishing */
bool		 outbox_nacked(const struct outbox *o);		/* true until the nacked messages have their outcomes */
/* Closes the connection: gracefully if no message is in flight, and otherwise like outbox_reset(). */
void		 outbox_close(struct outbox *o);
void		 outbox_free(struct outbox *o);

#endif
