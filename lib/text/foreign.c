/* SPDX-License-Identifier: MIT */
/* See foreign.h.  rabtap's format: https://github.com/jandelgado/rabtap#json-message-format */

#include <jansson.h>
#include <string.h>

#include "base/error.h"
#include "text/foreign.h"

#define RECIPE "see 'Dumps of other tools' in rmq-tools-cookbook(7)"

static const struct mapping {
	const char	*theirs, *ours;
	enum { MEMBER, BODY, RECEIVED_AT, PROPERTY, TIMESTAMP } kind;
} rabtap_members[] = {
	{ "Exchange", "exchange", MEMBER },
	{ "RoutingKey", "routing_key", MEMBER },
	{ "DeliveryTag", "delivery_tag", MEMBER },
	{ "Redelivered", "redelivered", MEMBER },
	{ "Body", "payload", BODY },
	{ "XRabtapReceivedTimestamp", "received_at", RECEIVED_AT },
	{ "Headers", "headers", PROPERTY },
	{ "ContentType", "content_type", PROPERTY },
	{ "ContentEncoding", "content_encoding", PROPERTY },
	{ "DeliveryMode", "delivery_mode", PROPERTY },
	{ "Priority", "priority", PROPERTY },
	{ "CorrelationID", "correlation_id", PROPERTY },
	{ "ReplyTo", "reply_to", PROPERTY },
	{ "Expiration", "expiration", PROPERTY },
	{ "MessageID", "message_id", PROPERTY },
	{ "Type", "type", PROPERTY },
	{ "UserID", "user_id", PROPERTY },
	{ "AppID", "app_id", PROPERTY },
	{ "Timestamp", "timestamp", TIMESTAMP },
	{ NULL }
};

/* rabtap is written in Go, which saves an absent property as the zero value of its type. */
static bool
is_zero_value(const json_t *value)
{
	if (json_is_string(value))
		return json_string_length(value) == 0 || strcmp(json_string_value(value), "0001-01-01T00:00:00Z") == 0;
	return json_is_null(value) || (json_is_integer(value) && json_integer_value(value) == 0);
}

static bool
convert_time(const struct json_reader *r, const struct mapping *m, const json_t *value, json_t *to)
{
	struct rmq_date date;
	json_t *number;

	if (!json_is_string(value) || !rmq_date_parse(json_string_value(value), &date) || date.seconds > INT64_MAX)
		return json_refuse(r, m->theirs, "a date and time");
	number = m->kind == RECEIVED_AT ? json_real((double)date.seconds + date.nanoseconds / 1e9) :
	    json_integer((json_int_t)date.seconds);
	return json_object_set_new(to, m->ours, number) == 0 || rmq_no_memory(r->error);
}

static bool
convert_member(const struct json_reader *r, const char *name, json_t *value, json_t *envelope)
{
	const struct mapping *m = rabtap_members;
	json_t *to;

	while (m->theirs != NULL && strcmp(m->theirs, name) != 0)
		m++;
	if (m->theirs == NULL)
		return rmq_fail(r->error, r->bad, 0, "unknown member '%s'", name);
	if (m->kind != MEMBER && is_zero_value(value))
		return true;
	to = m->kind == PROPERTY || m->kind == TIMESTAMP ? json_object_get(envelope, "properties") : envelope;
	if (m->kind == RECEIVED_AT || m->kind == TIMESTAMP)
		return convert_time(r, m, value, to);
	return json_object_set(to, m->ours, value) == 0 || rmq_no_memory(r->error);
}

static json_t *
convert_rabtap(const struct json_reader *r, json_t *object)
{
	json_t *envelope = json_pack("{s:s, s:s, s:{}}", "payload", "", "payload_encoding", "base64", "properties");
	json_t *value;
	const char *name;

	if (envelope == NULL) {
		rmq_no_memory(r->error);
		return NULL;
	}
	json_object_foreach(object, name, value)
		if (!convert_member(r, name, value, envelope)) {
			json_decref(envelope);
			return NULL;
		}
	return envelope;
}

static bool
has(const json_t *object, const char *name)
{
	return json_object_get(object, name) != NULL;
}

json_t *
foreign_convert(const struct json_reader *r, json_t *object)
{
	const char *advice = "";

	if (has(object, "RoutingKey") && has(object, "DeliveryMode")) {
		const json_t *body = json_object_get(object, "Body");

		/* If rabtap saved the body in a .dat file, "Body" is "", which must not be sent in its place. */
		if (json_string_length(body) > 0 || json_is_null(body))
			return convert_rabtap(r, object);
		advice = ": rabtap may have saved the body in a .dat file; " RECIPE;
	} else if (json_object_size(object) == 2 && has(object, "headers") && has(object, "properties")) {
		advice = ": rabbitmq-dump-queue saved the body in another file; " RECIPE;
	}
	rmq_fail(r->error, r->bad, *advice == '\0' ? RMQ_NO_PAYLOAD : 0, "there is no payload%s", advice);
	return NULL;
}
