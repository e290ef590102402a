/* SPDX-License-Identifier: MIT */
/*
 * queue_lookup - finds out whether a queue of some name exists, for a session that publishes
 *
 * A lookup is a passive declaration on the second channel.  It costs a round trip, and the broker logs each refusal.
 * So results are cached for a minute, and names beyond the size of the cache are not looked up.
 */
#ifndef RMQ_QUEUE_LOOKUP_H
#define RMQ_QUEUE_LOOKUP_H

#include "data/table.h"

enum lookup_result {
	LOOKUP_PENDING,		/* no answer yet; ask again in the next loop iteration */
	LOOKUP_ABSENT,
	LOOKUP_EXISTS,
	LOOKUP_DENIED,
	LOOKUP_IMPOSSIBLE,	/* the name cannot be declared, or there is no second channel */
	LOOKUP_TOO_MANY
};

struct queue_lookups {
	struct rmq_table *cache;	/* an enum lookup_result for each name; may be NULL */
	int64_t		 expires_at, asked_at;
};

/* Set may_ask only while no publish is unconfirmed: opening a channel beyond a user's limit closes the connection. */
enum lookup_result queue_lookup(struct rmq *mq, struct rmq_bytes name, bool may_ask);
void	queue_lookup_inspected(struct rmq *mq);	/* call after each reply on the second channel */
void	queue_lookup_free(struct rmq *mq);

#endif
