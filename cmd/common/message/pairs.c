/* SPDX-License-Identifier: MIT */
/* See pairs.h. */

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "message/name.h"
#include "message/pairs.h"
#include "tool/date.h"
#include "tool/opt.h"

static const char blanks[] = " \t";

/* The error's text is the answer, so it must outlive the call. */
const char *
pairs_add_typed(struct rmq_table **table, const char *name, enum rmq_type type, const char *value)
{
	static struct rmq_error error;
	struct rmq_date date;
	char seconds[24];

	if (type == RMQ_TIMESTAMP) {
		if (!date_parse_argument(value, &date)) {
			snprintf(error.text, sizeof error.text,
			    "'%s' is neither seconds since 1970 nor a date like 2026-11-23T07:00:00Z", value);
			return error.text;
		}
		snprintf(seconds, sizeof seconds, "%ju", (uintmax_t)date.seconds);
		value = seconds;
	}
	if (*table == NULL && (*table = rmq_table_new()) == NULL)
		return opt_no_memory;
	return rmq_table_set(*table, name, type, value, &error) ? NULL : error.text;
}

static const char *
add(struct rmq_table **table, struct rmq_bytes name, enum rmq_type type, const char *value)
{
	static char text[64];
	const char *wrong = name_wrong(name.data, name.len);
	char copy[NAME_BYTES + 1];

	if (name.len == 0)
		return "has no name";
	if (wrong != NULL) {
		snprintf(text, sizeof text, "name %s", wrong);
		return text;
	}
	memcpy(copy, name.data, name.len);
	copy[name.len] = '\0';
	return pairs_add_typed(table, copy, type, value);
}

struct rmq_bytes
pairs_trim(const char *text, size_t len)
{
	while (len > 0 && isblank((unsigned char)text[len - 1]))
		len--;
	for (; len > 0 && isblank((unsigned char)*text); len--)
		text++;
	return (struct rmq_bytes){ len, text };
}

/* A word is meant as a type; in "link:http://host/?a=b" and "rate: a=b" there is none. */
struct rmq_bytes
pairs_type_word(struct rmq_bytes name)
{
	const char *start = name.data, *end = start + name.len, *p;

	for (p = end; p > start && (isalnum((unsigned char)p[-1]) || p[-1] == '_' || p[-1] == '-'); p--)
		;
	if (p == start || p == end || p[-1] != ':' || !isalpha((unsigned char)*p))
		return rmq_bytes(NULL);
	return (struct rmq_bytes){ (size_t)(end - p), p };
}

bool
pairs_strip_type(struct rmq_bytes *name, enum rmq_type *type)
{
	struct rmq_bytes word = pairs_type_word(*name);
	char text[32];

	if (word.data == NULL)
		return false;
	snprintf(text, sizeof text, "%.*s", RMQ_TEXT(word));
	if (!rmq_type_by_name(text, type))
		return false;
	*name = pairs_trim(name->data, name->len - word.len - 1);
	return true;
}

/* Blanks after the separator belong to the value, unless one precedes it too; one is dropped after a colon. */
static const char *
value_after(const char *spec, size_t separator)
{
	const char *value = spec + separator + 1;

	if (separator > 0 && isblank((unsigned char)spec[separator - 1]))
		return value + strspn(value, blanks);
	return value + (spec[separator] == ':' && *value == ' ');
}

static const char *
unknown_type(struct rmq_bytes name, struct rmq_bytes word)
{
	static char text[400];

	snprintf(text, sizeof text, "there is no type '%.*s'; a name with a colon needs one: %.*s:string=VALUE",
	    RMQ_TEXT(word), RMQ_TEXT(name));
	return text;
}

/* An object, also one whose quotes a shell has removed, or one of its members. */
static bool
looks_like_json(const char *spec)
{
	spec += strspn(spec, " \t\r\n");
	return strspn(spec, "{[\"") > 0 && spec[strcspn(spec, ":=")] == ':';
}

const char *
pairs_add(struct rmq_table **table, const char *spec)
{
	size_t equals = strcspn(spec, "="), separator = strcspn(spec, ":=");
	struct rmq_bytes left = { equals, spec }, word = pairs_type_word(left), name = pairs_trim(spec, equals);
	enum rmq_type type;

	if (spec[equals] == '=' && pairs_strip_type(&name, &type))
		return add(table, name, type, value_after(spec, equals));
	if (looks_like_json(spec))
		return "looks like JSON; give each member as NAME=VALUE, or a table as NAME:json=VALUE";
	if (spec[equals] == '=' && word.data != NULL)
		return unknown_type(left, word);
	if (spec[separator] == '\0')
		return "needs NAME=VALUE";
	return add(table, pairs_trim(spec, separator), RMQ_STRING, value_after(spec, separator));
}

static enum rmq_type
type_of(const char *value)
{
	const char *wrong;

	(void)strtonum(value, INT64_MIN, INT64_MAX, &wrong);
	if (wrong == NULL)
		return RMQ_INT64;
	return strcmp(value, "true") == 0 || strcmp(value, "false") == 0 ? RMQ_BOOL : RMQ_STRING;
}

const char *
pairs_add_argument(struct rmq_table **table, const char *spec)
{
	size_t separator = strcspn(spec, ":=");
	const char *value;

	if (spec[separator] != '=')
		return pairs_add(table, spec);
	value = value_after(spec, separator);
	return add(table, pairs_trim(spec, separator), type_of(value), value);
}

const char *
pairs_set_header(const struct opt *o, char *arg)
{
	return pairs_add(o->to, arg);
}

const char *
pairs_set_argument(const struct opt *o, char *arg)
{
	return pairs_add_argument(o->to, arg);
}
