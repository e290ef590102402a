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

#define DELAYED_DUE "x-retry-at"	/* header: ms since 1970 */

struct delayed {
	const char	*queue;		/* NULL: not started */
	struct rmq_config config;
	struct rmq	*mq;		/* consumes; NULL: not open */
	struct unsettled *unsettled;	/* of that session; nothing is added, as classic queues have no limit */
	struct outbox	*outbox;
	TAILQ_HEAD(, delayed_item) items;
	int64_t		 max_hold_ms;	/* below the broker's consumer timeout */
	int64_t		 reopen_at;
	int64_t		 leave_by;	/* 0: not stopping */
	unsigned	 syncs;		/* round trips until all deliveries have arrived */
	char		 missing[256];	/* "QUEUE.delay.*" if one is gone, until the caller clears it */
	bool		 closing, warned;
};

int64_t	delayed_due(int64_t delay);	/* the value of DELAYED_DUE for a delay that begins now */

void	delayed_start(struct delayed *r, const struct rmq_config *config, const char *queue);
void	delayed_run(struct delayed *r, int64_t now);	/* at every turn */
int64_t	delayed_deadline(const struct delayed *r);	/* -1: none */
bool	delayed_busy(const struct delayed *r);		/* a due message may still be on its way to the queue */
int64_t	delayed_held(const struct delayed *r);		/* messages, which no count of their queues includes */
void	delayed_leave(struct delayed *r);		/* both sessions are NULL when it is done */
void	delayed_free(struct delayed *r);

#endif
