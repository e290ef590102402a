/* SPDX-License-Identifier: MIT */
/* See splitter.h. */

#include <string.h>

#include "input/splitter.h"
#include "tool/encoding.h"

/* These limits bound how often a byte can be rescanned.  No valid message in our JSON format is nested as deep. */
enum { MAX_LOOKAHEAD = 4096, MAX_DEPTH = 512 };

static bool
is_blank(char c)
{
	return c == ' ' || c == '\t' || c == '\r';
}

static bool
is_space(char c)
{
	return is_blank(c) || c == '\n';
}

static bool
is_control(char c)
{
	return (unsigned char)c < ' ';
}

enum { NEEDS_MORE = -1 };

/* Decides whether a "[" opens a JSON array: 1, 0 or NEEDS_MORE.  A line such as "[INFO] started" does not. */
static int
open_array(struct splitter *s, struct splitter_text text, size_t at)
{
	size_t i = at + 1;

	while (i < text.len && i - at < MAX_LOOKAHEAD && is_space(text.data[i]))
		i++;
	if (i == text.len && !text.final)
		return NEEDS_MORE;
	s->in_array = i == text.len || text.data[i] == '{' || text.data[i] == ']' || is_space(text.data[i]);
	return s->in_array ? 1 : 0;
}

/* Returns the length of the separator at this index, 0 if there is none, or NEEDS_MORE. */
static int
read_separator(struct splitter *s, struct splitter_text text, size_t at)
{
	switch (text.data[at]) {
	case '\n':
		return 1;
	case '\0':
		return text.skips_nuls ? 1 : 0;
	case ',':
		return s->in_array ? 1 : 0;
	case '[':
		return s->in_array ? 0 : open_array(s, text, at);
	case ']':
		if (!s->in_array)
			return 0;
		s->in_array = false;
		return 1;
	case '\xef':	/* a byte order mark; concatenated files have them in the middle too */
		if (text.len - at < 3 && !text.final)
			return NEEDS_MORE;
		return (int)encoding_bom_length(text.data + at, text.len - at);
	default:
		return 0;
	}
}

static void
begin_record(struct splitter *s, size_t indent, char first)
{
	s->state = first == '{' ? SPLITTER_OBJECT : SPLITTER_MALFORMED;
	s->indent = s->unexpected = indent;
	s->scanned = indent + 1;
	s->depth = 1;
	s->previous = first;
}

/* A record keeps its indentation, so that columns in messages are those of the file. */
size_t
splitter_find_start(struct splitter *s, struct splitter_text text)
{
	size_t start = 0, i = 0;

	while (i < text.len) {
		int len;

		if (is_blank(text.data[i])) {
			if (++i - start >= MAX_LOOKAHEAD)
				start = i;
			continue;
		}
		if ((len = read_separator(s, text, i)) == 0)
			begin_record(s, i - start, text.data[i]);
		if (len <= 0)
			return start;
		start = i += (size_t)len;
	}
	return text.final ? text.len : start;
}

/* Rescans from the record's start, because a truncated line may have swallowed the valid lines after it. */
static void
set_malformed(struct splitter *s)
{
	s->state = SPLITTER_MALFORMED;
	s->unexpected = s->scanned;
	s->too_deep = s->depth == MAX_DEPTH;
	s->scanned = s->trailer = 0;
}

static bool
is_possible(const struct splitter *s, char c)
{
	if (c == '{' || c == '[')
		return s->depth < MAX_DEPTH && (s->previous == ':' || s->previous == ',' || s->previous == '[');
	return !is_control(c) || is_space(c);
}

static void
scan_object(struct splitter *s, char c)
{
	if (!is_possible(s, c)) {
		set_malformed(s);
		return;
	}
	if (c == '"')
		s->state = SPLITTER_STRING;
	else if (c == '{' || c == '[')
		s->depth++;
	else if ((c == '}' || c == ']') && --s->depth == 0)
		s->state = SPLITTER_TRAILER;
	else if (c == '\n' && s->depth == 1 && s->previous == '{')
		s->pretty = true;
	if (!is_space(c))
		s->previous = c;
	s->scanned++;
}

