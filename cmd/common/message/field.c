/* SPDX-License-Identifier: MIT */
/* See field.h. */

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "message/field.h"
#include "message/name.h"
#include "message/origin.h"
#include "tool/glob.h"

/* From EXCHANGE on they belong to the delivery. */
enum kind { TEXT, PRIORITY, DELIVERY_MODE, TIMESTAMP, EXCHANGE, ROUTING_KEY, REDELIVERED };

struct field_property {
	const char	*name;
	enum kind	 kind;
	size_t		 at;	/* of a text, in the properties */
};

#define PROPERTY(name, member) { name, TEXT, offsetof(struct rmq_properties, member) }

static const struct field_property known[] = {
	PROPERTY("app_id", app_id),
	PROPERTY("cluster_id", cluster_id),
	PROPERTY("content_encoding", content_encoding),
	PROPERTY("content_type", content_type),
	PROPERTY("correlation_id", correlation_id),
	{ "delivery_mode", DELIVERY_MODE, 0 },
	{ "exchange", EXCHANGE, 0 },
	PROPERTY("expiration", expiration),
	PROPERTY("message_id", message_id),
	PROPERTY("message_type", type),
	{ "priority", PRIORITY, 0 },
	{ "redelivered", REDELIVERED, 0 },
	PROPERTY("reply_to", reply_to),
	{ "routing_key", ROUTING_KEY, 0 },
	{ "timestamp", TIMESTAMP, 0 },
	PROPERTY("type", type),
	PROPERTY("user_id", user_id),
};

static bool
is_called(const struct field_property *p, const char *name)
{
	const char *known_as = p->name;

	for (; *name != '\0'; name++, known_as++)
		if (*name != *known_as && !(*name == '-' && *known_as == '_'))
			return false;
	return *known_as == '\0';
}

bool
field_has_prefix(const char *text)
{
	return strncmp(text, FIELD_HEADER_PREFIX, strlen(FIELD_HEADER_PREFIX)) == 0;
}

bool
field_is_prefix_word(struct rmq_bytes word)
{
	return rmq_bytes_equal(word, (struct rmq_bytes){ strlen(FIELD_HEADER_PREFIX) - 1, FIELD_HEADER_PREFIX });
}

const char *
field_skip_prefix(const char *text)
{
	return field_has_prefix(text) ? text + strlen(FIELD_HEADER_PREFIX) : text;
}

const char *
field_find(struct field *f, const char *name)
{
	*f = (struct field){ .header = field_skip_prefix(name) };
	for (size_t i = 0; i < sizeof known / sizeof *known; i++)
		if (is_called(&known[i], name))
			f->property = &known[i];
	return *f->header == '\0' ? "has no name" : name_wrong(f->header, strlen(f->header));
}

static struct rmq_bytes
number(uint64_t n)
{
	static char digits[24];

	return (struct rmq_bytes){ (size_t)snprintf(digits, sizeof digits, "%" PRIu64, n), digits };
}

/* Strings are borrowed: they may be long. */
static struct rmq_bytes
header_text(const struct rmq_table *headers, const char *name)
{
	static struct rmq_buffer text;
	struct rmq_bytes string;

	if (rmq_table_string(headers, name, &string))
		return string.len > 0 ? string : rmq_bytes("");
	text.len = 0;
	if (!rmq_table_get(headers, name, &text))
		return rmq_bytes(NULL);
	return text.len > 0 ? (struct rmq_bytes){ text.len, text.data } : rmq_bytes("");
}

struct rmq_bytes
field_text(const struct field *f, const struct rmq_properties *p, const struct rmq_delivery *d)
{
	static const struct rmq_properties none;

	p = p != NULL ? p : &none;
	if (f->property == NULL)
		return header_text(p->headers, f->header);
	switch (f->property->kind) {
	case TEXT:
		return *(const struct rmq_bytes *)((const char *)p + f->property->at);
	case PRIORITY:
		return p->has & RMQ_HAS_PRIORITY ? number(p->priority) : rmq_bytes(NULL);
	case DELIVERY_MODE:
		return p->has & RMQ_HAS_DELIVERY_MODE ? number(p->delivery_mode) : rmq_bytes(NULL);
	case TIMESTAMP:
		return p->has & RMQ_HAS_TIMESTAMP ? number(p->timestamp) : rmq_bytes(NULL);
	case EXCHANGE:
		return origin_as_published(d, p->headers).exchange;
	case ROUTING_KEY:
		return origin_as_published(d, p->headers).routing_key;
	case REDELIVERED:
		return rmq_bytes(d->redelivered ? "true" : "false");
	}
	return rmq_bytes(NULL);
}

bool
field_is_there(const struct field *f, const struct rmq_properties *p, const struct rmq_delivery *d)
{
	if (f->property == NULL)
		return p != NULL && rmq_table_has(p->headers, f->header);
	return field_text(f, p, d).data != NULL;
}

bool
field_is_string(const struct field *f, const struct rmq_properties *p)
{
	struct rmq_bytes string;

	if (f->property == NULL)
		return rmq_table_string(p->headers, f->header, &string);
	return f->property->kind == TEXT || f->property->kind == EXCHANGE || f->property->kind == ROUTING_KEY;
}

bool
field_is_time(const struct field *f, const struct rmq_properties *p)
{
	if (f->property != NULL)
		return f->property->kind == TIMESTAMP;
	/* A broker that stamps messages adds timestamp_in_ms as a plain integer. */
	return rmq_table_has_type(p->headers, f->header, RMQ_TIMESTAMP) || strcmp(f->header, "timestamp_in_ms") == 0;
}

const char *
field_property_name(size_t index)
{
	return index < sizeof known / sizeof *known ? known[index].name : NULL;
}

bool
field_can_go(const struct field *f)
{
	return f->property == NULL || f->property->kind < EXCHANGE;
}

static void
remove_headers(struct rmq_table *headers, const char *pattern)
{
	char name[NAME_BYTES + 1];

	if (rmq_table_has(headers, pattern) || strpbrk(pattern, "*?[") == NULL) {
		rmq_table_remove(headers, pattern);
		return;
	}
	/* One removal can take several entries, as names may repeat. */
	for (size_t i = rmq_table_count(headers); i-- > 0;) {
		if (i >= rmq_table_count(headers))
			continue;
		snprintf(name, sizeof name, "%.*s", RMQ_TEXT(rmq_table_name(headers, i)));
		if (glob_matches(rmq_bytes(name), pattern))
			rmq_table_remove(headers, name);
	}
}

void
field_remove(const struct field *f, struct rmq_properties *p, struct rmq_table *headers)
{
	static const unsigned has[] = { [PRIORITY] = RMQ_HAS_PRIORITY, [DELIVERY_MODE] = RMQ_HAS_DELIVERY_MODE,
	    [TIMESTAMP] = RMQ_HAS_TIMESTAMP };

	if (f->property == NULL && headers != NULL)
		remove_headers(headers, f->header);
	else if (f->property != NULL && f->property->kind == TEXT)
		*(struct rmq_bytes *)((char *)p + f->property->at) = rmq_bytes(NULL);
	else if (f->property != NULL && field_can_go(f))
		p->has &= ~has[f->property->kind];
}
