/* SPDX-License-Identifier: MIT */
/* A session and its events; part of rmq.h. */
#ifndef RMQ_SESSION_API_H
#define RMQ_SESSION_API_H

#include <poll.h>

#include <rmq_config.h>

struct rmq	*rmq_open(const struct rmq_config *);	/* NULL: no memory */
void		 rmq_free(struct rmq *);		/* at once; NULL is fine */
/* Says goodbye once nothing is unsettled any more and acknowledgements are processed; RMQ_CLOSED tells the end. */
void		 rmq_close(struct rmq *);
/*
 * For a caller that has got a signal or reached its time limit.  From now on a reply has 5 s and a close 2 s, and
 * deliveries ahead of it extend that only up to the reply_limit.
 */
void		 rmq_hurry(struct rmq *mq);
int64_t		 rmq_await_deliveries(struct rmq *mq);	/* lifts that bound; returns when their last bytes arrived */
bool		 rmq_failed(const struct rmq *);
const struct rmq_error *rmq_error(const struct rmq *);
/* Why there is no connection, in the words of the last loss or attempt; "": there is one, or nothing to say. */
const char	*rmq_trouble(const struct rmq *);
/*
 * With keep_trying, these are retried like an outage, within the same limits: a refused login or virtual host, a TLS
 * failure, a missing queue or exchange, and a denial while nothing is subscribed.  This is the latest cause of such a
 * session's wait, outages included; its status is RMQ_OK once the session has recovered.
 */
const struct rmq_error *rmq_retry_cause(const struct rmq *mq);
unsigned	 rmq_attempts(const struct rmq *mq);	/* to connect, including the current one */
/*
 * What this broker asked for, for the next time; borrows from the configuration.  False before the first RMQ_READY:
 * then only its host is known, or NULL while none has answered.
 */
bool		 rmq_hint(const struct rmq *, struct rmq_hint *);
const char	*rmq_server_product(const struct rmq *mq);	/* "RabbitMQ"; "" if unknown */
const char	*rmq_server_version(const struct rmq *);	/* of that product, for messages: "4.3.6", or "" */
/* RMQ_VERSION() of RabbitMQ.  0: unknown, as with any other product, which may be a proxy for any release. */
unsigned	 rmq_server_release(const struct rmq *mq);
bool		 rmq_server_is_foreign(const struct rmq *mq);	/* it is known to be a broker other than RabbitMQ */
const char	*rmq_cluster_name(const struct rmq *mq);	/* "" if unknown; known even if the login fails */
const char	*rmq_user(const struct rmq *mq);		/* login name of the first URI */

/*
 * Passwords that change, and tokens that end.  With new_passwords the session asks for today's before each attempt to
 * connect, and in good time before the end of a token that it is logged in with.  Then put them into the URIs, which
 * is allowed between any two calls, and say until when they are good (in the time of rmq_now(); negative: they have no
 * end).  A connection that stands is told of a token, and stays.  No connection is refused for good because of a token
 * that has ended.  https://www.rabbitmq.com/docs/oauth2#token-expiration
 */
bool		 rmq_wants_password(const struct rmq *);
void		 rmq_renew_password(struct rmq *, int64_t end);
bool		 rmq_password_failed(struct rmq *mq, const struct rmq_error *why);	/* true: it keeps trying */

void		 rmq_flush(struct rmq *);		/* writes what waits, as much as the socket takes at once */
/*
 * Before poll(): flushes, fills in the descriptor (-1: there is nothing but time to wait for) and its
 * events, and returns for how many ms poll() may sleep (-1: for ever).
 */
int		 rmq_prepare(struct rmq *, struct pollfd *);
void		 rmq_io(struct rmq *, short revents);	/* after it, at every turn: reads, timers */
bool		 rmq_pending(const struct rmq *);	/* there is something to tell without waiting */

