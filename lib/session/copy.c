/* SPDX-License-Identifier: MIT */
/*
 * See copy.h.  A fanout exchange ignores the keys in BCC, but a dead-letter exchange routes by them.  Consumers never
 * see that header.  https://www.rabbitmq.com/docs/sender-selected, https://www.rabbitmq.com/docs/dlx#routing
 */
#include <stdlib.h>
#include <string.h>

#include "data/properties.h"
#include "session/copy.h"
#include "session/record.h"

enum { MAX_QUEUE_NAME = UINT8_MAX - (sizeof RMQ_RETURN_SUFFIX - 1) };

static const amqp_table_t *
headers_of(const struct rmq_message *m)
{
	return table_amqp(m->properties != NULL ? m->properties->headers : NULL);
}

static amqp_array_t
other_keys(const struct rmq_message *m)
{
	const char *name = m->original.other_keys;
	const amqp_table_entry_t *list = name != NULL ? table_find(headers_of(m), rmq_bytes(name)) : NULL;

	if (list == NULL || list->value.kind != AMQP_FIELD_KIND_ARRAY)
		return (amqp_array_t){ 0 };
	return list->value.value.array;
}

bool
copy_needs_exchange(const struct rmq_message *m)
{
	return m->routing_key.len > 0 &&
	    (!rmq_bytes_equal(m->original.key, m->routing_key) || other_keys(m).num_entries > 0);
}

const char *
copy_obstacle(const struct rmq_message *m)
{
	struct rmq_bytes queue = m->routing_key;

	if (m->exchange.len > 0 || table_find(headers_of(m), rmq_bytes("CC")) != NULL ||
	    table_find(headers_of(m), rmq_bytes("BCC")) != NULL)
		return "the message does not go directly to one queue";
	if (m->original.key.len > UINT8_MAX)
		return "it has more than 255 bytes";
	if (queue.len > MAX_QUEUE_NAME || memchr(queue.data, '\0', queue.len) != NULL || !rmq_utf8(queue) ||
	    (queue.len >= 4 && memcmp(queue.data, "amq.", 4) == 0))
		return "no exchange can be named after the queue "
		    "(use a name of at most 244 bytes, not starting with amq.)";
	return NULL;
}

static bool
add(struct publisher *p, const struct rmq_message *m, const char *exchange, struct rmq_error *e)
{
	struct rmq_message routed = *m;

	routed.exchange = rmq_bytes(exchange);
	routed.routing_key = m->original.key;
	routed.mandatory = true;	/* a return reveals a missing binding */
	return publisher_add(p, &routed, e);
}

/* Brokers accept only strings as keys. */
static amqp_field_value_t
list_keys(const struct rmq_message *m, amqp_field_value_t *keys)
{
	const amqp_array_t others = other_keys(m);
	int n = 0;

	for (int i = 0; i < others.num_entries; i++)
		if (others.entries[i].kind == AMQP_FIELD_KIND_UTF8)
			keys[n++] = others.entries[i];
	if (m->original.queue_is_key)
		keys[n++] = (amqp_field_value_t){
		    .kind = AMQP_FIELD_KIND_UTF8, .value.bytes = bytes_to_amqp(m->routing_key) };
	return (amqp_field_value_t){ .kind = AMQP_FIELD_KIND_ARRAY, .value.array = { n, keys } };
}

/* The extended table borrows the values of the caller's. */
static bool
add_with_bcc(struct publisher *p, const struct rmq_message *m, const char *exchange, struct rmq_error *e)
{
	const amqp_table_t *given = headers_of(m);
	amqp_table_entry_t *entries = reallocarray(NULL, (size_t)given->num_entries + 1, sizeof *entries);
	amqp_field_value_t *keys = reallocarray(NULL, (size_t)other_keys(m).num_entries + 1, sizeof *keys);
	struct rmq_properties properties = m->properties != NULL ? *m->properties : (struct rmq_properties){ 0 };
	struct rmq_table headers = { .table = { given->num_entries + 1, entries } };
	struct rmq_message extended = *m;
	bool added = (entries != NULL && keys != NULL) || rmq_no_memory(e);

	if (entries != NULL && keys != NULL) {
		for (int i = 0; i < given->num_entries; i++)
			entries[i] = given->entries[i];
		entries[given->num_entries] = (amqp_table_entry_t){ text_to_amqp("BCC"), list_keys(m, keys) };
		properties.headers = &headers;
		extended.properties = &properties;
		added = add(p, &extended, exchange, e);
	}
	free(entries);
	free(keys);
	return added;
}

bool
copy_add(struct publisher *p, const struct rmq_message *m, const char *exchange, bool held, struct rmq_error *e)
{
	bool has_bcc = m->original.queue_is_key || other_keys(m).num_entries > 0;

	if (!(has_bcc ? add_with_bcc : add)(p, m, exchange, e))
		return false;
	record_at(p, p->next - 1)->copy = (uint8_t)(COPY_ROUTED | (held ? COPY_HELD : 0) |
	    (m->original.required ? COPY_KEY_REQUIRED : 0) | (m->mandatory ? 0 : COPY_OPTIONAL));
	return true;
}

bool
copy_readdress(struct publisher *p, struct record *r, struct rmq_bytes queue)
{
	struct rmq_properties properties;
	struct rmq_error error = { 0 };
	struct rmq_table headers;
	bool done;

	table_init(&headers);
	if ((done = properties_decode(record_properties(p, r), &headers, &properties, &error))) {
		rmq_table_remove(&headers, "BCC");
		done = record_shorten(p, r, &(struct rmq_message){ .exchange = rmq_bytes(""), .routing_key = queue,
		    .properties = &properties, .mandatory = !(r->copy & COPY_OPTIONAL) });
	}
	table_done(&headers);
	r->copy = 0;
	return done;
}
