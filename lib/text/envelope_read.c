/* SPDX-License-Identifier: MIT */
/*
 * JSON to a message.  What is not known is a mistake: a name that is mistyped
 * must not make a message that lacks a property.
 */
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "data/properties.h"
#include "data/value.h"
#include "text/foreign.h"
#include "text/json.h"

enum { SHORT_STRING = 255 };

static const double no_time = 253402300800;	/* the year 10000 */

struct parsed {
	struct rmq_envelope envelope;
	struct rmq_table headers;	/* its pool has all that was decoded */
	json_t		*json;		/* other strings are in here */
};

/* A caller sees the first member only. */
static struct parsed *
parsed(struct rmq_envelope *envelope)
{
	return (struct parsed *)(void *)envelope;
}

struct rmq_envelope *
rmq_envelope_new(void)
{
	struct parsed *p = calloc(1, sizeof *p);

	if (p == NULL)
		return NULL;
	table_init(&p->headers);
	return &p->envelope;
}

static void
clear(struct parsed *p)
{
	json_decref(p->json);
	p->json = NULL;
	table_clear(&p->headers);
	p->envelope = (struct rmq_envelope){ 0 };
}

void
rmq_envelope_free(struct rmq_envelope *envelope)
{
	if (envelope == NULL)
		return;
	clear(parsed(envelope));
	table_done(&parsed(envelope)->headers);
	free(parsed(envelope));
}

static bool
read_short(const struct json_reader *r, const char *name, const json_t *json, struct rmq_bytes *out)
{
	return json_read_bytes(r, name, json, out) && (out->len <= SHORT_STRING ||
	    rmq_fail(r->error, r->bad, 0, "%s of %zu bytes is longer than %d", name, out->len, SHORT_STRING));
}

static bool
read_octet(const struct json_reader *r, const char *name, const json_t *json, uint8_t *out)
{
	amqp_field_value_t v;

	if (!json_read_integer(r, name, json, value_type_by_kind(AMQP_FIELD_KIND_U8), &v))
		return false;
	*out = v.value.u8;
	return true;
}

/* How the management API writes an object without members. */
static bool
is_empty_array(const json_t *json)
{
	return json_is_array(json) && json_array_size(json) == 0;
}

static bool
read_headers(struct parsed *p, const struct json_reader *r, json_t *json)
{
	amqp_field_value_t v;

	p->envelope.properties.headers = &p->headers;
	if (is_empty_array(json))
		return true;
	if (!json_is_object(json))
		return json_refuse(r, "headers", "an object");
	if (!json_read_value(r, json, 0, &v))
		return false;
	if (v.kind != AMQP_FIELD_KIND_TABLE)
		return json_refuse(r, "headers", "an object of headers, not a single value");
	p->headers.table = v.value.table;
	p->headers.room = v.value.table.num_entries;
	return true;
}

static const struct property *
find_property(const char *name)
{
	const struct property *property = property_list;

	while (property->name != NULL && strcmp(property->name, name) != 0)
		property++;
	return property;
}

static bool
read_property(struct parsed *p, const struct json_reader *r, const char *name, json_t *json)
{
	const struct property *property = find_property(name);
	void *field = (char *)&p->envelope.properties + property->ours;

	if (property->name == NULL)
		return rmq_fail(r->error, r->bad, 0, "unknown property '%s'", name);
	p->envelope.properties.has |= property->has;
	switch (property->kind) {
	case PROPERTY_STRING:
		return read_short(r, name, json, field);
	case PROPERTY_TABLE:
		return read_headers(p, r, json);
	case PROPERTY_OCTET:
		return read_octet(r, name, json, field);
	default:
		return json_read_unsigned(r, name, json, field);
	}
}

static bool
read_properties(struct parsed *p, const struct json_reader *r, json_t *properties)
{
	const char *name;
	json_t *json;

	if (json_object_get(properties, "$undecodable") != NULL)
		return rmq_fail(r->error, r->bad, 0, "$undecodable properties cannot be sent");
	json_object_foreach(properties, name, json)
		if (!read_property(p, r, name, json))
			return false;
	return true;
}

static bool
read_text(const struct json_reader *r, const json_t *json, struct rmq_bytes *body)
{
	*body = (struct rmq_bytes){ json_string_length(json), json_string_value(json) };
	return json_is_string(json) || json_refuse(r, "payload", "a string");
}

static bool
is_text(const json_t *json, const char *text)
{
	return json_string_length(json) == strlen(text) && strcmp(json_string_value(json), text) == 0;
}

static bool
read_payload(const struct json_reader *r, const json_t *json, struct rmq_bytes *body)
{
	const json_t *payload = json_object_get(json, "payload");
	const json_t *encoding = json_object_get(json, "payload_encoding");

	if (encoding == NULL || is_text(encoding, "string"))
		return read_text(r, payload, body);
	if (is_text(encoding, "base64"))
		return json_read_base64(r, "payload", payload, body);
	return json_refuse(r, "payload_encoding", "\"string\" or \"base64\"");
}

