/* SPDX-License-Identifier: MIT */
/*
 * The history of dead-lettered messages, as brokers write it into x-death: one
 * table for each pair of queue and reason, the latest death in front.
 * https://www.rabbitmq.com/docs/dlx#effects
 */
#include <string.h>

#include "data/table.h"

#define ARCHIVE "x-origin-death"

static const amqp_array_t *
get_array(const amqp_table_t *t, const char *name)
{
	static const amqp_array_t none;
	const amqp_table_entry_t *entry = table_find(t, rmq_bytes(name));

	return entry != NULL && entry->value.kind == AMQP_FIELD_KIND_ARRAY ? &entry->value.value.array : &none;
}

/* The table that has x-death: the headers themselves, or else their archive. */
static const amqp_table_t *
history(const struct rmq_table *t)
{
	return rmq_table_has(t, "x-death") ? table_amqp(t) : table_nested(table_amqp(t), ARCHIVE);
}

static bool
has_string(const amqp_table_t *t, const char *name, struct rmq_bytes wanted)
{
	struct rmq_bytes got;

	return table_string(t, name, &got) && rmq_bytes_equal(got, wanted);
}

/* A queue that saw it die again comes to the front: only other headers tell which was the first. */
static bool
is_first(const amqp_table_t *death, const amqp_table_t *headers)
{
	struct rmq_bytes queue, reason;

	return (!table_string(headers, "x-first-death-queue", &queue) || has_string(death, "queue", queue)) &&
	    (!table_string(headers, "x-first-death-reason", &reason) || has_string(death, "reason", reason));
}

/* NULL: none. */
static const amqp_table_t *
first_death(const amqp_table_t *headers)
{
	const amqp_array_t *deaths = get_array(headers, "x-death");

	for (int i = deaths->num_entries - 1; i >= 0; i--) {
		const amqp_field_value_t *v = &deaths->entries[i];

		if (v->kind == AMQP_FIELD_KIND_TABLE && is_first(&v->value.table, headers))
			return &v->value.table;
	}
	return NULL;
}

static bool
is_origin_key(const amqp_table_t *headers, const amqp_array_t *keys, int i)
{
	return keys != NULL && i < keys->num_entries && keys->entries[i].kind == AMQP_FIELD_KIND_UTF8 &&
	    has_string(headers, "x-origin-routing-key", bytes_from_amqp(keys->entries[i].value.bytes));
}

/* The keys with which a copy went to this queue by name, or NULL.  Version 0.6.0 had them in CC. */
static const amqp_array_t *
carried_keys(const amqp_table_t *headers, struct rmq_bytes queue)
{
	const amqp_table_entry_t *entry = table_find(table_nested(headers, RMQ_ORIGIN_KEYS), queue);
	const amqp_array_t *cc = get_array(headers, "CC");

	if (entry != NULL && entry->value.kind == AMQP_FIELD_KIND_ARRAY)
		return &entry->value.value.array;
	return is_origin_key(headers, cc, 0) ? cc : NULL;
}

bool
rmq_table_by_name(const struct rmq_table *headers, struct rmq_bytes queue)
{
	return carried_keys(table_amqp(headers), queue) != NULL;
}

bool
rmq_table_replay_keys(struct rmq_table *t, struct rmq_bytes queue, bool as_bcc)
{
	amqp_field_value_t bcc = { .kind = AMQP_FIELD_KIND_ARRAY, .value.array = *carried_keys(&t->table, queue) };

	if (is_origin_key(&t->table, get_array(&t->table, "CC"), 0))
		rmq_table_remove(t, "CC");
	return !as_bcc || bcc.value.array.num_entries == 0 || table_put(t, rmq_bytes("BCC"), &bcc);
}

/* The table that has the x-origin-routing-key with which the message died.  Archives before 0.23.0 lack it. */
static const amqp_table_t *
route_at_death(const struct rmq_table *t)
{
	return table_find(history(t), rmq_bytes("x-origin-routing-key")) != NULL ? history(t) : table_amqp(t);
}

/* A copy that went by name is reported with its original key.  x-death lists the keys of CC, but not those of BCC. */
static bool
tell(const struct rmq_table *t, const amqp_table_t *death, struct rmq_bytes *exchange, struct rmq_bytes *routing_key,
    struct rmq_bytes *queue)
{
	const amqp_table_t *route;
	const amqp_array_t *keys;

