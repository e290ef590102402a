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

enum {
	TAG_BITS = 48,
	TIMES = 16, SLACK = 256,	/* of the prefetch, and messages beyond it */
	CHUNK = 65536			/* messages of a stream, beside them */
};

void
delivery_reset(struct rmq *mq)
{
	mq->content.id = 0;
	mq->content.method.len = mq->content.header.len = mq->content.body.len = 0;
}

/*
 * An honest broker may send more than the prefetch allows: streams of older ones send whole chunks, and a quorum
 * queue that loses sight of the consumer's node takes its messages back and sends as many again, unasked.
 */
static size_t
most_held(const struct rmq *mq, struct rmq_bytes properties)
{
	size_t prefetch = subscription_prefetch(mq);

	if (prefetch == SIZE_MAX)
		return SIZE_MAX;
	return TIMES * prefetch + SLACK + (rmq_bytes_contain(properties, "x-stream-offset") ? CHUNK : 0);
}

/* A limit that was lowered meanwhile counts from the next channel on. */
static bool
hold(struct rmq *mq, uint64_t tag, struct rmq_bytes properties)
{
	struct held *h = &mq->held;

	if (tag <= h->last || tag >> TAG_BITS != 0)
		return session_fail(mq, RMQ_PROTOCOL, 0, "protocol error: a delivery with tag %llu after %llu",
		    (unsigned long long)tag, (unsigned long long)h->last);
	h->last = tag;
	if (h->count >= h->most)
		h->most = most_held(mq, properties);
	if (h->count >= h->most)
		return session_fail(mq, RMQ_PROTOCOL, 0, "protocol error: %zu messages were delivered and not "
		    "acknowledged, with a prefetch of %zu", h->count, subscription_prefetch(mq));
	return h->most == SIZE_MAX || held_add(h, tag) || session_no_memory(mq);
}

static bool
delivered(struct rmq *mq, const amqp_basic_deliver_t *d, const struct content_header *h, struct rmq_bytes body,
    struct rmq_event *ev)
{
	struct step *step = subscription_find(mq, bytes_from_amqp(d->consumer_tag));

	/* The rest of a channel may come when the next one, of the same number, is open: the broker takes it back. */
	if (step == NULL && mq->reopened)
		return false;
	/* A stream with two consumers on this channel may deliver to the second ahead of its consume-ok. */
	if (step == NULL || !(step->done || (step->asked && rmq_bytes_contain(h->properties, STEP_OFFSET))))
		return session_fail(mq, RMQ_PROTOCOL, 0, "protocol error: a delivery for an unknown consumer");
	if (!step->no_ack && !hold(mq, d->delivery_tag, h->properties))
		return false;
	mq->delivered = true;
	step->redelivering = d->redelivered && rmq_bytes_contain(h->properties, "x-delivery-count");
	if (step->poison.closes > 0 && poison_delivered(step, d->redelivered, h->properties))
		more_adjust(mq, step);
	*ev = (struct rmq_event){
		.type = RMQ_DELIVERED,
		.delivery = {
			.tag = (uint64_t)mq->epoch << TAG_BITS | d->delivery_tag, .consumer = step->consumer,
			.redelivered = d->redelivered,
			.added = subscription_adds(step, bytes_from_amqp(d->consumer_tag)),
			.exchange = bytes_from_amqp(d->exchange), .routing_key = bytes_from_amqp(d->routing_key),
			.properties = h->properties, .body = body,
		},
	};
	return true;
}

/*
 * Before 4.2, RabbitMQ returns each mandatory message for a direct reply-to address, although it delivers it.
 * https://www.rabbitmq.com/docs/direct-reply-to
 */
static bool
is_spurious(const struct returned *m, const char *version)
{
	static const char prefix[] = "amq.rabbitmq.reply-to.";
	unsigned number = rmq_parse_version(version);

	if (m->exchange.len > 0 || m->routing_key.len < sizeof prefix - 1 ||
	    memcmp(m->routing_key.data, prefix, sizeof prefix - 1) != 0)
		return false;
	return number != 0 && number < RMQ_VERSION(4, 2);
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

	if (is_spurious(&m, mq->connection.server_version))
		return;
	if ((record = publisher_returned(&mq->publisher, &m)) == NULL)
		session_fail(mq, RMQ_PROTOCOL, 0, "protocol error: the broker returned a message that was not sent");
	else if (!return_exchange_returned(mq, record))
		absent_returned(mq, record);
}