enum rmq_event_type {
	RMQ_READY,		/* connected, everything declared, consumers too (each time anew) */
	RMQ_DELIVERED,		/* a message */
	RMQ_RETURNED,		/* a mandatory record was unroutable; final, reported with its confirm */
	RMQ_NACKED,		/* a record the broker did not take; it is sent again unless it is given_up */
	RMQ_REFUSED,		/* a record that the broker never takes: text says why; its neighbours are safe */
	RMQ_KEY_REPLACED,	/* once, at a confirm: a copy lost its key (in routing_key); text says why */
	RMQ_KEY_DROPPED,	/* the same, if dead-lettering cannot route by it either */
	RMQ_SUBSCRIBED,		/* a consumer that was asked for after RMQ_READY is there now */
	RMQ_STOPPED,		/* rmq_stop_consuming() is done: no delivery comes after this */
	RMQ_BLOCKED,		/* the broker takes no messages for now: text says why */
	RMQ_UNBLOCKED,
	RMQ_LOST,		/* the connection, unless taken_back: text says why; all tags are void */
	RMQ_DIFFERS,		/* what is there differs from what was declared with arguments: text says how */
	RMQ_MADE,		/* with tell_made or if it vanished, it is created: text, and exchange if it is one */
	RMQ_ANSWERED,		/* an order (rmq_probe.h): code 0 and counts, or the code and text of the refusal */
	RMQ_CLOSED		/* after rmq_close(): all is settled */
};

struct rmq_delivery {
	uint64_t	 tag;			/* the low 48 bits are the broker's */
	unsigned	 consumer;		/* which rmq_consume(), from 0 */
	bool		 redelivered;
	bool		 repeated;		/* it came before on this channel, and nothing explains its return */
	struct rmq_bytes exchange, routing_key;
	struct rmq_bytes properties;		/* encoded: see rmq_decode_properties() */
	struct rmq_bytes body;
	int64_t		 received_at;		/* for the caller to set, if an envelope is to tell: ms since 1970 */
};

/* What the counts of an RMQ_ANSWERED are worth: see rmq_count_queue(). */
enum rmq_count {
	RMQ_COUNT_NONE,		/* the order was refused, or is no count */
	RMQ_COUNT_EXACT,
	RMQ_COUNT_STREAM,	/* messages may be seconds old, and consumers are not counted */
	RMQ_COUNT_UNKNOWN	/* text says why, and is a constant; ask again later */
};

/* The code of an RMQ_ANSWERED whose queue exists but is down, whatever code the broker gave. */
enum { RMQ_CODE_UNAVAILABLE = 506 };

struct rmq_event {
	enum rmq_event_type type;
	struct rmq_delivery delivery;		/* RMQ_DELIVERED */
	uint64_t	 cookie;		/* of the record that failed, or of the order that is answered */
	bool		 given_up;		/* RMQ_NACKED: its time is over; the record counts as nacked */
	bool		 taken_back;		/* RMQ_LOST: only deliveries; the connection stands */
	bool		 vanished;		/* RMQ_MADE: a queue that an earlier connection had found or declared */
	bool		 rebound;		/* RMQ_MADE: the session has bindings for that queue */
	int64_t		 heard_at;		/* RMQ_LOST: when the last byte came, maybe long before */
	int		 code;			/* RMQ_RETURNED, RMQ_REFUSED, RMQ_LOST: AMQP reply code, or 0 */
	struct rmq_bytes text;		/* RMQ_RETURNED, RMQ_REFUSED, RMQ_BLOCKED, RMQ_LOST, RMQ_DIFFERS, RMQ_MADE */
	struct rmq_bytes exchange, routing_key;	/* RMQ_RETURNED, RMQ_NACKED */
	uint32_t	 messages, consumers;	/* RMQ_ANSWERED: ready messages (there, deleted, purged); consumers */
	uint32_t	 others;		/* RMQ_ANSWERED: consumers other than this session's */
	enum rmq_count	 count;			/* RMQ_ANSWERED */
	const struct rmq_refusal *refusal;	/* RMQ_ANSWERED, RMQ_LOST: never NULL */
};

bool		 rmq_next(struct rmq *, struct rmq_event *);	/* false: nothing more before the next rmq_io() */
bool		 rmq_blocked_by_memory(struct rmq_bytes text);	/* of RMQ_BLOCKED */

#endif
