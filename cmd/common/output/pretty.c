/* SPDX-License-Identifier: MIT */
/* See pretty.h. */

#include <sys/param.h>

#include <jansson.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "output/pretty.h"

enum {
	MAX_INDENT = 64,		/* keeps the output linear in deeply nested input */
	MAX_JSON_BYTES = 4 << 20,	/* larger JSON is shown as text, as validating it builds a tree */
	DUMPED_BYTES = 128,
	DUMP_WIDTH = 16,
	BINARY_SHARE = 8		/* data is binary if more than one byte in this many is not text */
};

/* https://no-color.org */
static bool
uses_colour(const struct output *out)
{
	const char *no_color, *term;

	if (!out->escape)
		return false;
	no_color = getenv("NO_COLOR");
	term = getenv("TERM");
	return (no_color == NULL || *no_color == '\0') && (term == NULL || strcmp(term, "dumb") != 0);
}

void
pretty_style(struct output *out, enum pretty_style style)
{
	static const char *const codes[] = { [PRETTY_PLAIN] = "\033[0m", [PRETTY_TITLE] = "\033[1m",
	    [PRETTY_LABEL] = "\033[33m", [PRETTY_NAME] = "\033[36m", [PRETTY_ALERT] = "\033[31m" };

	if (uses_colour(out))
		output_add(out, codes[style], strlen(codes[style]));
}

void
pretty_printf(struct output *out, const char *format, ...)
{
	char text[128];
	va_list ap;

	va_start(ap, format);
	vsnprintf(text, sizeof text, format, ap);
	va_end(ap);
	output_add(out, text, strlen(text));
}

void
pretty_newline(struct output *out, int indent)
{
	pretty_printf(out, "\n%*s", MIN(indent, MAX_INDENT), "");
}

void
pretty_word(struct output *out, struct rmq_bytes text)
{
	output_escape(out, text.data, text.len);
}

static bool
is_blank(char c)
{
	return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

static bool
is_json_container(struct rmq_bytes data)
{
	const char *s = data.data;
	size_t at = 0;
	json_t *json;

	while (at < data.len && is_blank(s[at]))
		at++;
	if (at == data.len || (s[at] != '{' && s[at] != '[') || data.len > MAX_JSON_BYTES)
		return false;
	if (memchr(s, '\0', data.len) != NULL)	/* jansson would ignore a NUL after a number or a literal */
		return false;
	if ((json = json_loadb(s, data.len, JSON_DECODE_INT_AS_REAL | JSON_ALLOW_NUL, NULL)) == NULL)
		return false;
	json_decref(json);
	return true;
}

enum pretty_kind
pretty_kind_of(struct rmq_bytes data)
{
	const unsigned char *s = data.data;
	size_t control = 0, high = 0;

	if (is_json_container(data))
		return PRETTY_JSON;
	for (size_t i = 0; i < data.len; i++) {
		control += s[i] < ' ' && !is_blank((char)s[i]) && s[i] != '\033';
		high += s[i] >= 0x80;
	}
	if (high > 0 && !rmq_utf8(data))
		control += high / 2;	/* non-ASCII bytes count half, as Latin-1 text has a few of them */
	return control > data.len / BINARY_SHARE ? PRETTY_BINARY : PRETTY_TEXT;
}

/* Prints indented text.  Tabs become spaces instead of escapes, since Java's stack traces are indented with them. */
static void
put_text(struct output *out, const char *s, size_t len, int indent)
{
	size_t start = 0;

	for (size_t i = 0; i < len; i++) {
		bool is_crlf = s[i] == '\r' && i + 1 < len && s[i + 1] == '\n';

		if (s[i] != '\n' && s[i] != '\t' && !is_crlf)
			continue;
		output_escape(out, s + start, i - start);
		i += is_crlf;
		start = i + 1;
		if (s[i] == '\t')
			pretty_printf(out, "    ");
		else if (start < len)
			pretty_newline(out, indent);
	}
	if (start < len)
		output_escape(out, s + start, len - start);
}

static size_t
skip_blanks(const char *s, size_t len, size_t at)
{
	while (at < len && is_blank(s[at]))
		at++;
	return at;
}

/* Prints a JSON string, and starts a new line after each \n in a value.  Returns its length, with the quotes. */
static size_t
put_json_string(struct output *out, const char *s, size_t len, int indent)
{
	size_t end = 1, start = 0;
	bool is_key;

	while (s[end] != '"')
		end += s[end] == '\\' ? 2 : 1;
	end++;
	is_key = s[skip_blanks(s, len, end)] == ':';
	if (is_key)
		pretty_style(out, PRETTY_NAME);
	for (size_t i = 0; !is_key && i + 3 < end; i++)
		if (s[i] == '\\' && s[++i] == 'n') {
			output_escape(out, s + start, i + 1 - start);
			pretty_newline(out, indent + 4);
			start = i + 1;
		}
	output_escape(out, s + start, end - start);
	if (is_key)
		pretty_style(out, PRETTY_PLAIN);
	return end;
}

/* Indents valid JSON.  Only its white space changes, so numbers keep their digits and keys their order. */
static void
put_json(struct output *out, const char *s, size_t len, int indent)
{
	char previous = '\0';

	for (size_t at = skip_blanks(s, len, 0); at < len; at = skip_blanks(s, len, at)) {
		bool opened = previous == '{' || previous == '[', closes = s[at] == '}' || s[at] == ']';

		indent += 2 * (opened - closes);
		if (opened != closes || previous == ',')
			pretty_newline(out, indent);
		else if (previous == ':')
			output_add(out, " ", 1);
		previous = s[at];
		if (s[at] == '"')
			at += put_json_string(out, s + at, len - at, indent);
		else
			output_add(out, s + at++, 1);
	}
}

static void
put_dump_line(struct output *out, const unsigned char *s, size_t len, size_t offset)
{
	pretty_printf(out, "%04zx ", offset);
	for (size_t i = 0; i < len; i++)
		pretty_printf(out, " %02x", s[i]);
	pretty_printf(out, "%*s  |", 3 * (int)(DUMP_WIDTH - len), "");
	for (size_t i = 0; i < len; i++)
		pretty_printf(out, "%c", s[i] >= ' ' && s[i] <= '~' ? s[i] : '.');
	pretty_printf(out, "|");
}

static void
put_dump(struct output *out, const unsigned char *s, size_t len, int indent)
{
	size_t shown = out->abbreviates ? MIN(len, DUMPED_BYTES) : len;

	for (size_t at = 0; at < shown; at += DUMP_WIDTH) {
		if (at > 0)
			pretty_newline(out, indent);
		put_dump_line(out, s + at, MIN(len - at, DUMP_WIDTH), at);
	}
	if (len > shown) {
		pretty_newline(out, indent);
		pretty_printf(out, "... and %zu more", len - shown);
	}
}

void
pretty_data(struct output *out, struct rmq_bytes data, enum pretty_kind kind, int indent)
{
	if (kind == PRETTY_JSON)
		put_json(out, data.data, data.len, indent);
	else if (kind == PRETTY_BINARY)
		put_dump(out, data.data, data.len, indent);
	else
		put_text(out, data.data, data.len, indent);
}
