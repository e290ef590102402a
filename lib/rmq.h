/* SPDX-License-Identifier: MIT */
/*
 * rmq - RabbitMQ (AMQP 0-9-1) for a program that must not lose a message
 *
 * One struct rmq is one session with a broker: it connects, declares what it
 * was told to, publishes with confirms, consumes with acknowledgements, and
 * when the connection is lost it finds a broker again and repeats all that is
 * not settled.  A session belongs to one thread.
 *
 * Nothing here blocks, prints, exits, or reads the environment.  The caller
 * owns the loop:
 *
 *	struct rmq *mq = rmq_open(&config);
 *
 *	rmq_declare_queue(mq, &(struct rmq_queue){ .name = "tasks" });
 *	rmq_publish(mq, &message, &why);
 *	while (!rmq_failed(mq) && rmq_counts(mq).unsettled > 0) {
 *		struct pollfd p;
 *		int ms = rmq_prepare(mq, &p);
 *
 *		poll(&p, 1, ms);
 *		rmq_io(mq, p.revents);
 *		while (rmq_next(mq, &event))
 *			;
 *	}
 *	rmq_free(mq);
 *
 * Errors: a session keeps the first error that it cannot mend.  From then on
 * rmq_failed() is true, every call does nothing, and rmq_error() says what
 * happened in one line without a newline, a full stop or a secret.  Texts that
 * come from a broker are raw bytes: escape them before a terminal sees them.
 *
 * Memory: what is handed in is copied before the call returns, except what
 * struct rmq_config points to (URIs, hints, strings), which must outlive the
 * session.  What is handed out is borrowed: it lives until the next rmq_io()
 * on the same session.  Large bodies alone can change hands without a copy:
 * see "given" of struct rmq_message, and rmq_take_body().
 *
 * Times are milliseconds; a negative limit means "for ever".
 */
#ifndef RMQ_H
#define RMQ_H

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
bool		 rmq_password_failed(struct rmq *mq, const struct rmq_error *why);	/* true: now rmq_retry_cause() */

void		 rmq_flush(struct rmq *);		/* writes what waits, as much as the socket takes at once */
/*
 * Before poll(): flushes, fills in the descriptor (-1: there is nothing but time to wait for) and its
 * events, and returns for how many ms poll() may sleep (-1: for ever).
 */
int		 rmq_prepare(struct rmq *, struct pollfd *);
void		 rmq_io(struct rmq *, short revents);	/* after it, at every turn: reads, timers */
bool		 rmq_pending(const struct rmq *);	/* there is something to tell without waiting */
/*
 * True: the caller has enough deliveries that it has not begun with, so others need not wake it.  rmq_prepare()
 * then lets it sleep until RMQ_REST_MS (ms) after the last that was read; what has come by then is read
 * at once.  Acknowledgements wait for each other as long, after the last that were written.  False at first, and to
 * be told anew when it changes.
 */
enum { RMQ_REST_MS = 10 };
void		 rmq_stocked(struct rmq *, bool);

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
	RMQ_ANSWERED,		/* an order (see below): code 0 and counts, or the code and text of the refusal */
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

/*
 * Topology: calls are remembered, carried out in their order together with
 * connecting, and repeated after a reconnect.  A failure is the session's.
 * In a session with confirms, FIND and FIND_OR_MAKE also accept another connection's exclusive queue.
 */
enum rmq_declare {
	RMQ_FIND_OR_MAKE,	/* use what is there, else declare it durable (queues; exchanges as MAKE_OR_FIND);
				   with arguments the other way round, so that a difference is told */
	RMQ_MAKE_OR_FIND,	/* declare; what is there will do, unless it is less durable, and must if we may not */
	RMQ_FIND,		/* it must exist */
	RMQ_MAKE,		/* it must be exactly so */
	RMQ_MAKE_IF_ALLOWED,	/* as MAKE, but a refusal skips it and the bindings and such steps right after it */
	RMQ_ASSUME		/* say nothing to the broker */
};