/* basic.get-ok is reported as a delivery to the browsing consumer. */
static bool
fetched(struct rmq *mq, const amqp_basic_get_ok_t *ok, const struct content_header *h, struct rmq_bytes body,
    struct rmq_event *ev)
{
	const struct step *step = browse_answered(mq, ok);

	return step != NULL && delivered(mq, &(amqp_basic_deliver_t){
	    .consumer_tag = text_to_amqp(step->tag), .delivery_tag = ok->delivery_tag, .redelivered = ok->redelivered,
	    .exchange = ok->exchange, .routing_key = ok->routing_key }, h, body, ev);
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
	awaited_go_on(mq);
	if (connection_peek(c, size, &header) != 1)
		return -1;
	if (header.type != FRAME_HEADER || header.channel != CHANNEL)
		return collect(mq, method);
	if (!read_header(mq, &header, &h))
		return 0;
	size += header.size;
	if (h.body_size > c->frame_max - FRAME_OVERHEAD)
		return collect(mq, method);
	if (h.body_size > 0) {
		if (connection_peek(c, size, &body) != 1)
			return -1;
		if (body.type != FRAME_BODY || body.channel != CHANNEL || body.payload.len != h.body_size)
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
	struct content *c = &mq->content;

	if (f->type != FRAME_BODY || f->payload.len > c->body_size - c->body.len)
		return session_fail(mq, RMQ_PROTOCOL, 0, "protocol error: a message's body does not match its header");
	return rmq_buffer_add(&c->body, f->payload.data, f->payload.len) || session_no_memory(mq);
}

/* What was collected is handed out once; the buffer is used again only after the next rmq_io(). */
static int
collected(struct rmq *mq, struct rmq_event *ev)
{
	struct content *c = &mq->content;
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
	struct content *c = &mq->content;

	if (c->id == 0)
		return session_fail(mq, RMQ_PROTOCOL, 0, "protocol error: a content frame outside a message");
	awaited_go_on(mq);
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

static uint64_t
channel_tag(uint64_t tag)
{
	return tag & (((uint64_t)1 << TAG_BITS) - 1);
}

static bool
settle(struct rmq *mq, amqp_method_number_t id, uint64_t tag, bool all_before, bool requeue)
{
	const struct settlement s = { id, channel_tag(tag), all_before, requeue };

	if (tag >> TAG_BITS != mq->epoch || mq->state >= SESSION_LEAVING || !connection_usable(&mq->connection))
		return false;
	held_settle(&mq->held, s.tag, all_before);
	browse_settled(mq, s.tag, all_before);
	return quiesce_settle(mq, &s);
}

bool
rmq_ack(struct rmq *mq, uint64_t tag, bool all_before)
{
	return settle(mq, AMQP_BASIC_ACK_METHOD, tag, all_before, false);
}

size_t
rmq_ack_span(const struct rmq *mq, const uint64_t *tags, size_t ntags)
{
	return held_prefix(&mq->held, (uint64_t)mq->epoch << TAG_BITS, tags, ntags);
}

uint64_t
rmq_unacked_through(const struct rmq *mq, size_t n)
{
	uint64_t tag = held_through(&mq->held, n);

	return tag != 0 ? (uint64_t)mq->epoch << TAG_BITS | tag : 0;
}

bool
rmq_nack(struct rmq *mq, uint64_t tag, bool all_before, bool requeue)
{
	return settle(mq, AMQP_BASIC_NACK_METHOD, tag, all_before, requeue);
}

bool
rmq_reject(struct rmq *mq, uint64_t tag, bool requeue)
{
	return settle(mq, AMQP_BASIC_REJECT_METHOD, tag, false, requeue);
}

bool
rmq_decode_properties(struct rmq *mq, const struct rmq_delivery *d, struct rmq_properties *out, struct rmq_error *e)
{
	error_clear(e);
	return properties_decode(d->properties, mq->headers, out, e);
}
