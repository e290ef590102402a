/* SPDX-License-Identifier: MIT */
/*
 * delayed - moves messages from the classic QUEUE.delay.* queues back to QUEUE when they are due
 *
 * A classic queue dead-letters without confirms (https://www.rabbitmq.com/docs/dlx#safety), so these queues have no
 * TTL.  The worker holds the first few messages of each, republishes them when due, and acknowledges after the confirm.
 */
#ifndef DELAYED_H
#define DELAYED_H

#include <sys/queue.h>

#include "settle/outbox.h"
#include "settle/unsettled.h"

#define DELAYED_DUE "x-retry-at"	/* header with the time at which a message is due, in ms since 1970 */

struct delayed {
	const char	*queue;		/* the work queue; NULL before delayed_start() */
	struct rmq_config config;
	struct rmq	*mq;		/* consumes the delay queues; NULL while closed */
	struct unsettled *unsettled;	/* settles mq's deliveries; none is added, as classic queues have no limit */
	struct outbox	*outbox;
	TAILQ_HEAD(, delayed_item) items;
	int64_t		 max_hold_ms;	/* the longest that a message is held, to stay below the consumer timeout */
	int64_t		 reopen_at;
	int64_t		 leave_by;	/* when a stop drops the connections; 0: not stopping */
	unsigned	 syncs;		/* unanswered requests whose answers show that all deliveries have arrived */
	char		 missing[256];	/* "QUEUE.delay.*" if such a queue was found missing; the caller clears it */
	bool		 closing, warned;
};

int64_t	delayed_due(int64_t delay);	/* the value of DELAYED_DUE for a delay that begins now */

void	delayed_start(struct delayed *r, const struct rmq_config *config, const char *queue);
void	delayed_run(struct delayed *r, int64_t now);	/* call in each loop iteration */
int64_t	delayed_deadline(const struct delayed *r);	/* when delayed_run() is next due; -1: never */
bool	delayed_busy(const struct delayed *r);	/* true while a due message may be on its way to the work queue */
int64_t	delayed_held(const struct delayed *r);	/* messages held here, which the delay queues' counts leave out */
void	delayed_leave(struct delayed *r);		/* begins to stop; it is done when both sessions are NULL */
void	delayed_free(struct delayed *r);

#endif
