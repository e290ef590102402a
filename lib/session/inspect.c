/* SPDX-License-Identifier: MIT */
/* See inspect.h. */
#include <string.h>

#include "session/session.h"

bool
inspect_possible(const struct rmq *mq)
{
	return mq->connection.channel_max >= INSPECT_CHANNEL && !mq->inspection.channel_refused;
}

bool
inspect_busy(const struct rmq *mq)
{
	return mq->inspection.request != INSPECT_NONE || mq->inspection.owner != NULL;
}

static void
put(struct rmq *mq, amqp_method_number_t id, void *method)
{
	connection_put(&mq->connection, INSPECT_CHANNEL, id, method);
}

static void
begin(struct rmq *mq, const void *owner, enum inspect_request request, const char *queue, int64_t limit_ms)
{
	struct inspection *i = &mq->inspection;

	if (i->channel == INSPECT_CLOSED) {
		put(mq, AMQP_CHANNEL_OPEN_METHOD, &(amqp_channel_open_t){ 0 });
		i->channel = INSPECT_OPENING;
	}
	i->request = request;
	i->owner = owner;
	i->limit_ms = limit_ms;
	movement_start(&mq->movement, WAIT_INSPECTION, rmq_now(), limit_ms);
	strlcpy(i->queue, queue, sizeof i->queue);
}

/*
 * AMQP has no method that returns the queue type.  With a prefetch of 0, RabbitMQ refuses this subscription for every
 * type, and names the type: a stream needs a prefetch, and other queues know no offset.
 */
static void
subscribe(struct rmq *mq, amqp_bytes_t queue, uint16_t prefetch)
{
	amqp_table_entry_t offset = {
		text_to_amqp(STREAM_OFFSET_ARGUMENT),
		{ .kind = AMQP_FIELD_KIND_UTF8, .value.bytes = text_to_amqp("next") }
	};

	put(mq, AMQP_BASIC_QOS_METHOD, &(amqp_basic_qos_t){ .prefetch_count = prefetch });
	put(mq, AMQP_BASIC_CONSUME_METHOD, &(amqp_basic_consume_t){ .queue = queue, .arguments = { 1, &offset } });
}

/*
 * Declares a boolean x-queue-type, which no queue has and RabbitMQ 3.8 and later never accepts.  Other brokers might
 * create the queue, so they get a passive declare.
 */
bool
inspect_by_declare(const struct rmq *mq, const char *queue, amqp_queue_declare_t *declare)
{
	static char name[] = "x-queue-type";
	static amqp_table_entry_t invalid_type = { { sizeof name - 1, name }, { .kind = AMQP_FIELD_KIND_BOOLEAN } };
	unsigned version = rmq_server_release(mq);
	bool foreign = rmq_server_is_foreign(mq);

	*declare = (amqp_queue_declare_t){ .queue = text_to_amqp(queue), .durable = 1,
	    .passive = version < RMQ_VERSION(3, 8), .arguments = { 1, &invalid_type } };
	return foreign || (version != 0 && version < RMQ_VERSION(3, 10));
}

void
inspect_queue(struct rmq *mq, const void *owner, enum inspect_request request, const char *queue, int64_t limit_ms)
{
	amqp_bytes_t name = text_to_amqp(queue);
	amqp_queue_declare_t declare;

	begin(mq, owner, request, queue, limit_ms);
	if (request == INSPECT_TYPE && inspect_by_declare(mq, queue, &declare))
		put(mq, AMQP_QUEUE_DECLARE_METHOD, &declare);
	else if (request == INSPECT_TYPE || request == INSPECT_STREAM)
		subscribe(mq, name, request == INSPECT_STREAM ? 1 : 0);
	else if (request == INSPECT_GET)
		put(mq, AMQP_BASIC_GET_METHOD, &(amqp_basic_get_t){ .queue = name });
	else
		put(mq, AMQP_QUEUE_DECLARE_METHOD, &(amqp_queue_declare_t){ .queue = name, .passive = 1 });
}

/* Checks the server-named queue's binding.  The exchange is declared with no-wait, so only its absence gets a reply. */
void
inspect_binding(struct rmq *mq, const void *owner, const char *exchange, int64_t limit_ms)
{
	begin(mq, owner, INSPECT_UNBIND, mq->named_queue, limit_ms);
	put(mq, AMQP_EXCHANGE_DECLARE_METHOD,
	    &(amqp_exchange_declare_t){ .exchange = text_to_amqp(exchange), .passive = 1, .nowait = 1 });
	topology_rebind(mq, INSPECT_CHANNEL);
	put(mq, AMQP_QUEUE_UNBIND_METHOD, &(amqp_queue_unbind_t){ .queue = text_to_amqp(mq->named_queue),
	    .exchange = text_to_amqp(exchange), .routing_key = text_to_amqp("rmq-tools.idle-check") });
}

