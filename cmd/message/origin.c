/* SPDX-License-Identifier: MIT */
/* See message/origin.h. */
#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "message/headers.h"
#include "message/origin.h"

static bool
header_is(const struct rmq_table *headers, const char *name, struct rmq_bytes value)
{
	struct rmq_bytes got;

	return rmq_table_string(headers, name, &got) && got.len == value.len &&
	    (got.len == 0 || memcmp(got.data, value.data, got.len) == 0);
}

struct rmq_bytes
origin_key(const struct rmq_table *headers)
{
	struct rmq_bytes key;

	if (!rmq_table_string(headers, "x-origin-routing-key", &key) || header_is(headers, "x-origin-queue", key))
		return rmq_bytes(NULL);
	return key.len > 0 ? key : rmq_bytes("");
}

bool
origin_key_kept(const struct rmq_delivery *d, const struct rmq_table *headers)
{
	return d->exchange.len == 0 && header_is(headers, "x-origin-routing-key", d->routing_key) &&
	    !header_is(headers, "x-origin-queue", d->routing_key);
}

bool
origin_known(const struct rmq_delivery *d, const struct rmq_table *headers, const char *queue)
{
	if (origin_key_kept(d, headers))
		return true;
	return d->exchange.len == 0 && d->routing_key.len == strlen(queue) &&
	    memcmp(d->routing_key.data, queue, d->routing_key.len) == 0 &&
	    headers_have(headers, "x-origin-routing-key");
}

bool
origin_may_differ(const struct rmq_delivery *d)
{
	return d->exchange.len == 0 && rmq_bytes_contain(d->properties, "x-origin-queue");
}

struct rmq_delivery
origin_as_published(const struct rmq_delivery *d, const struct rmq_table *headers)
{
	struct rmq_delivery original = *d;

	if (d->exchange.len > 0)
		return *d;
	if ((origin_key_kept(d, headers) || header_is(headers, "x-origin-queue", d->routing_key)) &&
	    rmq_table_string(headers, "x-origin-exchange", &original.exchange) &&
	    rmq_table_string(headers, "x-origin-routing-key", &original.routing_key))
		return original;
	return *d;
}

/* A list, which is of no kind that rmq_table_get() tells. */
static char *
text_of_cc(const struct rmq_table *headers)
{
	struct rmq_buffer text = { 0 };
	json_t *all = NULL;
	char *cc = NULL;

	if (rmq_table_json(headers, &text))
		all = json_loadb(text.data, text.len, 0, NULL);
	if (all != NULL)
		cc = json_dumps(json_object_get(all, "CC"), JSON_COMPACT);
	json_decref(all);
	rmq_buffer_free(&text);
	return cc;
}

bool
origin_note(struct rmq_table *headers, const struct rmq_delivery *d, const char *queue, struct rmq_error *e)
{
	char *cc;
	bool noted;

	if (origin_known(d, headers, queue))
		return true;
	cc = rmq_table_has(headers, "CC") ? text_of_cc(headers) : NULL;
	noted = headers_set(headers, "x-origin-exchange", d->exchange, e) &&
	    headers_set(headers, "x-origin-routing-key", d->routing_key, e) &&
	    headers_set(headers, "x-origin-queue", rmq_bytes(queue), e) &&
	    (cc == NULL || rmq_table_set(headers, "x-origin-cc", RMQ_JSON, cc, e));
	free(cc);
	return noted;
}
