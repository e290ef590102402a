/* SPDX-License-Identifier: MIT */
/*
 * struct rmq, and what the parts of a session ask of each other, from the bottom.  Above them are loop.c, the caller's
 * loop, and open.c, the begin and the end.
 */
#ifndef RMQ_SESSION_H
#define RMQ_SESSION_H

#include "data/properties.h"
#include "session/count.h"
#include "session/held.h"
#include "session/idle.h"
#include "session/linger.h"
#include "session/publisher.h"
#include "session/quiesce.h"
#include "session/return_exchange.h"
#include "wire/connection.h"
#include "wire/refusal.h"

#define SESSION_NEVER INT64_MAX

enum session_state {
	SESSION_WAITING,	/* for the time of the next attempt */
	SESSION_CONNECTING,
	SESSION_RESTING,	/* without a channel, for the time of the next one */
	SESSION_REOPENING,	/* channel.close is on its way, for another channel */
	SESSION_SETTING_UP,	/* the channel's steps are on their way */
	SESSION_READY,
	SESSION_LEAVING,	/* channel.close or connection.close is on its way */
	SESSION_CLOSED,
	SESSION_FAILED
};

enum { MORE_MOST = 24, MORE_TAG = 40 };

/* A consumer that adds its prefetch to that of a step's first one: see session/more.c. */
struct more {
	unsigned	 serial;		/* of its tag */
	uint16_t	 prefetch;
	bool		 there;			/* consume-ok came */
	bool		 unwanted;		/* to be cancelled when it does */
};

/* State of a browsing consumer: see session/browse.c. */
struct browse {
	bool		 enabled, may_subscribe;
	enum rmq_queue_type type;
	uint32_t	 in_flight;		/* unanswered basic.get requests */
	uint32_t	 ready;			/* messages in the queue, as last reported */
	struct held	 unsettled;
};

/* What a consumer knows of closes that one of its messages may cause: see session/poison.c. */
struct poison {
	unsigned	 closes;		/* in a row, without progress */
	unsigned	 requeued;		/* messages that the first of them requeued, at most */
	unsigned	 redeliveries;		/* on this connection */
	bool		 shrunk;		/* the first consumer has a prefetch of 1 */
};

#define STEP_OFFSET "x-stream-offset"	/* https://www.rabbitmq.com/docs/streams#consuming */

enum step_kind { STEP_QUEUE, STEP_EXCHANGE, STEP_BIND, STEP_CONSUME };

/* One thing to be done on a channel before it is ready. */
struct step {
	TAILQ_ENTRY(step) next;
	enum step_kind	 kind;
	bool		 done;
	bool		 asked;			/* consume: the broker was asked for it on this channel */
	bool		 redelivering;		/* consume: its last delivery had a delivery count */
	bool		 check_first;		/* consume: see whether the queue is still there */
	bool		 probing;		/* consume: add a stream offset, so that other queues refuse */
	bool		 passive;		/* this time, do not declare */
	bool		 skipped;		/* may not be done, need not be */
	bool		 denied;		/* may not be declared, so that it must be there */
	bool		 other_durability;	/* it exists, and its durable flag is not the declared one */
	bool		 describes;		/* exchange: it only learns the next two; see describe.c */
	bool		 type_known, has_alternate;
	bool		 tell_made, was_missing;
	bool		 look_first;		/* a passive declare precedes the real one, to learn was_missing */
	unsigned	 tries;
	char		*queue, *exchange, *routing_key, *type;
	char		*destination;		/* bind: this exchange; NULL: the queue */
	char		*accept;		/* how users accept a less durable queue, or another exchange type */
	char		 tag[24];		/* consume: what this subscription is called */
	unsigned	 subscriptions;
	enum rmq_declare declare;
	bool		 durable, exclusive, auto_delete, internal, no_ack, denied_will_do, no_stream;
	uint16_t	 prefetch;		/* of the first consumer, */
	unsigned	 wanted;		/* and of all together; 0: nobody said */
	unsigned	 most;			/* that was wanted on this channel */
	struct more	 more[MORE_MOST];
	size_t		 nmore;
	unsigned	 serial;		/* of the last of them */
	unsigned	 consumer;
	struct browse	 browse;
	struct poison	 poison;
	struct queue_check check;
	uint64_t	 offset;		/* consume: where to go on in a stream, */
	bool		 has_offset;		/* or else as the arguments say */
	struct rmq_table *arguments;
	const char	*optional;		/* consume: one of them, which not every queue knows; NULL: none */
	char		*difference;		/* of what is there, as it was told */
};