bool
inspect_pipeline_get(struct rmq *mq, const void *owner, const char *queue)
{
	struct inspection *i = &mq->inspection;

	if (i->request != INSPECT_GET || i->npipelined == INSPECT_MAX_PIPELINED)
		return false;
	i->pipelined[i->npipelined++] = (struct pipelined_get){ owner, queue };
	put(mq, AMQP_BASIC_GET_METHOD, &(amqp_basic_get_t){ .queue = text_to_amqp(queue) });
	return true;
}

bool
inspect_pending(const struct rmq *mq, const void *owner)
{
	const struct inspection *i = &mq->inspection;

	for (size_t n = 0; n < i->npipelined; n++)
		if (i->pipelined[n].owner == owner)
			return true;
	return i->owner == owner;
}

/* The next pipelined request becomes the current one once the last result is taken or abandoned. */
static void
advance(struct rmq *mq)
{
	struct inspection *i = &mq->inspection;

	if (inspect_busy(mq) || i->npipelined == 0)
		return;
	begin(mq, i->pipelined[0].owner, INSPECT_GET, i->pipelined[0].queue, i->limit_ms);
	memmove(i->pipelined, i->pipelined + 1, --i->npipelined * sizeof *i->pipelined);
}

const struct inspect_result *
inspect_take(struct rmq *mq, const void *owner)
{
	struct inspection *i = &mq->inspection;

	if (i->owner != owner || i->request != INSPECT_NONE)
		return NULL;
	i->owner = NULL;
	advance(mq);
	return &i->result;
}

void
inspect_abandon(struct rmq *mq, const void *owner)
{
	struct inspection *i = &mq->inspection;

	for (size_t n = 0; n < i->npipelined; n++)
		if (i->pipelined[n].owner == owner)
			i->pipelined[n] = (struct pipelined_get){ NULL, "" };
	if (i->owner == owner)
		i->owner = NULL;
	advance(mq);
}

static void
finish(struct rmq *mq, struct inspect_result result)
{
	mq->inspection.request = INSPECT_NONE;
	mq->inspection.result = result;
	movement_end(&mq->movement, WAIT_INSPECTION);
}

static enum rmq_queue_type
refused_type(const struct refusal *r)
{
	bool hidden = r->cause.queue_type == RMQ_QUEUE_UNKNOWN && r->code != AMQP_NOT_FOUND;

	return hidden ? RMQ_QUEUE_HIDDEN : r->cause.queue_type;
}

static void
on_close(struct rmq *mq, const amqp_channel_close_t *close)
{
	struct inspection *i = &mq->inspection;
	int code = close->reply_code != 0 ? close->reply_code : AMQP_CHANNEL_ERROR;
	struct refusal r = refusal_parse(code, bytes_from_amqp(close->reply_text));

	put(mq, AMQP_CHANNEL_CLOSE_OK_METHOD, &(amqp_channel_close_ok_t){ 0 });
	i->channel = INSPECT_CLOSED;
	i->npipelined = 0;
	if (i->request != INSPECT_NONE)
		finish(mq, (struct inspect_result){
		    .code = code, .outage = r.cause.kind == RMQ_REFUSAL_QUEUE_DOWN, .type = refused_type(&r) });
}

/* The basic.get that verifies an empty queue has got a new message.  It is requeued, and its content is skipped. */
static void
on_get_ok(struct rmq *mq, const amqp_basic_get_ok_t *ok)
{
	put(mq, AMQP_BASIC_NACK_METHOD, &(amqp_basic_nack_t){ .delivery_tag = ok->delivery_tag, .requeue = 1 });
	finish(mq, (struct inspect_result){
	    .messages = ok->message_count < UINT32_MAX ? ok->message_count + 1 : UINT32_MAX });
}

/* The broker accepted the subscription whose refusal should reveal the type.  Only reconnecting removes it. */
static void
on_consume_ok(struct rmq *mq)
{
	mq->inspection.channel_refused = true;
	connection_down(&mq->connection, RMQ_UNAVAILABLE, 0, "the broker does not report the type of queue '%s'",
	    mq->inspection.queue);
}