/* The bytes that interrupt a JSON string: control characters, quote and backslash.  A table is used for speed. */
static const bool interrupts_string[256] = {
	1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1,
	['"'] = 1, ['\\'] = 1
};

static void
scan_string(struct splitter *s, struct splitter_text text)
{
	const char *p = text.data + s->scanned, *end = text.data + text.len;

	if (s->state == SPLITTER_ESCAPE && !is_control(*p))
		p++;
	while (p < end && !interrupts_string[(unsigned char)*p])
		p++;
	s->scanned = (size_t)(p - text.data);
	if (p == end) {
		s->state = SPLITTER_STRING;
	} else if (is_control(*p)) {
		set_malformed(s);
	} else {
		s->state = *p == '"' ? SPLITTER_OBJECT : SPLITTER_ESCAPE;
		s->scanned++;
	}
}

/* Text after an object means that a brace is misplaced: the object alone would be an incomplete message. */
static void
scan_trailer(struct splitter *s, char c)
{
	if (is_space(c) || c == ',') {
		s->scanned++;
		s->trailer++;
		if (c == '\n')
			s->state = SPLITTER_DONE;
	} else if (c == '{' || (c == ']' && s->in_array)) {
		s->state = SPLITTER_DONE;
	} else {
		set_malformed(s);
	}
}

/* Whether the line at this index still belongs to the malformed record.  Returns 1, 0 or NEEDS_MORE. */
static int
continues_record(const struct splitter *s, struct splitter_text text, size_t line)
{
	if (!s->pretty)
		return 0;
	for (size_t i = line; i - line <= s->indent; i++) {
		if (i == text.len)
			return text.final ? 0 : NEEDS_MORE;
		if (!is_blank(text.data[i]))
			return text.data[i] == '}' || text.data[i] == '"' || text.data[i] == '\n';
	}
	return 1;
}

/* Ends a malformed record.  If its line ends with "]", it has swallowed the end of the enclosing array too. */
static void
end_malformed(struct splitter *s, struct splitter_text text, size_t trailer)
{
	size_t len = encoding_line_length(text.data, s->scanned);

	if (len > 0 && text.data[len - 1] == ']' && !s->pretty)
		s->in_array = false;
	s->trailer = trailer;
	s->state = SPLITTER_DONE;
}

static void
scan_malformed(struct splitter *s, struct splitter_text text)
{
	const char *newline;

	while ((newline = memchr(text.data + s->scanned, '\n', text.len - s->scanned)) != NULL) {
		int continues;

		s->scanned = (size_t)(newline - text.data);
		if ((continues = continues_record(s, text, s->scanned + 1)) == NEEDS_MORE)
			return;
		s->scanned++;
		if (continues == 0) {
			end_malformed(s, text, 1);
			return;
		}
	}
	s->scanned = text.len;
	if (text.final)
		end_malformed(s, text, 0);
}

bool
splitter_find_end(struct splitter *s, struct splitter_text text)
{
	while (s->scanned < text.len && s->state < SPLITTER_MALFORMED) {
		if (s->state == SPLITTER_OBJECT)
			scan_object(s, text.data[s->scanned]);
		else if (s->state == SPLITTER_TRAILER)
			scan_trailer(s, text.data[s->scanned]);
		else
			scan_string(s, text);
	}
	if (text.final && s->state == SPLITTER_TRAILER)
		s->state = SPLITTER_DONE;
	if (text.final && s->state < SPLITTER_MALFORMED)
		set_malformed(s);
	if (s->state == SPLITTER_MALFORMED)
		scan_malformed(s, text);
	return s->state == SPLITTER_DONE;
}

void
splitter_consumed(struct splitter *s)
{
	if (s->state == SPLITTER_DONE)
		*s = (struct splitter){ .in_array = s->in_array };
	s->scanned = s->trailer = 0;
}
