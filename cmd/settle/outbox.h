/* SPDX-License-Identifier: MIT */
/*
 * outbox - a second connection of a consumer, on which messages leave
 *
 * It is apart from the first one because a broker that takes no messages
 * (https://www.rabbitmq.com/docs/alarms) must go on hearing acknowledgements.
 * It is opened when there is something to send, and then stays.  What is known
 * of a message that it carries is part of what the message is about, and is
 * forgotten before that is freed.
 */
#ifndef OUTBOX_H
#define OUTBOX_H

#include <sys/queue.h>

#include <rmq.h>

#include "loop/link.h"

enum outbox_outcome { OUTBOX_UNDER_WAY, OUTBOX_ARRIVED, OUTBOX_NOT_TAKEN, OUTBOX_NO_QUEUE, OUTBOX_REFUSED };

/* All zero: it is not sent. */
struct outbox_message {
	LIST_ENTRY(outbox_message) next;
	uint64_t	 cookie;	/* of the message; 0: it is not sent */
	enum outbox_outcome failure;	/* OUTBOX_UNDER_WAY: none was reported */
};

struct outbox {
	struct rmq_config	 config;
	struct rmq		*mq;		/* NULL: not open */
	LIST_HEAD(, outbox_message) messages;	/* those that were sent and are not forgotten */
	const char		*many;		/* what these messages are: "replies" */
	struct link		 link;
	bool			 closing;
	bool			 lost;		/* the connection, since outbox_run() */
	uint64_t		 cookie;	/* of the last message */
	char			 refused[256];	/* what the broker said of the last one that it refused */
};

/* The configuration is that of the worker's first session. */
void	outbox_prepare(struct outbox *, const struct rmq_config *, const char *many);
void	outbox_open(struct outbox *);
void	outbox_run(struct outbox *);		/* takes what the session has to tell */
const struct rmq_error *outbox_error(const struct outbox *);	/* NULL: nothing is impossible for good */
bool	outbox_has_room(struct outbox *);
void	outbox_address(struct outbox *, struct outbox_message *);	/* a new cookie: it is sent now */
enum outbox_outcome outbox_outcome(const struct outbox *, const struct outbox_message *);
void	outbox_forget(struct outbox_message *);	/* as if it had not been sent */
void	outbox_leave(struct outbox *);		/* mq is NULL when it has gone */
void	outbox_free(struct outbox *);

#endif
