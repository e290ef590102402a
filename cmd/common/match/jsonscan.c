/* SPDX-License-Identifier: MIT */
/* See jsonscan.h.  The skip functions advance the cursor and return false at a syntax error. */

#include <ctype.h>
#include <errno.h>
#include <string.h>

#include <jansson.h>

#include "match/jsonscan.h"
#include "match/memory.h"
#include "tool/encoding.h"

struct cursor {
	const char	*at, *end;
	bool		 too_deep;
};

static bool skip_value(struct cursor *c, int depth);

static struct cursor
cursor_of(struct rmq_bytes text)
{
	const char *start = text.data != NULL ? text.data : "";

	return (struct cursor){ start, start + text.len };
}

static struct rmq_bytes
since(const char *start, const struct cursor *c)
{
	return (struct rmq_bytes){ (size_t)(c->at - start), start };
}

static bool
skip(struct cursor *c, char expected)
{
	if (c->at == c->end || *c->at != expected)
		return false;
	c->at++;
	return true;
}

static bool
skip_word(struct cursor *c, const char *word)
{
	while (*word != '\0' && skip(c, *word))
		word++;
	return *word == '\0';
}

static void
skip_space(struct cursor *c)
{
	while (skip(c, ' ') || skip(c, '\n') || skip(c, '\t') || skip(c, '\r'))
		;
}

static bool
skip_punctuation(struct cursor *c, char expected)
{
	skip_space(c);
	if (!skip(c, expected))
		return false;
	skip_space(c);
	return true;
}

static bool
skip_digits(struct cursor *c)
{
	const char *start = c->at;

	while (c->at < c->end && isdigit((unsigned char)*c->at))
		c->at++;
	return c->at > start;
}

static bool
skip_number(struct cursor *c)
{
	skip(c, '-');
	if ((!skip(c, '0') && !skip_digits(c)) || (skip(c, '.') && !skip_digits(c)))
		return false;
	if (!skip(c, 'e') && !skip(c, 'E'))
		return true;
	if (!skip(c, '+'))
		skip(c, '-');
	return skip_digits(c);
}

static bool
skip_escape(struct cursor *c)
{
	if (!skip(c, 'u'))
		return c->at < c->end && *c->at != '\0' && strchr("\"\\/bfnrt", *c->at++) != NULL;
	for (int i = 0; i < 4; i++, c->at++)
		if (c->at == c->end || !isxdigit((unsigned char)*c->at))
			return false;
	return true;
}

static bool
skip_string(struct cursor *c)
{
	if (!skip(c, '"'))
		return false;
	while (c->at < c->end && *c->at != '"')
		if ((unsigned char)*c->at < ' ' || (*c->at++ == '\\' && !skip_escape(c)))
			return false;
	return skip(c, '"');
}

static bool
skip_container(struct cursor *c, char closing, int depth)
{
	c->at++;
	skip_space(c);
	if (skip(c, closing))
		return true;
	do {
		if (closing == '}' && !(skip_string(c) && skip_punctuation(c, ':')))
			return false;
		if (!skip_value(c, depth + 1))
			return false;
	} while (skip_punctuation(c, ','));
	return skip(c, closing);
}

static bool
skip_value(struct cursor *c, int depth)
{
	if (c->at == c->end || depth >= JSONSCAN_MAX_DEPTH) {
		c->too_deep = depth >= JSONSCAN_MAX_DEPTH;
		return false;
	}
	switch (*c->at) {
	case '{':
		return skip_container(c, '}', depth);
	case '[':
		return skip_container(c, ']', depth);
	case '"':
		return skip_string(c);
	case 't':
		return skip_word(c, "true");
	case 'f':
		return skip_word(c, "false");
	case 'n':
		return skip_word(c, "null");
	default:
		return skip_number(c);
	}
}

static struct rmq_bytes
read_value(struct cursor *c)
{
	const char *start = c->at;

	return skip_value(c, 0) ? since(start, c) : rmq_bytes(NULL);
}

