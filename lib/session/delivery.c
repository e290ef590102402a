/* SPDX-License-Identifier: MIT */
/*
 * Messages that come in: deliveries and returns.
 *
 * Content that lies whole in the input buffer, its body in one frame, is
 * handed out where it lies.  All other content is put together in a buffer
 * that grows with what has arrived, not with what was announced.
 * https://www.rabbitmq.com/resources/specs/amqp0-9-1.pdf section 4.2.6
 */
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "session/session.h"

void
delivery_reset(struct rmq *mq)
{
	long_message_arriving(mq, 0, 0);
	mq->content.id = 0;
	mq->content.method.len = mq->content.header.len = mq->content.body.len = 0;
}

/* `serial' is that of the subscription, or NULL for basic.get.  Every direct reply has the same tag. */
static bool
hand_out(struct rmq *mq, struct consumer *c, const unsigned *serial, struct rmq_event *ev)
{
	if (consumer_acks(c) && (ev->delivery.tag = parking_tag(mq, ev->delivery.tag)) == 0)
		return false;
	mq->delivered = true;
	long_message_delivered(mq, &ev->delivery);
	return consumer_delivered(c, serial, &ev->delivery, &mq->error) || session_failed(mq);
}

/* The rest of a channel may come when the next one, of the same number, is open: the broker takes it back. */
static bool
delivered(struct rmq *mq, const amqp_basic_deliver_t *d, const struct content_header *h, struct rmq_bytes body,
    struct rmq_event *ev)
{
	unsigned serial;
	struct consumer *c = consumers_match(mq->consumers, bytes_from_amqp(d->consumer_tag), &serial);

	if (c == NULL)
		return !mq->reopened &&
		    session_fail(mq, RMQ_PROTOCOL, 0, "protocol error: a delivery for an unknown consumer");
	*ev = (struct rmq_event){ .type = RMQ_DELIVERED, .delivery = {
	    .tag = d->delivery_tag, .redelivered = d->redelivered, .exchange = bytes_from_amqp(d->exchange),
	    .routing_key = bytes_from_amqp(d->routing_key), .properties = h->properties, .body = body } };
	return hand_out(mq, c, &serial, ev);
}

/* basic.get-ok is reported as a delivery to the browsing consumer. */
static bool
fetched(struct rmq *mq, const amqp_basic_get_ok_t *ok, const struct content_header *h, struct rmq_bytes body,
    struct rmq_event *ev)
{
	struct awaited *a = awaited_now(mq, AMQP_BASIC_GET_OK_METHOD);
	struct consumer *c;

	if (a == NULL)
		return session_fail(mq, RMQ_PROTOCOL, 0, "protocol error: unexpected method 60.71");
	c = awaited_take(mq, a).consumer;
	consumer_replied(c, AMQP_BASIC_GET_OK_METHOD, ok);
	*ev = (struct rmq_event){ .type = RMQ_DELIVERED, .delivery = {
	    .tag = ok->delivery_tag, .redelivered = ok->redelivered, .exchange = bytes_from_amqp(ok->exchange),
	    .routing_key = bytes_from_amqp(ok->routing_key), .properties = h->properties, .body = body } };
	return hand_out(mq, c, NULL, ev);
}

/*
 * Before 4.2, RabbitMQ returns each mandatory message for a direct reply-to address, although it delivers it.
 * Such a return therefore proves nothing if the release is unknown.  https://www.rabbitmq.com/docs/direct-reply-to
 */
static bool
is_spurious(const struct rmq *mq, const struct returned *m)
{
	static const char prefix[] = "amq.rabbitmq.reply-to.";

	if (m->exchange.len > 0 || m->routing_key.len < sizeof prefix - 1 ||
	    memcmp(m->routing_key.data, prefix, sizeof prefix - 1) != 0)
		return false;
	return !rmq_server_is_foreign(mq) && rmq_server_release(mq) < RMQ_VERSION(4, 2);
}

