/* SPDX-License-Identifier: MIT */
/*
 * Orders: what is done once and answered.  One is in flight at a time, or one batch of counts.  A channel that the
 * broker closes belongs to the first order without a reply.
 */
#include <stdlib.h>
#include <string.h>

#include "session/session.h"

#define NO_LEADER "it has no leader, or is too busy to answer"
#define NO_TYPE "the broker did not say whether it is a stream"

enum {
	UNKNOWN_LIMIT_MS = 5000,	/* of unknown counts, before another host is asked */
	UNVERIFIED_LIMIT_MS = 15000	/* of unverified zeros, before one is verified to that end */
};

struct order {
	struct order	*next;
	uint64_t	 cookie;
	bool		 sent;
	bool		 denied;		/* known in advance; it would close the channel, so basic.qos is sent */
	bool		 refused;		/* as mq->refused says; reported once it is the first order */
	amqp_method_number_t method;
	struct rmq_buffer frame;		/* with the method, as it is sent */
	bool		 counts;
	struct count	 count;
	enum rmq_count	 verdict;		/* RMQ_COUNT_NONE: not decided yet */
};

static void
drop_first(struct rmq *mq)
{
	struct order *o = mq->orders;

	mq->orders = o->next;
	inspect_abandon(mq, &o->count);
	rmq_buffer_free(&o->frame);
	free(o);
}

void
orders_free(struct rmq *mq)
{
	while (mq->orders != NULL)
		drop_first(mq);
}

static void
answer(struct rmq *mq, struct rmq_event ev)
{
	ev.cookie = mq->orders->cookie;
	drop_first(mq);
	movement_end(&mq->movement, WAIT_READY);
	if (!session_is_down(mq))
		mq->refusals = 0;
	ev.type = RMQ_ANSWERED;
	session_event(mq, ev);
}

static bool
send_order(struct rmq *mq, struct order *o)
{
	o->sent = true;
	if (o->counts)
		count_sent(mq, &o->count);
	if (!awaited_add(mq, o->method, NULL))
		return false;
	mq->awaited[mq->nawaited - 1].is_order = true;
	codec_frame_start((uint8_t *)o->frame.data, FRAME_METHOD, session_channel(mq), o->frame.len - FRAME_OVERHEAD);
	return rmq_buffer_add(&mq->connection.out, o->frame.data, o->frame.len) || session_no_memory(mq);
}

static bool
can_pipeline(const struct rmq *mq, const struct order *o)
{
	return o != NULL && o->counts && !o->denied && !consume_any(mq) && !mq->config.confirm;
}

void
orders_run(struct rmq *mq)
{
	struct order *o = mq->orders;
	int sent = 0;

	if (mq->state != SESSION_READY || o == NULL || o->sent || consumers_defer(mq->consumers) ||
	    long_message_postpones(mq))
		return;
	while (send_order(mq, o) && ++sent < INSPECT_MAX_PIPELINED && can_pipeline(mq, o) && can_pipeline(mq, o->next))
		o = o->next;
}

static struct order *
first_without_reply(const struct rmq *mq)
{
	struct order *o = mq->orders;

	while (o != NULL && (o->count.reported || o->refused))
		o = o->next;
	return o;
}

/* A refusal within a batch leaves the replies before it valid. */
void
orders_reset(struct rmq *mq, bool connection_lost)
{
	struct order *o = !connection_lost && can_pipeline(mq, mq->orders) ? first_without_reply(mq) : mq->orders;

	for (; o != NULL && o->sent; o = o->next) {
		o->sent = o->refused = o->count.reported = false;
		o->verdict = RMQ_COUNT_NONE;
		inspect_abandon(mq, &o->count);
	}
}

const char *
rmq_order_in_doubt(const struct rmq *mq)
{
	if (mq->orders == NULL || !mq->orders->sent)
		return NULL;
	switch (mq->orders->method) {
	case AMQP_QUEUE_PURGE_METHOD:
		return "the queue was purged";
	case AMQP_QUEUE_DELETE_METHOD:
		return "the queue was deleted";
	case AMQP_EXCHANGE_DELETE_METHOD:
		return "the exchange was deleted";
	case AMQP_QUEUE_UNBIND_METHOD:
	case AMQP_EXCHANGE_UNBIND_METHOD:
		return "the binding was removed";
	default:
		return NULL;
	}
}

/* The queue may be unreachable only from this node.  A consumer leaves that to its idle check. */
static bool
is_unknown_for(const struct rmq *mq, int64_t ms)
{
	return session_has_other_host(mq) && !consume_any(mq) && mq->unknown_since != 0 &&
	    rmq_now() - mq->unknown_since >= ms;
}

static void
leave_if_unknown(struct rmq *mq, bool unknown, bool verified)
{
	if (!unknown)
		mq->unknown_since = 0;
	else if (mq->unknown_since == 0)
		mq->unknown_since = rmq_now();
	else if (verified && is_unknown_for(mq, UNKNOWN_LIMIT_MS))
		connection_down(&mq->connection, RMQ_UNAVAILABLE, 0, "%s cannot count the queue", mq->connection.peer);
}