struct rmq_bytes
jsonscan_document(struct rmq_bytes text)
{
	struct cursor c = cursor_of(text);
	struct rmq_bytes value;

	c.at += encoding_bom_length(c.at, text.len);
	skip_space(&c);
	value = read_value(&c);
	skip_space(&c);
	return c.at == c.end && rmq_utf8(value) ? value : rmq_bytes(NULL);
}

bool
jsonscan_is_too_deep(struct rmq_bytes text)
{
	struct cursor c = cursor_of(text);

	c.at += encoding_bom_length(c.at, text.len);
	skip_space(&c);
	return !skip_value(&c, 0) && c.too_deep;
}

size_t
jsonscan_string_length(const char *text)
{
	struct cursor c = cursor_of(rmq_bytes(text));

	return skip_string(&c) ? since(text, &c).len : 0;
}

enum jsonscan_type
jsonscan_type(struct rmq_bytes value)
{
	char first = *cursor_of(value).at;

	if (first == '-' || isdigit((unsigned char)first))
		return JSONSCAN_NUMBER;
	return first == '{' ? JSONSCAN_OBJECT : first == '[' ? JSONSCAN_ARRAY :
	    first == '"' ? JSONSCAN_STRING : JSONSCAN_LITERAL;
}

bool
jsonscan_is_null(struct rmq_bytes value)
{
	return *cursor_of(value).at == 'n';
}

bool
jsonscan_is_container(struct rmq_bytes value)
{
	return jsonscan_type(value) == JSONSCAN_OBJECT || jsonscan_type(value) == JSONSCAN_ARRAY;
}

bool
jsonscan_next(struct rmq_bytes container, struct jsonscan_item *item)
{
	struct cursor c = cursor_of(container);

	c.at = item->value.data != NULL ? cursor_of(item->value).end : c.at + 1;
	skip_punctuation(&c, ',');
	if (jsonscan_type(container) == JSONSCAN_OBJECT) {
		item->key = read_value(&c);
		skip_punctuation(&c, ':');
	}
	item->value = read_value(&c);
	return item->value.data != NULL;
}

struct rmq_bytes
jsonscan_member(struct rmq_bytes object, struct rmq_bytes name)
{
	struct rmq_bytes found = { 0 }, key;
	struct rmq_buffer storage = { 0 };
	struct jsonscan_item item = { 0 };

	while (jsonscan_type(object) == JSONSCAN_OBJECT && jsonscan_next(object, &item)) {
		key = jsonscan_text(item.key, &storage);
		if (key.len == name.len && memcmp(key.data, name.data, name.len) == 0)
			found = item.value;
	}
	rmq_buffer_free(&storage);
	return found;
}

struct rmq_bytes
jsonscan_element(struct rmq_bytes array, size_t index)
{
	struct jsonscan_item item = { 0 };

	for (size_t i = 0; jsonscan_type(array) == JSONSCAN_ARRAY && jsonscan_next(array, &item); i++)
		if (i == index)
			return item.value;
	return rmq_bytes(NULL);
}

/* A string that is not Unicode, such as one with half a surrogate pair, keeps its escapes. */
static struct rmq_bytes
decode_string(struct rmq_bytes value, struct rmq_buffer *storage)
{
	struct rmq_bytes text = { value.len - 2, cursor_of(value).at + 1 };
	json_t *string;

	if (memchr(text.data, '\\', text.len) == NULL)
		return text;
	errno = 0;
	string = json_loadb(value.data, value.len, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
	match_require_memory(string != NULL || errno != ENOMEM);
	if (string != NULL)
		text = match_append(storage, json_string_value(string), json_string_length(string));
	json_decref(string);
	return text;
}

struct rmq_bytes
jsonscan_text(struct rmq_bytes value, struct rmq_buffer *storage)
{
	struct cursor c = cursor_of(value);

	storage->len = 0;
	if (jsonscan_type(value) == JSONSCAN_STRING)
		return decode_string(value, storage);
	for (; c.at < c.end; skip_space(&c)) {
		const char *start = c.at;

		if (!skip_string(&c))
			c.at++;
		match_append(storage, start, since(start, &c).len);
	}
	return match_append(storage, "", 0);
}