static void
on_subscribed(struct rmq *mq, const amqp_basic_consume_ok_t *ok)
{
	put(mq, AMQP_BASIC_CANCEL_METHOD, &(amqp_basic_cancel_t){ .consumer_tag = ok->consumer_tag });
	put(mq, AMQP_QUEUE_DECLARE_METHOD,
	    &(amqp_queue_declare_t){ .queue = text_to_amqp(mq->inspection.queue), .passive = 1 });
}

/* Whether a method needs no handling, such as a stream's late cancel-ok, or its deliveries, which need no ack. */
static bool
is_ignored(const struct inspection *i, amqp_method_number_t id)
{
	if (id == AMQP_BASIC_QOS_OK_METHOD)
		return i->request == INSPECT_TYPE || i->request == INSPECT_STREAM;
	return id == AMQP_BASIC_CANCEL_OK_METHOD ||
	    (i->request == INSPECT_STREAM && (id == AMQP_BASIC_DELIVER_METHOD || id == AMQP_BASIC_CANCEL_METHOD));
}

static void
on_method(struct rmq *mq, amqp_method_number_t id, void *method)
{
	struct inspection *i = &mq->inspection;
	const amqp_queue_declare_ok_t *declared = method;

	if (id == AMQP_CHANNEL_CLOSE_METHOD)
		on_close(mq, method);
	else if (id == AMQP_CHANNEL_OPEN_OK_METHOD && i->channel == INSPECT_OPENING)
		i->channel = INSPECT_OPEN;
	else if (id == AMQP_BASIC_GET_OK_METHOD && i->request == INSPECT_GET)
		on_get_ok(mq, method);
	else if (id == AMQP_BASIC_CONSUME_OK_METHOD && i->request == INSPECT_TYPE)
		on_consume_ok(mq);
	else if (id == AMQP_QUEUE_DECLARE_OK_METHOD && i->request == INSPECT_TYPE)
		finish(mq, (struct inspect_result){ .type = RMQ_QUEUE_HIDDEN });
	else if (id == AMQP_BASIC_CONSUME_OK_METHOD && i->request == INSPECT_STREAM)
		on_subscribed(mq, method);
	else if (id == AMQP_QUEUE_DECLARE_OK_METHOD && (i->request == INSPECT_DECLARE || i->request == INSPECT_STREAM))
		finish(mq, (struct inspect_result){
		    .messages = declared->message_count, .consumers = declared->consumer_count });
	else if ((id == AMQP_BASIC_GET_EMPTY_METHOD && i->request == INSPECT_GET) ||
	    (id == AMQP_QUEUE_UNBIND_OK_METHOD && i->request == INSPECT_UNBIND))
		finish(mq, (struct inspect_result){ 0 });
	else if (!is_ignored(i, id))
		session_fail(mq, RMQ_PROTOCOL, 0, "protocol error: unexpected method %u.%u", id >> 16, id & 0xffff);
}

void
inspect_frame(struct rmq *mq, const struct frame *f)
{
	void *method;

	if (f->type != FRAME_METHOD || mq->state == SESSION_LEAVING)
		return;
	recycle_amqp_pool(&mq->pool);
	if (codec_get_method(f->payload, &mq->pool, &method, &mq->error))
		on_method(mq, codec_method_id(f->payload), method);
	else
		session_failed(mq);
	advance(mq);
}

/* Drops the connection if a reply is overdue.  The limit is extended during an alarm, when the broker reads nothing. */
void
inspect_timer(struct rmq *mq, int64_t now)
{
	enum { EXTENSION_MS = 5000 };
	struct inspection *i = &mq->inspection;

	if (!movement_is_overdue(&mq->movement, WAIT_INSPECTION, now))
		return;
	if (session_blocked(mq) || mq->state == SESSION_LEAVING)
		movement_start(&mq->movement, WAIT_INSPECTION, now, EXTENSION_MS);
	else
		connection_down(&mq->connection, RMQ_UNAVAILABLE, 0,
		    "queue '%s' does not respond through %s, which may be cut off from its cluster", i->queue,
		    mq->connection.peer);
}

bool
inspect_lost(struct rmq *mq, const struct rmq_error *e)
{
	struct inspection *i = &mq->inspection;
	bool limit = i->channel == INSPECT_OPENING && e->code == AMQP_NOT_ALLOWED;
	bool stream = i->request == INSPECT_GET && e->code == AMQP_NOT_IMPLEMENTED && !i->met_stream;

	*i = (struct inspection){
		.channel_refused = i->channel_refused || limit, .met_stream = i->met_stream || stream,
	};
	return limit || stream;
}
