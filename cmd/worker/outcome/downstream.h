/* SPDX-License-Identifier: MIT */
/*
 * downstream - the queue of --forward or --forward-lines: its connection, and whether it takes messages
 *
 * A queue that is full, deleted or unreachable is tried again without a time limit.  The session repeats what is
 * nacked, or lost with its connection.  A message that comes back is the caller's to submit again, after a pause.
 *
 * The queue is declared on each new connection, and at no other time.  One that is deleted meanwhile is awaited,
 * because whoever replaces it may want arguments that this worker does not know.
 *
 * The queue is "unavailable" if the worker has waited five seconds for its first declaration, or for any confirm.
 */
#ifndef DOWNSTREAM_H
#define DOWNSTREAM_H

#include "settle/outbox.h"

struct part;

/* The members are private to downstream.c.  A zeroed struct is that of a worker that does not forward. */
struct downstream {
	const char	*queue;
	struct outbox	*outbox;	/* NULL before downstream_open() */
	bool		 declared, has_confirmed, unavailable, refused, closed;
	bool		 backlog;	/* some output could not be submitted yet */
	int64_t		 waiting_since;	/* the start of the wait, or its last progress; 0: nothing is awaited */
	int64_t		 resume_at;	/* the end of the pause; 0: there is none */
	int64_t		 confirm_ms;
	char		 failure[600];	/* why a message has failed since the last confirm; "": none has */
	struct {
		char	 trouble[600];
		int64_t	 at, pause_ms;	/* when it was given, and the least time until the next one */
	} warning;			/* the last one that the queue is unavailable */
};

void	downstream_init(struct downstream *d, const char *queue);
void	downstream_open(struct downstream *d, const struct rmq_config *config);	/* connects, and declares the queue */
void	downstream_close(struct downstream *d);		/* messages in flight are dropped, but may still arrive */
void	downstream_free(struct downstream *d);

/* Like outbox_next().  Call it in each loop iteration until it returns false. */
bool	downstream_next(struct downstream *d, struct outbox_event *event, int64_t now);
/* True if a message may be submitted.  Connects again if necessary. */
bool	downstream_ready(struct downstream *d, int64_t now);
/* Publishes a message, whose outcome names `part' as its owner.  Returns false if it can never be sent. */
bool	downstream_submit(struct downstream *d, const struct rmq_properties *properties, struct part *part,
	    struct rmq_error *error);
/*
 * Call in each loop iteration.  `awaited' says that some output is unconfirmed, and `backlog' that downstream_ready()
 * has kept some from being submitted.  Warns when the queue becomes unavailable, when the cause of that
 * changes, and when it ends.
 */
void	downstream_watch(struct downstream *d, bool awaited, bool backlog, int64_t now);

bool	downstream_is_declared(const struct downstream *d);
bool	downstream_is_unavailable(const struct downstream *d);
/* True if the session has failed before any confirm, so that the setup is wrong.  Later failures are waited out. */
bool	downstream_is_refused(const struct downstream *d);
bool	downstream_is_closed(const struct downstream *d);
bool	downstream_is_congested(const struct downstream *d);	/* true if further output would only have to wait */
const char *downstream_trouble(const struct downstream *d);	/* why it takes no messages; "" if no reason is known */
const char *downstream_queue(const struct downstream *d);
struct rmq *downstream_session(const struct downstream *d);	/* the session to poll; NULL while there is none */
/* Returns the shortest wait for a confirm, up to a limit; 0 before the first. */
int64_t	downstream_confirm_ms(const struct downstream *d);
int64_t	downstream_deadline(const struct downstream *d);	/* -1: none */

#endif