static bool
is_verifying(const struct rmq *mq)
{
	return mq->orders != NULL && mq->orders->count.reported;
}

static void
answer_count(struct rmq *mq)
{
	const struct count *c = &mq->orders->count;
	struct rmq_event ev = { .count = mq->orders->verdict, .messages = c->messages, .consumers = c->consumers };

	ev.queue_type = c->type;
	ev.others = c->consumers - (c->consumer != NULL && c->consumers > 0);
	if (ev.count == RMQ_COUNT_UNKNOWN)
		ev.text = rmq_bytes(NO_LEADER);
	leave_if_unknown(mq, ev.count == RMQ_COUNT_UNKNOWN, c->proof != COUNT_AS_REPORTED);
	answer(mq, ev);
}

static void
answer_refusal(struct rmq *mq, const struct refusal *r)
{
	struct rmq_event ev = { .code = r->code, .text = r->text, .refusal = &r->cause };

	if (r->cause.kind == RMQ_REFUSAL_QUEUE_DOWN) {
		ev.code = RMQ_CODE_UNAVAILABLE;
		ev.count = mq->orders->counts ? RMQ_COUNT_UNKNOWN : RMQ_COUNT_NONE;
		ev.text = rmq_bytes(REFUSAL_OUTAGE);
		leave_if_unknown(mq, true, true);
	}
	answer(mq, ev);
}

/* Inspections start in the order of the counts, so none overtakes a count that waits for the second channel. */
void
orders_inspected(struct rmq *mq)
{
	if (!is_verifying(mq))
		return;
	for (struct order *o = mq->orders; o != NULL && o->count.reported; o = o->next) {
		if (o->verdict == RMQ_COUNT_NONE)
			o->verdict = count_decide(mq, &o->count);
		if (o->count.repeat)
			o->sent = o->count.reported = false;
		if (o->verdict == RMQ_COUNT_NONE && o->count.asked == INSPECT_NONE)
			break;
	}
	while (mq->orders != NULL && mq->orders->verdict != RMQ_COUNT_NONE)
		answer_count(mq);
	if (mq->orders != NULL && mq->orders->refused)
		answer_refusal(mq, &mq->refused);
	orders_run(mq);
}

/* Without a leader, basic.get gets no reply or closes the connection. */
void
orders_lost(struct rmq *mq)
{
	mq->unknown_since = 0;
	if (!is_verifying(mq))
		return;
	if (count_survives_loss(&mq->orders->count))
		answer(mq, (struct rmq_event){ .count = RMQ_COUNT_EXACT, .messages = mq->orders->count.messages,
		    .text = rmq_bytes(NO_TYPE) });
	else
		answer(mq, (struct rmq_event){ .count = RMQ_COUNT_UNKNOWN, .text = rmq_bytes(NO_LEADER) });
}

void
orders_answered(struct rmq *mq, amqp_method_number_t reply, void *method)
{
	const amqp_queue_declare_ok_t *declared = method;
	const amqp_queue_purge_ok_t *purged = method;
	const amqp_queue_delete_ok_t *deleted = method;
	struct rmq_event ev = { 0 };
	struct order *o = first_without_reply(mq);

	if (o->denied) {
		ev = (struct rmq_event){ .code = AMQP_ACCESS_REFUSED, .text = rmq_bytes("ACCESS_REFUSED") };
	} else if (o->counts) {
		count_reported(mq, &o->count, declared);
		if (o->next != NULL)
			count_is_next(mq, &o->next->count);
		orders_inspected(mq);
		return;
	}
	if (reply == AMQP_QUEUE_PURGE_OK_METHOD)
		ev.messages = purged->message_count;
	else if (reply == AMQP_QUEUE_DELETE_OK_METHOD)
		ev.messages = deleted->message_count;
	answer(mq, ev);
	orders_run(mq);
}

void
orders_refused(struct rmq *mq, const struct refusal *r)
{
	if (is_verifying(mq))
		first_without_reply(mq)->refused = true;
	else
		answer_refusal(mq, r);
}

/* NULL: the session has ended. */
static struct order *
add(struct rmq *mq, const char *name, amqp_method_number_t id, void *method)
{
	struct order *o, **end = &mq->orders;
	amqp_basic_qos_t barrier = { 0 };

	if (mq->state >= SESSION_LEAVING || !session_takes_name(mq, name))
		return NULL;
	if ((o = calloc(1, sizeof *o)) == NULL) {
		session_no_memory(mq);
		return NULL;
	}
	while (*end != NULL)
		end = &(*end)->next;
	*end = o;
	o->cookie = ++mq->order_cookie;
	o->denied = id == AMQP_QUEUE_DECLARE_METHOD && permission_denies_look(mq, name);
	o->method = o->denied ? AMQP_BASIC_QOS_METHOD : id;
	if (codec_put_method(&o->frame, CHANNEL, o->method, o->denied ? &barrier : method, &mq->error))
		return o;
	session_failed(mq);
	return NULL;
}

static uint64_t
give(struct rmq *mq, const char *name, amqp_method_number_t id, void *method)
{
	if (add(mq, name, id, method) == NULL)
		return 0;
	orders_run(mq);
	return mq->order_cookie;
}