struct awaited {
	amqp_method_number_t reply;
	struct step	*step;			/* NULL: the channel's own, or */
	bool		 is_order;		/* the first order's */
};

/* Content that does not lie whole in the input buffer. */
struct content {
	amqp_method_number_t id;		/* basic.deliver or basic.return; 0: none is under way */
	struct rmq_buffer method, header, body;
	uint64_t	 body_size;
};

/* The password of the URIs: see session/login.c */
enum login_state { LOGIN_USED, LOGIN_ASKED_FOR, LOGIN_NEW };

struct login {
	enum login_state state;
	int64_t		 end;			/* of the token; SESSION_NEVER: it is none, or not known */
	int64_t		 renew_at;		/* then the next one is asked for */
};

/* Nacks without a confirm between them: see limits_outcome(). */
struct nack_streak {
	unsigned	 frames;
	int64_t		 since;
	unsigned	 reconnects;
	bool		 reconnecting;		/* the connection was dropped for this */
};

struct rmq {
	struct rmq_config config;
	enum session_state state;
	struct rmq_error error;
	struct connection connection;
	struct publisher publisher;
	struct login	 login;

	size_t		 turn;			/* which host is next */
	unsigned	 attempts, refusals;	/* since the last time it was ready */
	unsigned	 relapses;		/* losses in turn, each soon after it was ready */
	size_t		 hopeless;		/* refusals for good in turn, since it was ready */
	struct rmq_error refusal;		/* the last of them */
	/*
	 * Of these no two exclude each other: the caller's wishes (closing, stopping, stocked), what was told (stopped,
	 * blocked_told, failure_noted), what came (delivered, looked), and what this broker is like.
	 */
	bool		 was_ready;
	int64_t		 ready_at;		/* since when it is; SESSION_NEVER: it is not */
	int64_t		 retry_at;
	int64_t		 deadline;		/* to be ready (again) */
	int64_t		 share;			/* ms: of the time to be ready, what this attempt has */
	int64_t		 reply_deadline, reply_latest;	/* the second one whatever comes before the reply */
	int64_t		 confirm_deadline;
	int64_t		 blocked_deadline;
	int64_t		 blocked_tell_at;	/* not before it another change is told */

	TAILQ_HEAD(, step) steps;
	unsigned	 nconsumers;
	struct awaited	*awaited;		/* [0, nawaited), in the order of asking */
	size_t		 nawaited, awaited_size;
	int64_t		 qos_at;		/* the first that is not answered was sent; 0: there is none */
	int64_t		 qos_took;		/* ms, at best, on this connection; SESSION_NEVER: not known */
	char		 named_queue[256];
	struct order	*orders;		/* the first one is under way */
	int64_t		 unknown_since;		/* counts on this connection; 0: the last one was known */
	int64_t		 opened_at, open_took;	/* channel.open: when it was sent, and ms until its reply */
	int64_t		 delivered_at;		/* when the last frame of a message came */
	struct inspection inspection;
	struct nack_streak nacks;
	struct idle	 idle;
	struct return_exchanges returns;

	uint16_t	 epoch;			/* of delivery tags: one channel's life */
	bool		 reopened;		/* the channel, on this connection */
	bool		 one_consumer;		/* the broker allows no more on a channel */
	bool		 closing, stopping, stopped, flow_off, blocked_told, paused, stocked;
	bool		 resubscribing;		/* after RMQ_LOST with taken_back, until RMQ_READY */
	bool		 delivered;		/* something, on this channel */
	bool		 looked;		/* the caller took all that came */
	int64_t		 timed_at;		/* when the limits were last looked at, */
	int64_t		 wake_at;		/* and when at the latest the next time is to be */
	bool		 failure_noted;		/* who waits was told not to, once */
	struct content	 content;
	struct held	 held;			/* of consumers that acknowledge */
	struct ack_burst linger;
	struct quiesce	 quiesce;
	amqp_pool_t	 pool;
	struct rmq_table *headers;		/* of the properties that were decoded last */

	struct rmq_buffer events;		/* each is a struct rmq_event */
	size_t		 told;			/* bytes of them that rmq_next() has handed out */
	amqp_pool_t	 event_pool;		/* the strings of RMQ_RETURNED and RMQ_NACKED events */
	char		 lost_text[512], refused_text[256];
	struct refusal	 refused;		/* the last channel.close; its text is refused_text */
	char		 trouble[512];		/* why there is no connection; "": there is one */
};

/* session.c: it fails (always false), tells an event, says a method */
bool	session_fail(struct rmq *, enum rmq_status, int code, const char *fmt, ...)
	    __attribute__((format(printf, 4, 5)));
