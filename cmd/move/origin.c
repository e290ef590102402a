/* SPDX-License-Identifier: MIT */
/* See origin.h. */

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "message/headers.h"
#include "message/origin.h"
#include "message/pause.h"
#include "message/retry_name.h"
#include "move/origin.h"

static const char *const route_headers[] = { "x-origin-exchange", "x-origin-routing-key", "x-origin-queue" };

typedef bool string_reader(const struct rmq_table *headers, const char *name, struct rmq_bytes *value);

static bool
read_noted(struct origin *o, const struct rmq_table *headers, string_reader *read)
{
	struct rmq_bytes moved_to;

	if (!read(headers, "x-origin-queue", &o->queue) || !read(headers, "x-origin-exchange", &o->exchange) ||
	    !read(headers, "x-origin-routing-key", &o->routing_key))
		return false;
	o->moved = rmq_table_string(headers, "x-origin-bcc", &moved_to) && rmq_bytes_equal(moved_to, o->queue);
	return true;
}

static bool
agrees(struct origin *o, const struct rmq_table *headers, bool to_queue)
{
	struct rmq_bytes exchange, key;

	return rmq_table_last_death(headers, &exchange, &key, &o->last) && rmq_bytes_equal(o->last, o->queue) &&
	    (to_queue || (rmq_bytes_equal(exchange, o->exchange) && rmq_bytes_equal(key, o->routing_key)));
}

static bool
only_waited(struct rmq_bytes queue)
{
	size_t len = strlen(PAUSE_DELAYS);

	return queue.len > len && memcmp(queue.data, PAUSE_DELAYS, len) == 0;
}

/* Words are separated by anything but letters, or as in camelCase. */
static bool
is_word_boundary(struct rmq_bytes name, size_t at)
{
	const unsigned char *s = name.data;

	return at == 0 || at == name.len || !isalpha(s[at - 1]) || !isalpha(s[at]) ||
	    (islower(s[at - 1]) && isupper(s[at]));
}

static bool
has_word(struct rmq_bytes name, const char *word)
{
	size_t len = strlen(word);

	for (size_t at = 0; at + len <= name.len; at++)
		if (is_word_boundary(name, at) && is_word_boundary(name, at + len) &&
		    strncasecmp((const char *)name.data + at, word, len) == 0)
			return true;
	return false;
}

/* Only the name tells a retry queue from a work queue whose messages expire. */
static bool
is_retry_queue(struct rmq_bytes queue)
{
	static const char *const words[] = { "retry", "retries", "delay", "delayed", "wait" };

	for (size_t i = 0; i < sizeof words / sizeof *words; i++)
		if (has_word(queue, words[i]))
			return true;
	return false;
}

/* Before RabbitMQ 3.13 no header has the last reason. */
static bool
has_expired(struct rmq_bytes queue, const struct rmq_table *headers, const char *reason_header)
{
	struct rmq_bytes reason;

	if (!rmq_table_death_string(headers, reason_header, &reason))
		return is_retry_queue(queue);
	return rmq_bytes_equal(reason, rmq_bytes("expired"));
}

/*
 * If the message that died was itself a copy, its headers have the exchange and key that it was published with.  Once
 * it is parked, those are archived with its deaths, except by releases before 0.23.0.
 */
static enum origin_kind
resolve_copy(struct origin *o, const struct rmq_table *headers)
{
	struct origin noted = { .expired = o->expired };

	if (!origin_is_copy_exchange(o->exchange) ||
	    (!read_noted(&noted, headers, rmq_table_death_string) && !read_noted(&noted, headers, rmq_table_string)))
		return ORIGIN_BROKER;
	if (!rmq_bytes_equal(noted.queue, o->queue) ||
	    (!origin_is_direct(o) && !rmq_bytes_equal(o->routing_key, noted.routing_key)))
		return ORIGIN_BROKER;
	*o = noted;
	return ORIGIN_WORKER;
}

bool
origin_is_direct(const struct origin *o)
{
	return o->exchange.len == 0 && rmq_bytes_equal(o->routing_key, o->queue);
}

static bool
is_dead_job(const struct origin *noted, const char *source, const struct rmq_table *headers)
{
	struct rmq_bytes exchange, key, queue;

	if (retry_name_is_dead(rmq_bytes(source), &noted->queue))
		return true;
	return rmq_table_has(headers, "x-dead-reason") && !rmq_bytes_equal(noted->queue, rmq_bytes(source)) &&
	    !rmq_table_death(headers, &exchange, &key, &queue);
}

enum origin_kind
origin_find(struct origin *o, const struct origin_question *q, const struct rmq_table *headers)
{
	*o = (struct origin){ 0 };
	if (headers == NULL)
		return ORIGIN_UNKNOWN;
	if (read_noted(o, headers, rmq_table_string) && is_dead_job(o, q->source, headers))
		return ORIGIN_WORKER;
	o->moved = false;
	if (!rmq_table_death(headers, &o->exchange, &o->routing_key, &o->queue))
		return ORIGIN_UNKNOWN;
	o->expired = has_expired(o->queue, headers, "x-first-death-reason");
	if (o->expired && is_retry_queue(o->queue)) {
		if (!rmq_table_last_death(headers, &o->exchange, &o->routing_key, &o->queue) || only_waited(o->queue))
			return ORIGIN_UNKNOWN;
		o->expired = has_expired(o->queue, headers, "x-last-death-reason");
		if (o->expired && is_retry_queue(o->queue) && !origin_is_direct(o))
			return ORIGIN_RETRY_QUEUE;
	}
	return q->forgeable && !agrees(o, headers, q->to_queue) ? ORIGIN_DOUBTED : resolve_copy(o, headers);
}

void
origin_forget(struct rmq_table *headers)
{
	for (size_t i = 0; i < sizeof route_headers / sizeof *route_headers; i++)
		rmq_table_remove(headers, route_headers[i]);
}

/*
 * Without an archived route, the headers name the dead-letter queue's, which is no origin.  But if the message that
 * died had come through a return exchange, they may be older, and its next dead-lettering may need them.
 */
bool
origin_unpark(struct rmq_table *headers, const struct rmq_table *received, const struct origin *o,
    struct rmq_error *error)
{
	struct rmq_bytes value;

	if (rmq_table_has(received, "x-death") || !rmq_table_has(received, "x-origin-death"))
		return true;
	for (size_t i = 0; i < sizeof route_headers / sizeof *route_headers; i++)
		if (rmq_table_death_string(received, route_headers[i], &value) &&
		    !headers_set(headers, route_headers[i], value, error))
			return false;
	if (rmq_table_string(headers, "x-origin-queue", &value) && !rmq_bytes_equal(value, o->queue) &&
	    (origin_is_direct(o) || !origin_is_copy_exchange(o->exchange)))
		origin_forget(headers);
	return true;
}

bool
origin_restore(struct rmq_table *headers, bool to_queue, struct rmq_error *error)
{
	static const char *const of_failures[] = { "x-first-failed-at", "x-last-failed-at", "x-last-exit",
	    "x-last-signal", "x-last-error", "x-dead-reason", "x-attempt", "x-later", "x-paused-at" };

	for (size_t i = 0; i < sizeof of_failures / sizeof *of_failures; i++)
		rmq_table_remove(headers, of_failures[i]);
	if (to_queue)
		return rmq_table_set(headers, "x-attempt", RMQ_INT32, "0", error);
	origin_forget(headers);
	return true;
}