/* What only informs is checked too: the message may have been cut or changed on its way. */
static bool
check_size(const struct json_reader *r, const json_t *json, size_t size)
{
	const json_t *wanted = json_object_get(json, "payload_bytes");
	long long said = json_integer_value(wanted);

	if (wanted == NULL || said == (long long)size)
		return true;
	return rmq_fail(r->error, r->bad, 0, "payload has %zu bytes, payload_bytes says %lld; %s"
	    "if you edited the payload, delete payload_bytes", size, said, said < (long long)size ? "" :
	    "it seems truncated, as by the management UI, so export it again with receive --peek -J; only ");
}

static const struct member {
	const char	*name;
	enum { TO_READ, FLAG, COUNT, OBJECT, TIME } type;
} members[] = {
	{ "exchange", TO_READ },
	{ "routing_key", TO_READ },
	{ "payload", TO_READ },
	{ "payload_encoding", TO_READ },
	{ "properties", OBJECT },
	{ "payload_bytes", COUNT },
	{ "queue", TO_READ },
	{ "redelivered", FLAG },
	{ "delivery_tag", COUNT },
	{ "attempt", COUNT },
	{ "received_at", TIME },
	{ "message_count", COUNT },	/* the management API says how many are left */
	{ NULL }
};

static bool
check_member(const struct json_reader *r, const char *name, const json_t *json)
{
	const struct member *m = members;

	while (m->name != NULL && strcmp(m->name, name) != 0)
		m++;
	if (m->name == NULL)
		return rmq_fail(r->error, r->bad, RMQ_UNKNOWN_MEMBER, "unknown member '%s'", name);
	if (m->type == OBJECT && !json_is_object(json) && !is_empty_array(json))
		return json_refuse(r, name, "an object");
	if (m->type == FLAG && !json_is_boolean(json))
		return json_refuse(r, name, "true or false");
	if (m->type == COUNT && (!json_is_integer(json) || json_integer_value(json) < 0))
		return json_refuse(r, name, "a non-negative integer");
	if (m->type == TIME && !(json_number_value(json) > 0 && json_number_value(json) < no_time))
		return json_refuse(r, name, "seconds since 1970");
	return true;
}

static bool
check_members(const struct json_reader *r, json_t *object)
{
	const char *name;
	json_t *json;

	if (!json_is_object(object))
		return rmq_fail(r->error, r->bad, 0, "an envelope must be a JSON object");
	json_object_foreach(object, name, json)
		if (!check_member(r, name, json))
			return false;
	return true;
}

static bool
read_address(const struct json_reader *r, const char *name, const json_t *object, struct rmq_bytes *out)
{
	const json_t *json = json_object_get(object, name);

	return json == NULL || read_short(r, name, json, out);
}

static bool
convert_if_foreign(struct parsed *p, const struct json_reader *r)
{
	json_t *original = p->json;

	if (!json_is_object(original) || json_object_get(original, "payload") != NULL)
		return true;
	p->json = foreign_convert(r, original);
	json_decref(original);
	return p->json != NULL;
}

static bool
contains_undefined(json_t *json)
{
	const char *name;
	json_t *member;

	json_object_foreach(json, name, member)
		if (contains_undefined(member))
			return true;
	for (size_t i = 0; i < json_array_size(json); i++)
		if (contains_undefined(json_array_get(json, i)))
			return true;
	return is_text(json, "undefined");
}

static bool
read_message(struct parsed *p, const struct json_reader *r)
{
	struct rmq_envelope *to = &p->envelope;
	bool is_foreign_dump = json_object_get(p->json, "payload") == NULL;

	if (!convert_if_foreign(p, r) || !check_members(r, p->json))
		return false;
	to->received_at = (int64_t)(json_number_value(json_object_get(p->json, "received_at")) * 1000 + 0.5);
	to->has_saved_properties = json_object_get(p->json, "properties") != NULL &&
	    (is_foreign_dump || json_object_get(p->json, "redelivered") != NULL);
	to->undefined_header = json_object_get(p->json, "message_count") != NULL &&
	    contains_undefined(json_object_get(json_object_get(p->json, "properties"), "headers"));
	return read_address(r, "exchange", p->json, &to->exchange) &&
	    read_address(r, "routing_key", p->json, &to->routing_key) &&
	    read_address(r, "queue", p->json, &to->queue) &&
	    read_properties(p, r, json_object_get(p->json, "properties")) &&
	    read_payload(r, p->json, &to->body) && check_size(r, p->json, to->body.len);
}

bool
rmq_envelope_parse(struct rmq_envelope *envelope, const char *text, size_t len, struct rmq_error *e)
{
	struct parsed *p = parsed(envelope);
	const struct json_reader r = { &p->headers.pool, RMQ_BAD_RECORD, e };

	clear(p);
	error_clear(e);
	p->json = json_open(&r, (struct rmq_bytes){ len, text });
	if (p->json != NULL && read_message(p, &r))
		return true;
	clear(p);
	return false;
}