struct rmq_queue {
	const char	*name;			/* NULL: the broker chooses; the queue dies with the connection */
	enum rmq_declare declare;
	bool		 transient, exclusive, auto_delete;
	bool		 no_stream;		/* MAKE_OR_FIND: a stream will not do */
	bool		 denied_will_do;	/* go on if the user may not look it up; not for RMQ_MAKE */
	bool		 tell_made;		/* send RMQ_MADE; this may cost a passive declare */
	const char	*accept;		/* how users accept one that is less durable, for the error; or NULL */
	const struct rmq_table *arguments;
};

struct rmq_exchange {
	const char	*name, *type;
	enum rmq_declare declare;
	bool		 durable, auto_delete, internal;
	bool		 describe;		/* for rmq_exchange_facts(); the broker may log refusals */
	bool		 tell_made;		/* as for a queue */
	const char	*type_option;		/* precedes the existing type in the error's advice; or NULL */
	const struct rmq_table *arguments;
};

struct rmq_binding {
	const char	*queue;			/* NULL: the one the broker named */
	const char	*destination;		/* not NULL: this exchange, instead of a queue */
	const char	*exchange, *routing_key;
	const struct rmq_table *arguments;
};

struct rmq_consumer {
	const char	*queue;			/* NULL: the one the broker named */
	uint16_t	 prefetch;		/* 0: no limit; https://www.rabbitmq.com/docs/consumer-prefetch */
	bool		 no_ack, exclusive;
	bool		 browse;		/* see rmq_queue_type() */
	bool		 may_subscribe;		/* with browse: a consumer is harmless to a classic queue too */
	const struct rmq_table *arguments;
	const char	*optional;		/* one of these, for queues that know it; a constant, or NULL */
	bool		 probe_optional;	/* test it first: a refusal requeues other consumers' deliveries */
};

void		 rmq_declare_queue(struct rmq *, const struct rmq_queue *);
void		 rmq_declare_exchange(struct rmq *, const struct rmq_exchange *);
void		 rmq_bind(struct rmq *, const struct rmq_binding *);
void		 rmq_consume(struct rmq *, const struct rmq_consumer *);
/*
 * A browsing consumer reads a classic queue with basic.get, so it neither triggers auto-delete nor waits for a single
 * active consumer.  Once it has found the queue empty, it continues only when rmq_look_at_queue() reports messages;
 * that answer counts it as a consumer.  Not for use with no_ack, exclusive or a stream offset.
 * After three lost connections without progress the session fails with RMQ_UNCONFIRMED, since a message may cause them;
 * other consumers then have a prefetch of 1 until they are past the requeued messages.
 * A browser knows its queue's type by its first delivery; other consumers may learn it later.
 * A queue with a very long name is only known to be one of the other two types, and is read with basic.get.
 * Some brokers accept a stream offset for any queue.  RMQ_QUEUE_STREAM therefore becomes RMQ_QUEUE_NOT_STREAM with the
 * first delivery that has no offset.
 */
enum rmq_queue_type rmq_queue_type(const struct rmq *mq, unsigned consumer);
/* Starts to find out an unknown type, unless another inspection is running.  The broker logs this as an error. */
void		 rmq_probe_type(struct rmq *mq, unsigned consumer);
/* After RMQ_READY.  Nothing is known without the configure permission, of amq.*, or of what a policy sets. */
struct rmq_exchange_facts {
	const char	*type;			/* NULL: unknown */
	bool		 has_alternate;
};
struct rmq_exchange_facts rmq_exchange_facts(const struct rmq *mq, const char *exchange);
/* After RMQ_READY: true if declaring this exchange has shown that it is not durable. */
bool		 rmq_exchange_is_transient(const struct rmq *mq, const char *exchange);
/*
 * Asks for another prefetch for the n-th rmq_consume(), from 0.  Its subscription is replaced, and earlier deliveries
 * do not count against the new one.  That also happens when the prefetch is used up by some of `set_aside' deliveries
 * that the caller holds for later.  A browser, a stream's reader, and an exclusive or single active consumer change
 * only with their next subscription.
 */
