/* SPDX-License-Identifier: MIT */
/* Publishing with confirms; part of rmq.h. */
#ifndef RMQ_PUBLISH_H
#define RMQ_PUBLISH_H

#include <rmq_session.h>

/*
 * Publishing.  https://www.rabbitmq.com/docs/confirms#publisher-confirms
 * Each record has one final outcome.  A failure is one event: RMQ_RETURNED,
 * RMQ_REFUSED, or RMQ_NACKED with given_up.  Once rmq_next() has returned false,
 * every other record up to settled_through is confirmed.  What a lost connection
 * left unsettled is sent again, so the broker may get it twice.
 * What the broker does not take (a queue is full, or its node down) is sent
 * again after pauses that grow, others meanwhile; a queue that took it before
 * another one did not gets it twice.  Without a nack_limit, only one such record
 * is sent after each pause.
 * https://www.rabbitmq.com/docs/confirms#server-sent-nacks
 * An exchange that is not there or may not be written to (404, 403) fails the
 * session; with own_exchanges it is RMQ_REFUSED, of each record that names it.
 */

/*
 * A copy for the default exchange can keep the keys of its original, in a session without consumers.  It then goes
 * through QUEUE.rmq-return, a fanout exchange that is declared on demand and bound to that queue only.  Events still
 * name the queue.  Without that exchange the copy goes by name (RMQ_KEY_REPLACED), with its keys in the BCC header for
 * dead-lettering.  A key that may name a queue is left out (RMQ_KEY_DROPPED), or the copy refused if it needs its keys.
 */
#define RMQ_KEY_NEEDED "its routing key cannot be kept"	/* the start of that refusal's text */
struct rmq_original {
	struct rmq_bytes key;			/* absent: an ordinary message */
	const char	*other_keys;		/* header that lists more keys for dead-lettering, or NULL */
	bool		 queue_is_key;		/* the queue's name is one of those too */
	bool		 required;
};

struct rmq_message {
	struct rmq_bytes exchange, routing_key;	/* both at most 255 bytes */
	struct rmq_original original;
	const struct rmq_properties *properties;	/* NULL: none */
	struct rmq_bytes body;
	struct rmq_buffer *given;		/* NULL: copy the body; else it begins here, to be taken: see below */
	bool		 mandatory;
	uint64_t	 cookie;		/* the caller's; in ascending order */
};

struct rmq_counts {
	uint64_t	 accepted;		/* by rmq_publish() */
	uint64_t	 confirmed, returned;
	uint64_t	 nacked;		/* given up: not taken within nack_limit */
	uint64_t	 refused;		/* RMQ_REFUSED */
	uint64_t	 repeated;		/* may arrive twice: unconfirmed when a return exchange vanished */
	uint64_t	 unsettled;		/* all others */
	uint64_t	 in_doubt;		/* of these: were on the wire at least once */
	uint64_t	 settled_through;	/* cookie of the last record before the first unsettled one */
};

/*
 * A body of more than one small frame lies in a buffer of its own.  One that is `given' is that buffer: the session
 * frees it, and leaves an empty one with the caller.  If the buffer is not emptied, the body was copied.
 */
bool		 rmq_can_publish(const struct rmq *);	/* there is room in the window, and the broker takes messages */
/* false: the message can never be sent as it is, nothing was taken; the error says why. */
bool		 rmq_publish(struct rmq *, const struct rmq_message *, struct rmq_error *);
struct rmq_counts rmq_counts(const struct rmq *);
/* Visits each record that has no outcome yet, in any order.  Also works after the session has failed. */
typedef void	 rmq_visit(void *arg, uint64_t cookie);
void		 rmq_each_unsettled(const struct rmq *mq, rmq_visit *visit, void *arg);
/*
 * Which refusals of a record keep_trying covers too; each level includes the previous ones.  EXCHANGE: it is missing
 * or denied as a whole.  DENIED: a topic permission refuses the key.
 */
enum rmq_record_retry { RMQ_RETRY_NONE, RMQ_RETRY_EXCHANGE, RMQ_RETRY_DENIED, RMQ_RETRY_UNROUTABLE };
void		 rmq_retry_records(struct rmq *mq, enum rmq_record_retry level);
/* Gives up the nacked records that wait to be sent again, and each further one at its first nack. */
void		 rmq_stop_retrying(struct rmq *mq);

#endif
