/* SPDX-License-Identifier: MIT */
/*
 * link - how every program speaks of its connection
 *
 * It is told each event of a session, keeps what the program may want to know, and
 * has the words for those that people should hear of.
 */
#ifndef LINK_H
#define LINK_H

#include <rmq.h>

/* ms: for what is done at once; to end after a signal; for the broker's goodbye; for the session's better reason. */
enum { LINK_ONE_SHOT = 10000, LINK_GRACE = 10000, LINK_GOODBYE = 5000, LINK_LATE = 250 };
enum { LINK_UNREADY_CLOSE = 2000 };	/* ms, the limit of loop_close_unready() */

/* All zero in the beginning. */
struct link {
	bool	 up;		/* connected, and all is declared */
	bool	 was_up;	/* at least once */
	bool	 taken_back;	/* what was delivered, while the connection stands */
	bool	 retry_warned;
	uint64_t repeated;	/* deliveries with that flag */
	int64_t	 heard_at;	/* when the last byte came over the connection that was lost */
	int64_t	 lost_at;	/* when the loss was noticed; the start of an outage is unknown */
	int64_t	 idle_ms;	/* of the last RMQ_LOST */
	bool	 idle_timeout;	/* the last two connections were closed after about the same idle time */
	int64_t	 slow_stop_at;	/* from when an arriving message makes the stop slow; 0: no stop yet */
	bool	 delivered;	/* a message has arrived completely since the stop began */
	const char *loss;	/* what was lost last, the connection or the messages, in words; NULL: nothing */
	char	 lost[256];	/* and why */
	enum rmq_refusal_kind cause;
	char	 blocked[256];	/* why the broker takes no messages; "": it does */
	char	 words[320];
};

/* What is to be said of it, until the next event; NULL: nothing. */
const char *link_event(struct link *, const struct rmq_event *);

void	link_repeated(struct link *l);

/* Does what link_event() does for RMQ_DELIVERED, without the cost of a call. */
static inline void
link_delivered(struct link *l, const struct rmq_delivery *d)
{
	l->delivered = true;
	if (d->repeated)
		link_repeated(l);
}

/* For each event of a publisher: warns once if a retry can duplicate a message in other queues. */
void	link_check_retry(struct link *l, const struct rmq_event *e);

/* Returns the time of the last activity, or of later bytes of a message that is still arriving. */
int64_t	link_active_at(const struct rmq *mq, int64_t active_at);
/* The same for --idle-timeout, which also does not run during a change of the prefetch. */
int64_t	link_idle_since(const struct rmq *mq, int64_t active_at);
/* Call in each loop iteration of a stopping consumer: warns once if prefetched messages keep it waiting. */
void	link_check_stop(struct link *l, const struct rmq *mq);

/* Of the last acknowledgements nobody answered, and why. */
#define LINK_DOUBT "cannot tell whether the last acknowledgements arrived: %s"

#endif
