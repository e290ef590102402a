/* SPDX-License-Identifier: MIT */
/* See tree.h. */

#include <errno.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "output/pretty.h"
#include "output/tree.h"
#include "tool/date.h"

/* Returns the type of a wrapped value, such as "$int32" for {"$int32":5}; NULL if the value is not wrapped. */
static const char *
wrapped_type(json_t *value)
{
	const char *key = json_object_size(value) == 1 ? json_object_iter_key(json_object_iter(value)) : NULL;

	return key != NULL && *key == '$' ? key : NULL;
}

static bool
has_type(json_t *value, const char *type)
{
	return wrapped_type(value) != NULL && strcmp(wrapped_type(value), type) == 0;
}

json_t *
tree_unwrap(json_t *value)
{
	return wrapped_type(value) != NULL ? json_object_get(value, wrapped_type(value)) : value;
}

static struct rmq_bytes
bytes_of(const json_t *string)
{
	return (struct rmq_bytes){ json_string_length(string), json_string_value(string) };
}

void
tree_put_time(struct output *out, int64_t epoch)
{
	time_t seconds = (time_t)epoch;
	char text[64];
	struct tm tm;

	if (gmtime_r(&seconds, &tm) != NULL && strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%SZ", &tm) > 0)
		pretty_printf(out, "%s", text);
	else
		pretty_printf(out, "%jd", (intmax_t)epoch);
}

void
tree_put_name(struct output *out, struct rmq_bytes name, int indent)
{
	pretty_newline(out, indent);
	pretty_style(out, PRETTY_NAME);
	pretty_word(out, name);
	pretty_style(out, PRETTY_PLAIN);
	pretty_printf(out, ":");
}

static void
put_bytes(struct output *out, struct rmq_bytes data, int indent)
{
	enum pretty_kind kind = pretty_kind_of(data);

	if (data.len == 0)
		pretty_printf(out, " ''");
	else if (kind != PRETTY_TEXT || memchr(data.data, '\n', data.len - 1) != NULL)
		pretty_newline(out, indent);
	else
		pretty_printf(out, " ");
	pretty_data(out, data, kind, indent);
}

static void
put_base64(struct output *out, struct rmq_bytes text, int indent)
{
	uint8_t *data = malloc(text.len + 1);
	size_t len;

	if (data != NULL && rmq_base64_decode(text, data, &len))
		put_bytes(out, (struct rmq_bytes){ len, data }, indent);
	else
		output_fail(out, ENOMEM);
	free(data);
}

static void
put_as_json(struct output *out, const json_t *value)
{
	char *text = json_dumps(value, JSON_ENCODE_ANY | JSON_REAL_PRECISION(15));

	pretty_printf(out, " ");
	if (text != NULL)
		pretty_word(out, rmq_bytes(text));
	else
		output_fail(out, ENOMEM);
	free(text);
}

/* Prints an AMQP decimal.  Our JSON has its 32 bits as an unsigned number, but clients read them as signed. */
static void
put_decimal(struct output *out, uint8_t scale, uint32_t bits)
{
	bool negative = bits > INT32_MAX;
	char digits[UINT8_MAX + 2];
	size_t len = (size_t)snprintf(digits, sizeof digits, "%0*" PRIu32, scale + 1, negative ? 0 - bits : bits);

	pretty_printf(out, negative ? " -" : " ");
	output_add(out, digits, len - scale);
	if (scale > 0)
		pretty_printf(out, ".");
	output_add(out, digits + len - scale, scale);
}

static void	put_value(struct output *out, json_t *value, int indent);

static void
put_array(struct output *out, json_t *array, int indent)
{
	for (size_t i = 0; i < json_array_size(array); i++) {
		pretty_newline(out, indent);
		pretty_printf(out, "-");
		put_value(out, json_array_get(array, i), indent + 2);
	}
}

/* Prints a value after its name or list dash.  Continuation lines are indented by `indent'. */
static void
put_value(struct output *out, json_t *value, int indent)
{
	json_t *inner = tree_unwrap(value);

	if (has_type(value, "$timestamp") && json_is_integer(inner)) {
		pretty_printf(out, " ");
		tree_put_time(out, (int64_t)date_seconds((uint64_t)json_integer_value(inner)));
	} else if (has_type(value, "$bytes") || has_type(value, "$binary")) {
		put_base64(out, bytes_of(inner), indent);
	} else if (has_type(value, "$decimal")) {
		put_decimal(out, (uint8_t)json_integer_value(json_array_get(inner, 0)),
		    (uint32_t)json_integer_value(json_array_get(inner, 1)));
	} else if (json_is_string(inner)) {
		put_bytes(out, bytes_of(inner), indent);
	} else if (has_type(value, "$table") || json_object_size(inner) > 0) {
		tree_put_table(out, value, indent);
	} else if (json_array_size(inner) > 0) {
		put_array(out, inner, indent);
	} else {
		put_as_json(out, inner);
	}
}

/* A table whose names JSON cannot represent comes as a list of pairs.  A name that is not UTF-8 is shown in base64. */
void
tree_put_table(struct output *out, json_t *table, int indent)
{
	const char *name;
	json_t *value;
	size_t i;

	if (has_type(table, "$table")) {
		json_array_foreach(tree_unwrap(table), i, value) {
			tree_put_name(out, bytes_of(tree_unwrap(json_array_get(value, 0))), indent);
			put_value(out, json_array_get(value, 1), indent + 2);
		}
		return;
	}
	json_object_foreach(table, name, value) {
		tree_put_name(out, rmq_bytes(name), indent);
		put_value(out, value, indent + 2);
	}
}