static uint64_t
give_count(struct rmq *mq, const char *queue, enum count_proof proof)
{
	struct order *o = add(mq, queue, AMQP_QUEUE_DECLARE_METHOD,
	    &(amqp_queue_declare_t){ .queue = text_to_amqp(queue), .passive = 1 });

	if (o == NULL)
		return 0;
	o->counts = true;
	o->count.proof = proof;
	o->count.assumed_type = mq->inspection.assumed_type;
	strlcpy(o->count.queue, queue, sizeof o->count.queue);
	orders_run(mq);
	return mq->order_cookie;
}

uint64_t
rmq_look_at_queue(struct rmq *mq, const char *queue)
{
	return give_count(mq, queue,
	    is_unknown_for(mq, UNVERIFIED_LIMIT_MS) ? COUNT_BLANK_VERIFIED : COUNT_AS_REPORTED);
}

uint64_t
rmq_count_queue(struct rmq *mq, const char *queue)
{
	return give_count(mq, queue, COUNT_BLANK_VERIFIED);
}

uint64_t
rmq_verify_empty(struct rmq *mq, const char *queue)
{
	return give_count(mq, queue, COUNT_ZERO_VERIFIED);
}

uint64_t
rmq_count_consumers(struct rmq *mq, const char *queue)
{
	return give_count(mq, queue, COUNT_UNUSED_VERIFIED);
}

uint64_t
rmq_identify_queue(struct rmq *mq, const char *queue)
{
	return give_count(mq, queue, COUNT_IDENTIFIED);
}

void
rmq_assume_queue_type(struct rmq *mq, enum rmq_queue_type type)
{
	mq->inspection.assumed_type = type;
}

uint64_t
rmq_probe_queue(struct rmq *mq, const struct rmq_queue *q)
{
	return give(mq, q->name, AMQP_QUEUE_DECLARE_METHOD, &(amqp_queue_declare_t){ .queue = text_to_amqp(q->name),
	    .durable = !q->transient, .auto_delete = q->auto_delete, .arguments = *table_amqp(q->arguments) });
}

uint64_t
rmq_probe_exchange(struct rmq *mq, const char *exchange, const char *type, bool durable)
{
	return give(mq, exchange, AMQP_EXCHANGE_DECLARE_METHOD, &(amqp_exchange_declare_t){
	    .exchange = text_to_amqp(exchange), .type = text_to_amqp(type), .durable = durable });
}

uint64_t
rmq_purge_queue(struct rmq *mq, const char *queue)
{
	return give(mq, queue, AMQP_QUEUE_PURGE_METHOD, &(amqp_queue_purge_t){ .queue = text_to_amqp(queue) });
}

uint64_t
rmq_delete_queue(struct rmq *mq, const char *queue, bool if_unused, bool if_empty)
{
	struct step *declared = steps_find_queue(mq, rmq_bytes(queue));

	if (declared != NULL)
		declared->history.deleted = true;
	return give(mq, queue, AMQP_QUEUE_DELETE_METHOD,
	    &(amqp_queue_delete_t){ .queue = text_to_amqp(queue), .if_unused = if_unused, .if_empty = if_empty });
}

uint64_t
rmq_look_at_exchange(struct rmq *mq, const char *exchange)
{
	return give(mq, exchange, AMQP_EXCHANGE_DECLARE_METHOD,
	    &(amqp_exchange_declare_t){ .exchange = text_to_amqp(exchange), .type = text_to_amqp("direct"),
	    .passive = 1 });
}

void
rmq_delete_exchange(struct rmq *mq, const char *exchange, bool if_unused)
{
	give(mq, exchange, AMQP_EXCHANGE_DELETE_METHOD,
	    &(amqp_exchange_delete_t){ .exchange = text_to_amqp(exchange), .if_unused = if_unused });
}

static void
unbind_exchange(struct rmq *mq, const struct rmq_binding *b)
{
	give(mq, b->destination, AMQP_EXCHANGE_UNBIND_METHOD, &(amqp_exchange_unbind_t){
	    .destination = text_to_amqp(b->destination), .source = text_to_amqp(b->exchange),
	    .routing_key = text_to_amqp(b->routing_key), .arguments = *table_amqp(b->arguments),
	});
}

static void
unbind_queue(struct rmq *mq, const struct rmq_binding *b)
{
	give(mq, b->queue, AMQP_QUEUE_UNBIND_METHOD, &(amqp_queue_unbind_t){
	    .queue = text_to_amqp(b->queue), .exchange = text_to_amqp(b->exchange),
	    .routing_key = text_to_amqp(b->routing_key), .arguments = *table_amqp(b->arguments),
	});
}

void
rmq_unbind(struct rmq *mq, const struct rmq_binding *b)
{
	if (mq->state >= SESSION_LEAVING || !session_takes_name(mq, b->exchange) ||
	    !session_takes_name(mq, b->routing_key))
		return;
	if (b->destination != NULL)
		unbind_exchange(mq, b);
	else
		unbind_queue(mq, b);
}
