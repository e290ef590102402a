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
	/* These states say which methods are sent before the next trial publish. */
	PROBE_DECLARED,		/* send exchange.declare and queue.bind */
	PROBE_BOUND,		/* send only queue.bind: the exchange cannot be declared, but may exist */
	PROBE_CLEANED_UP,	/* delete the exchange if unused: after a failed binding it never auto-deletes */
	PROBE_EXISTING,		/* only look the queue up, because binding is not permitted */
	/* These states are the results of a trial publish. */
	RETURN_USABLE,
	RETURN_UNUSABLE,	/* the exchange cannot be used; it is tried again at retry_at */
	RETURN_NO_QUEUE		/* the queue is missing; copies up to last_cookie go by name, to be returned */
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

/* A warning about a lost routing key.  It is given at the next confirm, because the broker may yet refuse the copy. */
struct key_warning {
	enum { WARNING_NONE, WARNING_PENDING, WARNING_GIVEN } state;
	size_t		 key_len;
	char		 key[255], reason[512];
};

struct return_exchanges {
	RB_HEAD(return_exchange_tree, return_exchange) by_queue;
	struct return_exchange *newest;		/* the head of the list that owns all return exchanges */
	struct return_exchange *probed;	/* the exchange on trial; valid while probe_epoch is the channel's epoch */
	uint64_t	 probe_index;		/* the publisher's index of the trial message */
	uint16_t	 probe_epoch;
	int64_t		 backoff_until;		/* no probe starts before this time; 0 if there is no pause */
	struct key_warning replaced, dropped;
};

bool	return_exchange_publish(struct rmq *mq, const struct rmq_message *m, struct rmq_error *e);
/*
 * Call before each write.  Decides how the copies that are not written yet will go: through their return exchange if
 * it works, or by their queue's name if it does not.  If that is unknown, the first copy is sent as a probe.
 */
void	return_exchange_prepare(struct rmq *mq);
int64_t	return_exchange_deadline(const struct rmq *mq);	/* when a delayed probe is due, or SESSION_NEVER */
/* Call for a channel.close that no declaration or one-time request has caused.  Returns true if it was handled here. */
bool	return_exchange_refused(struct rmq *mq, amqp_method_number_t method, const struct refusal *r);
/* Call for each basic.return.  Returns true if it was handled here, and is not to be reported. */
bool	return_exchange_returned(struct rmq *mq, struct record *r);
void	return_exchange_confirmed(struct rmq *mq);	/* call when a queue has confirmed a message */
void	return_exchange_free(struct rmq *mq);

#endif