void		 rmq_prefetch(struct rmq *mq, unsigned consumer, uint16_t count, size_t set_aside);
struct rmq_window {
	uint16_t	 prefetch;		/* in effect */
	bool		 saturated;		/* it is used up */
	bool		 subscribed;		/* as rmq_consuming(), for this consumer */
	bool		 pending;		/* a change of the subscription, or rmq_ping(), is not complete */
	bool		 replaceable;		/* rmq_prefetch() has worked, so other consumers get messages too */
	bool		 uses_get;		/* so the broker counts no consumer for it */
	size_t		 unsettled;
	size_t		 owed;			/* unsettled when a connection was lost, and not redelivered since */
	bool		 may_owe;		/* nothing shows yet that the broker has noticed that loss */
};
struct rmq_window rmq_window(const struct rmq *mq, unsigned consumer);
/* Those that still have unsettled deliveries.  A quorum queue counts each of them as a consumer. */
size_t		 rmq_cancelled_subscriptions(const struct rmq *mq, unsigned consumer);
/* Keeps an active consumer's window pending until the broker has read all that was sent so far. */
void		 rmq_ping(struct rmq *mq, unsigned consumer);
/*
 * Spare channels, on which a browser resumes when it holds many deliveries, are opened before its next subscription.
 * A user's channel limit then closes the connection (RMQ_LOST with RMQ_REFUSAL_LIMIT), so nothing should be in doubt.
 * The next connection opens fewer.
 */
void		 rmq_reserve_channels(struct rmq *mq, size_t count);
/* Requeues the deliveries of the channels that a stopped browser had left before this tag, by closing them. */
void		 rmq_release_before(struct rmq *mq, uint64_t tag);
bool		 rmq_needs_channel(const struct rmq *mq);	/* another one, to requeue in order */
/*
 * From its next subscription on the n-th rmq_consume() reads its stream from this offset, whatever its
 * arguments say; or as they say, should the broker know no offsets there.
 */
void		 rmq_read_from(struct rmq *, unsigned consumer, uint64_t offset);
int64_t		 rmq_answer_time(const struct rmq *);	/* ms of a round trip, beyond proxies too */
const char	*rmq_named_queue(const struct rmq *);	/* of the queue without a name; "" before RMQ_READY */

/*
 * Orders: done once, in turn, after the topology; each is answered by one
 * RMQ_ANSWERED.  A refusal (404, 403, 406) is an answer, not the session's failure.
 * If the connection is lost before the answer, a look is repeated.  A purge, delete or
 * unbind is not, since it could destroy something newer: the session fails with RMQ_UNCONFIRMED.
 * Consecutive counts are pipelined in a session that neither consumes nor confirms; the answers keep their order.
 * The result is the cookie that the answer will carry, or 0 if the session has ended.  Cookies count up from 1.
 */
typedef uint64_t rmq_order(struct rmq *mq, const char *name);
/* Two zeros are RMQ_COUNT_UNKNOWN.  With several hosts they are verified every 15 s, to notice a cut-off node. */
uint64_t	 rmq_look_at_queue(struct rmq *, const char *queue);
/*
 * A broker reports no messages and no consumers also for a queue that has no leader or is busy.  rmq_count_queue()
 * verifies that answer; rmq_verify_empty() also verifies "no messages" beside consumers, which a leader may still say
 * after it was cut off.  Unless the session consumes from the queue, this takes a basic.get: a message that arrives at
 * that moment is requeued.  Without the read permission, a prompt answer is believed.
 */