bool	session_failed(struct rmq *);		/* its error says why */
bool	session_no_memory(struct rmq *);
bool	session_takes_name(struct rmq *, const char *);	/* else it fails: the name is too long */
void	session_event(struct rmq *, struct rmq_event);
bool	session_publish_event(void *session, struct rmq_event ev);	/* a publisher_report; copies the strings */
void	session_lost(struct rmq *, const char *why, bool taken_back);	/* tells it; tags are void */
bool	session_put(struct rmq *, amqp_method_number_t, void *method);	/* on the channel; false: it is down */
bool	session_is_down(const struct rmq *);	/* its connection is, and nothing was done about it yet */
void	session_left(struct rmq *);		/* the goodbye is said */
void	session_stopped(struct rmq *);		/* no consumer is left */
bool	session_blocked(const struct rmq *);	/* the broker takes no records for now */
const char *session_blocked_reason(const struct rmq *);
int64_t	session_after(int64_t ms);		/* from now; negative: never */

/* awaited.c: the answers that the broker owes us */
void	awaited_go_on(struct rmq *);		/* they come behind a message, of which a part has come */
amqp_method_number_t awaited_reply(amqp_method_number_t asked);
bool	awaited_add(struct rmq *, amqp_method_number_t asked, struct step *);
bool	awaited_ask(struct rmq *, amqp_method_number_t, void *method, struct step *);	/* says it, too */
void	awaited_hurry(struct rmq *);		/* who stops or closes waits for less time */
struct awaited *awaited_first(struct rmq *, amqp_method_number_t reply);	/* NULL: none */
struct awaited *awaited_now(struct rmq *, amqp_method_number_t reply);	/* it may come next; NULL: it may not */
struct awaited awaited_take(struct rmq *, struct awaited *);		/* it came */

/* subscription.c: consumers */
void	subscription_name(struct step *);
const char *subscription_queue(const struct rmq *, const struct step *);
bool	subscription_send(struct rmq *, struct step *, const char *tag, uint16_t prefetch);
bool	subscription_cancel(struct rmq *, const char *tag);	/* a consumer */
bool	subscription_adds(const struct step *, struct rmq_bytes tag);	/* it is one that adds to the step's first */
struct step *subscription_find(struct rmq *, struct rmq_bytes tag);
size_t	subscription_prefetch(const struct rmq *);	/* of all consumers on this channel; SIZE_MAX: no limit */
struct step *subscription_meant(struct rmq *, struct step *asked, const struct refusal *r);	/* was refused */
/* Was it refused for an offset, or an argument that can be left out?  Then it is asked for without. */
bool	subscription_leave_out(struct step *, const struct refusal *r);
/* True if this is the expected refusal of a probe; the step is then ready for the real subscription. */
bool	subscription_probe_refused(struct rmq *mq, struct step *s, const struct refusal *r);
enum rmq_queue_type subscription_type(const struct step *s);	/* of its queue, once the broker has accepted it */
bool	subscription_stands(const struct rmq *);	/* the broker has said so of one on this channel */

/* session/more.c: those that add to the prefetch of the first */
void	more_adjust(struct rmq *, struct step *);	/* as many messages in hand as are wanted */
void	more_ready(struct rmq *);		/* the channel is: all of them */
void	more_there(struct rmq *, struct step *);	/* consume-ok of the next one */
bool	more_stop(struct rmq *, struct step *);

/* browse.c: consumers that use basic.get */
bool	browse_uses_get(const struct step *s);
void	browse_reset(struct step *s, bool connection_lost);
void	browse_request(struct rmq *mq);		/* as many messages as the prefetch allows */
/* Handles get-ok, or get-empty if ok is NULL.  Returns the step that asked, or NULL if the session has failed. */
struct step *browse_answered(struct rmq *mq, const amqp_basic_get_ok_t *ok);
void	browse_settled(struct rmq *mq, uint64_t tag, bool all_before);
uint32_t browse_counted(struct rmq *mq, const amqp_queue_declare_ok_t *counts);	/* returns the queue's browsers */

/* poison.c: messages that end connections */
bool	poison_isolates(const struct step *s);	/* it is to take one message at a time */
/* Returns true if the prefetch is to be raised again. */
bool	poison_delivered(struct step *s, bool redelivered, struct rmq_bytes properties);
/* Returns a consumer that has had too many closes, or NULL. */
const struct step *poison_closed(struct rmq *mq, bool crash, bool lasted);

/* describe.c: for every refused step; true if that was a describing one, which never fails the session */
bool	describe_refused(struct step *s, const struct refusal *r);

