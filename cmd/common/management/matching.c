/* SPDX-License-Identifier: MIT */
/* See matching.h. */

#include <string.h>

#include "management/matching.h"
#include "management/text.h"
#include "message/topic.h"
#include "message/xmatch.h"

/* Unwraps an integer such as {"$int32":5}, because the broker ignores its width when it matches headers. */
static const json_t *
without_width(json_t *header)
{
	const char *tag = json_object_size(header) == 1 ? json_object_iter_key(json_object_iter(header)) : "";
	bool is_width = strncmp(tag, "$int", 4) == 0 || strncmp(tag, "$uint", 5) == 0;

	return is_width && json_is_integer(json_object_get(header, tag)) ? json_object_get(header, tag) : header;
}

/*
 * Compares a binding's argument with a header.  The API omits AMQP types, so the result is uncertain for arrays and for
 * values that are JSON objects here, such as timestamps.  The API writes void, which matches any value, as the string
 * "undefined".  1 equals 1.0 only before RabbitMQ 3.13.
 */
static enum matching
match_value(const json_t *bound, const json_t *header)
{
	if (header == NULL)
		return MATCHING_NEVER;
	if (json_is_object(header) || (json_is_array(header) && json_is_array(bound)))
		return MATCHING_MAYBE;
	if (json_equal(bound, header))
		return MATCHING_ALWAYS;
	if (json_is_number(bound) && json_is_number(header) && json_typeof(bound) != json_typeof(header))
		return json_number_value(bound) == json_number_value(header) ? MATCHING_MAYBE : MATCHING_NEVER;
	return json_is_string(bound) && strcmp(json_string_value(bound), "undefined") == 0 ?
	    MATCHING_MAYBE : MATCHING_NEVER;
}

static enum matching
match_headers(json_t *arguments, const json_t *headers)
{
	const char *mode = text_member(arguments, "x-match"), *name;
	bool any = strncmp(mode, "any", 3) == 0;
	enum matching result = any ? MATCHING_NEVER : MATCHING_ALWAYS, match;
	json_t *bound;

	if (headers == NULL)
		return json_object_size(arguments) == 0 ? MATCHING_ALWAYS : MATCHING_MAYBE;
	json_object_foreach(arguments, name, bound) {
		if (!xmatch_compares(rmq_bytes(mode), rmq_bytes(name)))
			continue;
		match = match_value(bound, without_width(json_object_get(headers, name)));
		if (any ? match > result : match < result)
			result = match;
	}
	return result;
}

static const char *
difference(const json_t *bound, const json_t *header)
{
	return json_typeof(bound) == json_typeof(header) || (json_is_boolean(bound) && json_is_boolean(header)) ?
	    "differs" : "has another type";
}

char *
matching_explain_headers(json_t *arguments, const json_t *headers)
{
	const struct rmq_bytes mode = rmq_bytes(text_member(arguments, "x-match"));
	bool needs_cause = match_headers(arguments, headers) == MATCHING_NEVER;
	struct text text;
	FILE *out = text_open(&text);
	const char *name;
	json_t *bound;

	json_object_foreach(arguments, name, bound) {
		const json_t *header = without_width(json_object_get(headers, name));
		const char *comma = ftell(out) > 0 ? ", " : "";

		if (xmatch_ignores(mode, rmq_bytes(name)))
			fprintf(out, "%s%s is ignored", comma, name);
		if (needs_cause && xmatch_compares(mode, rmq_bytes(name)) &&
		    match_value(bound, header) == MATCHING_NEVER) {
			fprintf(out, "%s%s %s", comma, name, header == NULL ? "is missing" : difference(bound, header));
			needs_cause = false;
		}
	}
	return text_close(&text);
}

bool
matching_knows_type(const char *type)
{
	return strcmp(type, "direct") == 0 || strcmp(type, "topic") == 0 || strcmp(type, "fanout") == 0 ||
	    strcmp(type, "headers") == 0;
}

enum matching
matching_test(const char *type, const json_t *binding, struct matching_message m)
{
	const char *bound = text_member(binding, "routing_key");

	if (strcmp(type, "fanout") == 0)
		return MATCHING_ALWAYS;
	if (strcmp(type, "headers") == 0)
		return match_headers(json_object_get(binding, "arguments"), m.headers);
	if (strcmp(type, "direct") == 0 && m.is_pattern)
		return topic_compare(m.key, TOPIC_MATCHES, rmq_bytes(bound)) ? MATCHING_MAYBE : MATCHING_NEVER;
	if (strcmp(type, "direct") == 0)
		return strcmp(bound, m.key) == 0 ? MATCHING_ALWAYS : MATCHING_NEVER;
	if (strcmp(type, "topic") != 0)
		return MATCHING_MAYBE;
	if (topic_compare(bound, m.is_pattern ? TOPIC_COVERS : TOPIC_MATCHES, rmq_bytes(m.key)))
		return MATCHING_ALWAYS;
	return m.is_pattern && topic_compare(bound, TOPIC_OVERLAPS, rmq_bytes(m.key)) ? MATCHING_MAYBE : MATCHING_NEVER;
}