	if (death == NULL || !table_string(death, "exchange", exchange) || !table_string(death, "queue", queue))
		return false;
	keys = get_array(death, "routing-keys");
	if (keys->num_entries == 0 || keys->entries[0].kind != AMQP_FIELD_KIND_UTF8)
		return false;
	*routing_key = bytes_from_amqp(keys->entries[0].value.bytes);
	route = route_at_death(t);
	if (rmq_bytes_equal(*routing_key, *queue) &&
	    (is_origin_key(route, keys, 1) || is_origin_key(route, carried_keys(table_amqp(t), *queue), 0)))
		table_string(route, "x-origin-routing-key", routing_key);
	return true;
}

bool
rmq_table_death(const struct rmq_table *t, struct rmq_bytes *exchange, struct rmq_bytes *routing_key,
    struct rmq_bytes *queue)
{
	return tell(t, first_death(history(t)), exchange, routing_key, queue);
}

bool
rmq_table_last_death(const struct rmq_table *t, struct rmq_bytes *exchange, struct rmq_bytes *routing_key,
    struct rmq_bytes *queue)
{
	const amqp_array_t *deaths = get_array(history(t), "x-death");

	return deaths->num_entries > 0 && deaths->entries[0].kind == AMQP_FIELD_KIND_TABLE &&
	    tell(t, &deaths->entries[0].value.table, exchange, routing_key, queue);
}

uint64_t
rmq_table_death_time(const struct rmq_table *headers)
{
	const amqp_array_t *deaths = get_array(table_amqp(headers), "x-death");
	uint64_t newest = 0;

	for (int i = 0; i < deaths->num_entries; i++) {
		const amqp_table_entry_t *at = deaths->entries[i].kind != AMQP_FIELD_KIND_TABLE ? NULL :
		    table_find(&deaths->entries[i].value.table, rmq_bytes("time"));

		if (at != NULL && at->value.kind == AMQP_FIELD_KIND_TIMESTAMP && at->value.value.u64 > newest)
			newest = at->value.value.u64;
	}
	return newest;
}

bool
rmq_table_death_string(const struct rmq_table *t, const char *name, struct rmq_bytes *value)
{
	return table_string(history(t), name, value);
}

void
rmq_table_scrub(struct rmq_table *t)
{
	static const char *const names[] = {
		"x-death", "x-first-death-exchange", "x-first-death-queue", "x-first-death-reason",
		"x-last-death-exchange", "x-last-death-queue", "x-last-death-reason",
		"x-delivery-count", "x-acquired-count", "CC", "BCC", ARCHIVE
	};

	for (size_t i = 0; i < sizeof names / sizeof *names; i++)
		rmq_table_remove(t, names[i]);
}

bool
rmq_table_archive_deaths(struct rmq_table *t, const struct rmq_table *received)
{
	static const char *const names[] = { "x-death", "x-first-death-queue", "x-first-death-reason",
	    "x-origin-exchange", "x-origin-routing-key", "x-origin-queue" };
	const size_t count = sizeof names / sizeof *names;
	amqp_table_t archive = { 0 };

	for (size_t i = 0; i < count; i++) {
		const amqp_table_entry_t *entry = table_find(history(received), rmq_bytes(names[i]));

		if (entry == NULL)
			continue;
		if (archive.entries == NULL)
			archive.entries = amqp_pool_alloc(&t->pool, count * sizeof *entry);
		if (archive.entries == NULL)
			return false;
		archive.entries[archive.num_entries++] = *entry;
	}
	rmq_table_scrub(t);
	return archive.num_entries == 0 || table_put(t, rmq_bytes(ARCHIVE),
	    &(amqp_field_value_t){ .kind = AMQP_FIELD_KIND_TABLE, .value.table = archive });
}

struct rmq_bytes
rmq_return_queue(struct rmq_bytes exchange)
{
	const size_t len = sizeof RMQ_RETURN_SUFFIX - 1;

	if (exchange.len <= len ||
	    memcmp((const char *)exchange.data + exchange.len - len, RMQ_RETURN_SUFFIX, len) != 0)
		return rmq_bytes(NULL);
	return (struct rmq_bytes){ exchange.len - len, exchange.data };
}