static void
returned(struct rmq *mq, const amqp_basic_return_t *r, const struct content_header *h, struct rmq_bytes body)
{
	const struct returned m = {
		.code = r->reply_code, .text = bytes_from_amqp(r->reply_text),
		.exchange = bytes_from_amqp(r->exchange), .routing_key = bytes_from_amqp(r->routing_key),
		.properties = h->properties, .body = body,
	};
	struct record *record;

	if (is_spurious(mq, &m))
		return;
	if ((record = publisher_returned(&mq->publisher, &m)) == NULL)
		session_fail(mq, RMQ_PROTOCOL, 0, "protocol error: the broker returned a message that was not sent");
	else if (mq->config.keep_trying && mq->trying.records == RMQ_RETRY_UNROUTABLE && record->copy == 0)
		keep_trying_unroutable(mq, &m);
	else if (!return_exchange_returned(mq, record))
		absent_returned(mq, record);
}

/* False: it failed, or there is nothing to tell. */
static bool
complete(struct rmq *mq, struct rmq_bytes method, const struct content_header *h, struct rmq_bytes body,
    struct rmq_event *ev)
{
	void *decoded;

	recycle_amqp_pool(&mq->pool);
	if (!codec_get_method(method, &mq->pool, &decoded, &mq->error))
		return session_failed(mq);
	if (codec_method_id(method) == AMQP_BASIC_DELIVER_METHOD)
		return delivered(mq, decoded, h, body, ev);
	if (codec_method_id(method) == AMQP_BASIC_GET_OK_METHOD)
		return fetched(mq, decoded, h, body, ev);
	returned(mq, decoded, h, body);
	return false;
}

static bool
read_header(struct rmq *mq, const struct frame *f, struct content_header *h)
{
	if (!codec_get_header(f->payload, h, &mq->error))
		return session_failed(mq);
	return h->body_size <= mq->config.max_message ||
	    session_fail(mq, RMQ_BAD_RECORD, 0, "the broker delivered a message of %llu bytes, but the limit is %zu",
		(unsigned long long)h->body_size, mq->config.max_message);
}

/* Returns what has come of the incomplete body frame that starts `offset' bytes into the input. */
static struct rmq_bytes
body_so_far(const struct connection *c, size_t offset)
{
	size_t start = c->in_start + offset + FRAME_START;

	return start < c->in_end ? (struct rmq_bytes){ c->in_end - start, c->in + start } : rmq_bytes("");
}

/* Tells a delivery's consumer how its body begins, so that it can be recognised if the connection is lost within it. */
static void
note_incomplete(struct rmq *mq, struct rmq_bytes method, const struct content_header *h, struct rmq_bytes body)
{
	const struct awaited *get = awaited_now(mq, AMQP_BASIC_GET_OK_METHOD);
	struct rmq_delivery d = { .properties = h->properties, .body = body };
	struct rmq_error ignored = { 0 };
	struct consumer *c = NULL;
	unsigned serial;
	void *decoded;

	recycle_amqp_pool(&mq->pool);
	if (!codec_get_method(method, &mq->pool, &decoded, &ignored))
		return;
	if (codec_method_id(method) == AMQP_BASIC_DELIVER_METHOD) {
		const amqp_basic_deliver_t *deliver = decoded;

		c = consumers_match(mq->consumers, bytes_from_amqp(deliver->consumer_tag), &serial);
		d.routing_key = bytes_from_amqp(deliver->routing_key);
	} else if (get != NULL) {
		c = get->consumer;
		d.routing_key = bytes_from_amqp(((amqp_basic_get_ok_t *)decoded)->routing_key);
	}
	if (c != NULL)
		consumer_arriving(c, &d, h->body_size);
}

void
delivery_incomplete(struct rmq *mq)
{
	const struct arriving_content *c = &mq->content;
	struct rmq_bytes frame = body_so_far(&mq->connection, 0);
	struct content_header h;

	if (c->id == 0 || c->id == AMQP_BASIC_RETURN_METHOD || c->header.len == 0)
		return;
	codec_get_header((struct rmq_bytes){ c->header.len, c->header.data }, &h, NULL);
	note_incomplete(mq, (struct rmq_bytes){ c->method.len, c->method.data }, &h,
	    c->body.len > 0 ? (struct rmq_bytes){ c->body.len, c->body.data } : frame);
	long_message_arriving(mq, h.body_size, c->body.len + frame.len);
}

/* The content in several frames: from here on delivery_part() collects it. */
static int
collect(struct rmq *mq, const struct frame *method)
{
	delivery_reset(mq);
	if (!rmq_buffer_add(&mq->content.method, method->payload.data, method->payload.len))
		return session_no_memory(mq);
	mq->content.id = codec_method_id(method->payload);
	connection_skip(&mq->connection, method->size);
	return 0;
}