uint64_t	 rmq_count_queue(struct rmq *mq, const char *queue);
uint64_t	 rmq_verify_empty(struct rmq *mq, const char *queue);
/* As rmq_count_queue(), but also finds out whether "no consumers" beside messages is due to a stream. */
uint64_t	 rmq_count_consumers(struct rmq *mq, const char *queue);
/* Declarations of something known to exist: a refusal names the first property that differs. */
uint64_t	 rmq_probe_queue(struct rmq *mq, const struct rmq_queue *queue);
uint64_t	 rmq_probe_exchange(struct rmq *mq, const char *exchange, const char *type, bool durable);
uint64_t	 rmq_purge_queue(struct rmq *, const char *queue);
void		 rmq_delete_queue(struct rmq *, const char *queue, bool if_unused, bool if_empty);
uint64_t	 rmq_look_at_exchange(struct rmq *, const char *exchange);	/* is it there */
void		 rmq_delete_exchange(struct rmq *, const char *exchange, bool if_unused);
void		 rmq_unbind(struct rmq *, const struct rmq_binding *);

/*
 * Publishing.  https://www.rabbitmq.com/docs/confirms#publisher-confirms
 * Each record has one final outcome.  A failure is one event: RMQ_RETURNED,
 * RMQ_REFUSED, or RMQ_NACKED with given_up.  Once rmq_next() has returned false,
 * every other record up to settled_through is confirmed.  What a lost connection
 * left unsettled is sent again, so the broker may get it twice.
 * What the broker does not take (a queue is full, or its node down) is sent
 * again after pauses that grow, others meanwhile; a queue that took it before
 * another one did not gets it twice.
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
/* Which refusals of a record keep_trying covers too; each level includes the previous ones.  MISSING: its exchange. */
enum rmq_record_retry { RMQ_RETRY_NONE, RMQ_RETRY_MISSING, RMQ_RETRY_DENIED, RMQ_RETRY_UNROUTABLE };
void		 rmq_retry_records(struct rmq *mq, enum rmq_record_retry level);
/* Gives up the nacked records that wait to be sent again, and each further one at its first nack. */
void		 rmq_stop_retrying(struct rmq *mq);

/*
 * Consuming.  https://www.rabbitmq.com/docs/confirms#consumer-acknowledgements
 * A tag is good for one connection: with a tag of a lost one these do nothing
 * and return false.  The broker then delivers the message again.
 */
bool		 rmq_ack(struct rmq *, uint64_t tag, bool all_before);
/* How many of these ascending tags, from the first on, one ack with all_before settles without settling any other. */
size_t		 rmq_ack_span(const struct rmq *mq, const uint64_t *tags, size_t ntags);
/* The tag that covers the oldest n unsettled deliveries, or fewer; 0: none.  A browser needs these for all_before. */
uint64_t	 rmq_unacked_through(const struct rmq *mq, size_t n);
/* nack: given back, not the message's fault; reject: the attempt failed, which counts from RabbitMQ 4.3 on. */
bool		 rmq_nack(struct rmq *, uint64_t tag, bool all_before, bool requeue);
bool		 rmq_reject(struct rmq *, uint64_t tag, bool requeue);
/*
 * Hands over the buffer of a large body before it is borrowed no longer: the caller frees it, and the body of the
 * delivery stays where it is.  False: the body came in one frame and has no buffer of its own, nothing was done.
 */
bool		 rmq_take_body(struct rmq *, const struct rmq_delivery *, struct rmq_buffer *);
/* Ends the n-th rmq_consume() for good, if there is one.  Deliveries in transit still arrive. */
void		 rmq_cancel(struct rmq *mq, unsigned consumer);
/* Keeps the n-th rmq_consume() cancelled while the others run.  Repeat it: only a completed cancel can be undone. */
void		 rmq_exclude(struct rmq *mq, unsigned consumer, bool excluded);
/* True while deliveries can be in flight: from sending a subscription, even before RMQ_READY, until RMQ_STOPPED. */
bool		 rmq_consuming(const struct rmq *mq);
/* RMQ_STOPPED follows, at once if no subscription was sent.  What was delivered can still be settled. */
void		 rmq_stop_consuming(struct rmq *);
void		 rmq_resume_consuming(struct rmq *);	/* after RMQ_STOPPED; before it, nothing happens */
/* The result borrows from the session until the next call of this function on it. */
bool		 rmq_decode_properties(struct rmq *, const struct rmq_delivery *, struct rmq_properties *,
		    struct rmq_error *);

#endif
