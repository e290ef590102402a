/* SPDX-License-Identifier: MIT */
/* See message/origin.h. */
#include <string.h>

#include "message/headers.h"
#include "message/origin.h"
#include "message/retry_name.h"

static bool
header_is(const struct rmq_table *headers, const char *name, struct rmq_bytes value)
{
	struct rmq_bytes got;

	return rmq_table_string(headers, name, &got) && rmq_bytes_equal(got, value);
}

bool
origin_is_copy_exchange(struct rmq_bytes exchange)
{
	return exchange.len == 0 || rmq_return_queue(exchange).data != NULL;
}

/* In a queue that it did not come from, the dead-letter exchange may route by that queue's name. */
struct rmq_original
origin_keys(const struct rmq_table *headers, struct rmq_bytes queue)
{
	struct rmq_bytes key;

	if (!rmq_table_string(headers, "x-origin-routing-key", &key))
		return (struct rmq_original){ 0 };
	if (header_is(headers, "x-origin-exchange", rmq_bytes("")) &&
	    (!rmq_table_has(headers, "x-origin-cc") || header_is(headers, "x-origin-queue", key)))
		return (struct rmq_original){ 0 };
	return (struct rmq_original){
		.key = key.len > 0 ? key : rmq_bytes(""),
		.other_keys = "x-origin-cc",
		.queue_is_key = !header_is(headers, "x-origin-queue", queue) ||
		    header_is(headers, "x-origin-bcc", queue),
	};
}

/* A copy that would have gone by name needs the noted key, by which origin_key_kept() recognizes it. */
struct rmq_original
origin_keys_by_exchange(const struct rmq_table *headers, struct rmq_bytes queue)
{
	struct rmq_original original = origin_keys(headers, queue);

	if (original.key.data == NULL) {
		if (!rmq_table_string(headers, "x-origin-routing-key", &original.key))
			original.key = queue;
		original.queue_is_key = !rmq_bytes_equal(original.key, queue);
	}
	original.by_exchange = true;
	return original;
}

bool
origin_key_kept(const struct rmq_delivery *d, const struct rmq_table *headers)
{
	return origin_is_copy_exchange(d->exchange) && header_is(headers, "x-origin-routing-key", d->routing_key) &&
	    (d->exchange.len > 0 || !header_is(headers, "x-origin-queue", d->routing_key));
}

bool
origin_known(const struct rmq_delivery *d, const struct rmq_table *headers, const char *queue)
{
	if (origin_key_kept(d, headers))
		return true;
	return (d->exchange.len == 0 || rmq_table_by_name(headers, d->routing_key)) &&
	    rmq_bytes_equal(d->routing_key, rmq_bytes(queue)) && headers_have(headers, "x-origin-routing-key");
}

bool
origin_may_differ(const struct rmq_delivery *d)
{
	return rmq_bytes_contain(d->properties, "x-origin-queue");
}

/* The dead letter of a copy that went by name still has the name of that queue as its key. */
static struct rmq_bytes
effective_key(const struct rmq_delivery *d, const struct rmq_table *headers)
{
	struct rmq_bytes exchange, key, queue;

	return rmq_table_by_name(headers, d->routing_key) && rmq_table_last_death(headers, &exchange, &key, &queue) &&
	    rmq_bytes_equal(queue, d->routing_key) ? key : d->routing_key;
}

/* Retried messages, and the copies of versions before 0.7.0, have no x-origin-keys. */
static bool
went_by_name(const struct rmq_table *headers, struct rmq_bytes queue)
{
	struct rmq_bytes origin;

	return rmq_table_string(headers, "x-origin-queue", &origin) &&
	    (rmq_table_by_name(headers, queue) || rmq_bytes_equal(origin, queue) ||
	    (retry_name_is_dead(queue, &origin) && origin_keys(headers, queue).key.data != NULL));
}

struct rmq_delivery
origin_as_published(const struct rmq_delivery *d, const struct rmq_table *headers)
{
	struct rmq_delivery original = *d;

	if ((origin_key_kept(d, headers) || (d->exchange.len == 0 && went_by_name(headers, d->routing_key))) &&
	    rmq_table_string(headers, "x-origin-exchange", &original.exchange) &&
	    rmq_table_string(headers, "x-origin-routing-key", &original.routing_key))
		return original;
	original.exchange = d->exchange;
	original.routing_key = effective_key(d, headers);
	return original;
}

/* For a copy that died after going by name, an empty list tells origin_keys() that its key is no queue's name. */
static bool
note_cc(struct rmq_table *headers, const struct rmq_table *received, const char *queue, struct rmq_error *e)
{
	struct rmq_buffer json = { 0 };
	bool noted;

	if (!rmq_table_has(received, "CC"))
		return !rmq_table_by_name(received, rmq_bytes(queue)) || rmq_table_has(headers, "x-origin-cc") ||
		    rmq_table_set(headers, "x-origin-cc", RMQ_JSON, "[]", e);
	if (rmq_table_value_json(received, "CC", &json) && rmq_buffer_add(&json, "", 1))
		noted = rmq_table_set(headers, "x-origin-cc", RMQ_JSON, json.data, e);
	else
		noted = rmq_fail(e, RMQ_SYSTEM, 0, "out of memory");
	rmq_buffer_free(&json);
	return noted;
}

/* For a dead letter of a moved copy, before its x-origin-queue is replaced. */
static bool
note_bcc(struct rmq_table *headers, struct rmq_error *e)
{
	struct rmq_bytes exchange, key, queue;

	if (!rmq_table_has(headers, "x-origin-queue") || !rmq_table_death(headers, &exchange, &key, &queue) ||
	    !origin_is_copy_exchange(exchange) || (exchange.len == 0 && rmq_bytes_equal(key, queue)) ||
	    header_is(headers, "x-origin-queue", queue) || rmq_table_has(headers, "x-origin-bcc"))
		return true;
	return headers_set(headers, "x-origin-bcc", queue, e);
}

bool
origin_note(struct rmq_table *headers, const struct rmq_table *received, const struct rmq_delivery *d,
    const char *queue, struct rmq_error *e)
{
	if (origin_known(d, headers, queue))
		return true;
	return note_bcc(headers, e) && headers_set(headers, "x-origin-exchange", d->exchange, e) &&
	    headers_set(headers, "x-origin-routing-key", effective_key(d, received), e) &&
	    headers_set(headers, "x-origin-queue", rmq_bytes(queue), e) && note_cc(headers, received, queue, e);
}

bool
origin_adopt(struct rmq_table *headers, const char *queue, struct rmq_error *e)
{
	if (header_is(headers, "x-origin-queue", rmq_bytes(queue)))
		return true;
	return headers_set(headers, "x-origin-queue", rmq_bytes(queue), e) &&
	    headers_set(headers, "x-origin-bcc", rmq_bytes(queue), e);
}