static int
await_body(struct rmq *mq, const struct frame *method, const struct content_header *h, size_t offset)
{
	struct rmq_bytes body = body_so_far(&mq->connection, offset);

	if (!session_is_down(mq) && codec_method_id(method->payload) != AMQP_BASIC_RETURN_METHOD) {
		note_incomplete(mq, method->payload, h, body);
		long_message_arriving(mq, h->body_size, body.len);
	}
	return -1;
}

/* Three frames behind each other, or two with an empty body; -1: not all of it is here yet. */
int
delivery_next(struct rmq *mq, const struct frame *method, struct rmq_event *ev)
{
	struct connection *c = &mq->connection;
	struct content_header h;
	struct frame header, body = { 0 };
	size_t size = method->size;
	bool told;

	if (mq->content.id != 0)
		return session_fail(mq, RMQ_PROTOCOL, 0, "protocol error: a message inside another one");
	movement_received(&mq->movement, c->last_received,
	    codec_method_id(method->payload) == AMQP_BASIC_RETURN_METHOD);
	if (connection_peek(c, size, &header) != 1)
		return -1;
	if (header.type != FRAME_HEADER || header.channel != method->channel)
		return collect(mq, method);
	if (!read_header(mq, &header, &h))
		return 0;
	size += header.size;
	if (h.body_size > c->frame_max - FRAME_OVERHEAD)
		return collect(mq, method);
	if (h.body_size > 0) {
		if (connection_peek(c, size, &body) != 1)
			return await_body(mq, method, &h, size);
		if (body.type != FRAME_BODY || body.channel != method->channel || body.payload.len != h.body_size)
			return collect(mq, method);
		size += body.size;
	}
	told = complete(mq, method->payload, &h, body.payload, ev);
	if (!rmq_failed(mq))
		connection_skip(c, size);
	return told;
}

static bool
add_header(struct rmq *mq, const struct frame *f)
{
	struct content_header h;

	if (f->type != FRAME_HEADER)
		return session_fail(mq, RMQ_PROTOCOL, 0, "protocol error: a message without a header");
	if (!read_header(mq, f, &h))
		return false;
	mq->content.body_size = h.body_size;
	return rmq_buffer_add(&mq->content.header, f->payload.data, f->payload.len) || session_no_memory(mq);
}

static bool
add_body(struct rmq *mq, const struct frame *f)
{
	struct arriving_content *c = &mq->content;

	if (f->type != FRAME_BODY || f->payload.len > c->body_size - c->body.len)
		return session_fail(mq, RMQ_PROTOCOL, 0, "protocol error: a message's body does not match its header");
	return rmq_buffer_add(&c->body, f->payload.data, f->payload.len) || session_no_memory(mq);
}

/* What was collected is handed out once; the buffer is used again only after the next rmq_io(). */
static int
collected(struct rmq *mq, struct rmq_event *ev)
{
	struct arriving_content *c = &mq->content;
	struct content_header h;
	struct rmq_bytes method = { c->method.len, c->method.data }, header = { c->header.len, c->header.data };
	struct rmq_bytes body = { c->body.len, c->body.data };

	c->id = 0;
	codec_get_header(header, &h, NULL);
	mq->paused = true;
	return complete(mq, method, &h, body, ev) ? 1 : 0;
}

int
delivery_part(struct rmq *mq, const struct frame *f, struct rmq_event *ev)
{
	struct arriving_content *c = &mq->content;

	if (c->id == 0)
		return session_fail(mq, RMQ_PROTOCOL, 0, "protocol error: a content frame outside a message");
	if (!(c->header.len > 0 ? add_body(mq, f) : add_header(mq, f)))
		return 0;
	return c->body.len == c->body_size ? collected(mq, ev) : 0;
}

bool
rmq_take_body(struct rmq *mq, const struct rmq_delivery *d, struct rmq_buffer *to)
{
	if (d->body.len == 0 || d->body.data != mq->content.body.data)
		return false;
	*to = mq->content.body;
	mq->content.body = (struct rmq_buffer){ 0 };
	return true;
}

bool
rmq_decode_properties(struct rmq *mq, const struct rmq_delivery *d, struct rmq_properties *out, struct rmq_error *e)
{
	error_clear(e);
	return properties_decode(d->properties, mq->headers, out, e);
}