/* step_error.c: the error for a refused step */
bool	step_error_fail(struct rmq *mq, const struct step *s, enum rmq_status status, const struct refusal *r);
/* Drops only the connection. */
bool	step_error_drop(struct rmq *mq, const struct step *s, enum rmq_status status, const struct refusal *r);

/* permission.c: passive declares that the broker denies */
bool	permission_can_skip(const struct rmq *mq, const struct step *declaration);
bool	permission_skip_optional(struct step *refused, int code);	/* see RMQ_MAKE_IF_ALLOWED; true: skipped */
bool	permission_denies_look(const struct rmq *mq, const char *queue);

/* topology.c: the steps that set a channel up */
bool	topology_looks_first(const struct step *);	/* before it declares a queue, if it does */
void	topology_run(struct rmq *);		/* sends the steps that are not done */
bool	topology_send(struct rmq *, struct step *);
void	topology_reset(struct rmq *, bool connection_lost);
void	topology_done(struct rmq *, struct step *, amqp_method_number_t reply, void *method);
/* The step was refused: true if it can be done in another way, false with the session failed or down. */
bool	topology_refused(struct rmq *, struct step *, const struct refusal *r);
bool	topology_cancelled(struct rmq *, struct step *);	/* by the broker; false: for good, the session failed */

/* orders.c: what is done once and answered */
void	orders_run(struct rmq *);		/* sends the first, if the channel is ready and it is not sent yet */
void	orders_reset(struct rmq *);		/* the channel is gone */
void	orders_answered(struct rmq *, amqp_method_number_t reply, void *method);
void	orders_inspected(struct rmq *mq);	/* after each inspection */
void	orders_lost(struct rmq *mq);		/* the connection is down */
void	orders_refused(struct rmq *mq, const struct refusal *r);
const char *orders_in_doubt(const struct rmq *mq);	/* effect of an unanswered destructive order, or NULL */
void	orders_free(struct rmq *);

/* absent.c: returns from a queue that is absent for now */
void	absent_returned(struct rmq *mq, struct record *r);
void	absent_inspected(struct rmq *mq);	/* after each inspection */

/* delivery.c: messages that come in, and what is said of them; both as incoming_next() */
int	delivery_next(struct rmq *, const struct frame *, struct rmq_event *);
int	delivery_part(struct rmq *, const struct frame *, struct rmq_event *);	/* a header or body on its own */
void	delivery_reset(struct rmq *);

/* limits.c: the time that the broker has */
bool	limits_matter(const struct rmq *);	/* there is something to wait for */
void	limits_accepted(struct rmq *);		/* a record */
void	limits_confirmed(struct rmq *);		/* progress was made */
void	limits_outcome(struct rmq *mq, bool ack);	/* a basic.ack or basic.nack was processed */
void	limits_block(struct rmq *);		/* that has begun or ended */

/* channel.c: is opened, ready, replaced by another one, after a pause if that does not help */
int64_t	channel_pause(const struct rmq *, unsigned round);	/* ms before another attempt, of a connection too */
bool	channel_lasted(const struct rmq *mq);	/* it has been ready for some seconds */
void	channel_relapse(struct rmq *);		/* what was ready is not any more */
void	channel_open(struct rmq *);
void	channel_ready(struct rmq *);
void	channel_forget(struct rmq *);		/* nothing of the old channel counts any more */
void	channel_replace(struct rmq *, bool ignored);	/* the broker closed it, and ignored what came behind */
void	channel_replace_later(struct rmq *);	/* or at once, if that does not happen again and again */

/* refused.c: what the broker closes a channel over */
void	refused_channel(struct rmq *, const amqp_channel_close_t *);

/* incoming.c: 1: *ev is an event, 0: the frame was dealt with, -1: more bytes are needed, or the connection is down */
int	incoming_next(struct rmq *, struct rmq_event *);

/* login.c: passwords that change */
bool	login_is_there(struct rmq *);		/* for another attempt; false: it was asked for */
bool	login_has_ended(const struct rmq *);	/* the token that was used: another one may do */
bool	login_may_help(const struct rmq *, const struct refusal *r);	/* once more, against this refusal */
void	login_timer(struct rmq *, int64_t now);

/* recovery.c: connecting, connecting again */
void	recovery_attempt(struct rmq *);		/* to connect to the next host */
void	recovery_down(struct rmq *);		/* the connection went down: try again, or fail */
void	recovery_timers(struct rmq *, bool unread);	/* unread: what was there before may be the answer */

/* write.c: what goes out */
void	write_all(struct rmq *);		/* that goes without waiting */

/* steps.c: what the caller declares and consumes */
void	steps_free(struct rmq *);

#endif
