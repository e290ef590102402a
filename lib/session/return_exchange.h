/* SPDX-License-Identifier: MIT */
/*
 * return_exchange - publishes a copy to one queue under its original routing key (see struct rmq_original)
 *
 * A copy is encoded for the exchange QUEUE.rmq-return, and is not written until that exchange is known to work.  Only a
 * publish can show that, and a refusal closes the channel.  So the first copy is a probe: it follows the declaration
 * and the binding once everything before it is confirmed, and nothing else is in flight until its outcome is known.
 * A refused probe therefore duplicates nothing and keeps the order.
 *
 * Without that exchange the copy goes by name, with its keys in BCC.  The default exchange would also deliver it to a
 * queue that is named like one of them, so the copy waits until each key has been looked up.
 */
#ifndef RMQ_RETURN_EXCHANGE_H
#define RMQ_RETURN_EXCHANGE_H

#include <sys/tree.h>

#include "session/publisher.h"
#include "wire/refusal.h"

enum return_state {
	/* What precedes the next probe. */
	PROBE_DECLARED,		/* exchange.declare and queue.bind */
	PROBE_BOUND,		/* queue.bind: the exchange cannot be declared, but may exist */
	PROBE_CLEANED_UP,	/* exchange.delete if unused: the binding failed, so auto-delete would never happen */
	PROBE_EXISTING,		/* a lookup of the queue: binding is not permitted */
	/* Results. */
	RETURN_USABLE,
	RETURN_UNUSABLE,	/* until retry_at */
	RETURN_NO_QUEUE		/* for the copies up to last_cookie: they go by name, and the broker returns them */
};

struct return_exchange {
	RB_ENTRY(return_exchange) node;
	struct return_exchange *older;
	struct rmq_bytes queue;		/* points into queue_name */
	enum return_state state;
	bool		 queue_missing;
	unsigned	 vanished;
	int64_t		 retry_at;
	uint64_t	 last_cookie;
	char		 queue_name[256], name[256];
};

/* It waits for the next confirm, because the broker may yet refuse the copy. */
struct key_warning {
	enum { WARNING_NONE, WARNING_PENDING, WARNING_GIVEN } state;
	size_t		 key_len;
	char		 key[255], reason[512];
};

struct return_exchanges {
	RB_HEAD(return_exchange_tree, return_exchange) by_queue;
	struct return_exchange *newest;		/* the list that owns them */
	struct return_exchange *probed;		/* the probe is in flight while probe_epoch is the channel's */
	uint64_t	 probe_index;		/* of its record */
	uint16_t	 probe_epoch;
	int64_t		 backoff_until;		/* no probe starts before this time; 0 if there is no pause */
	struct key_warning replaced, dropped;
};

bool	return_exchange_publish(struct rmq *mq, const struct rmq_message *m, struct rmq_error *e);
/* Before each write: releases the copies that wait, readdresses them to their queue's name, or starts a probe. */
void	return_exchange_prepare(struct rmq *mq);
int64_t	return_exchange_deadline(const struct rmq *mq);	/* when a delayed probe is due, or SESSION_NEVER */
/* For a channel.close that no step or order has caused.  True if it was handled here. */
bool	return_exchange_refused(struct rmq *mq, amqp_method_number_t method, const struct refusal *r);
/* For each basic.return.  True if it was handled here, and is not to be reported. */
bool	return_exchange_returned(struct rmq *mq, struct record *r);
void	return_exchange_confirmed(struct rmq *mq);	/* after a queue has taken a record */
void	return_exchange_free(struct rmq *mq);

#endif
