/* SPDX-License-Identifier: MIT */
/* See similar.h.  The search visits each field of the message, and builds its name both as written and normalized. */

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "match/content.h"
#include "match/jsonscan.h"
#include "match/memory.h"
#include "match/path.h"
#include "match/similar.h"
#include "message/field.h"
#include "message/name.h"
#include "tool/spelling.h"

enum { MAX_DEPTH = 16, SUGGESTION_BUDGET = 500, FAR = 99 };
/* These keep the search from taking quadratic time below a long key, and among thousands of headers. */
enum { MAX_EXTRA_DIGITS = 64, MAX_HEADER_WORK = 1 << 21 };

struct search {
	struct similar	*best;
	const char	*original;
	struct rmq_buffer wanted, folded;	/* the sought and the current name, in lower case without separators */
	struct rmq_buffer name;
	struct rmq_bytes header;		/* the current field, if it is a header whose name needs quotes */
	bool		 adds_indexes;		/* see SIMILAR_LIST_ITEMS */
	size_t		 budget;		/* how many more fields may be checked for typing errors */
};

static void
fold(struct rmq_buffer *to, struct rmq_bytes name)
{
	const unsigned char *bytes = name.data;

	match_require_memory(rmq_buffer_reserve(to, name.len + 1));
	for (size_t i = 0; i < name.len; i++)
		if (bytes[i] >= 0x80 || isalnum(bytes[i]))
			to->data[to->len++] = (char)(bytes[i] < 0x80 ? tolower(bytes[i]) : bytes[i]);
}

static bool
leads_to_wanted(const struct search *s)
{
	return s->folded.len <= s->wanted.len && memcmp(s->folded.data, s->wanted.data, s->folded.len) == 0;
}

static bool
ends_with(const struct rmq_buffer *text, const struct rmq_buffer *end)
{
	return end->len >= 3 && end->len <= text->len &&
	    memcmp(text->data + text->len - end->len, end->data, end->len) == 0;
}

/* Whether the current field contains the wanted one, as .customer contains .customer.id. */
static bool
is_ancestor(const struct search *s)
{
	return strncmp(s->original, s->name.data, s->name.len) == 0 && strspn(s->original + s->name.len, ".[") > 0;
}

/* Whether two names differ only in their digits, like .line1 and .line2, which are no misspellings of each other. */
static bool
differ_only_in_digits(const struct rmq_buffer *a, const struct rmq_buffer *b)
{
	if (b->len > a->len + MAX_EXTRA_DIGITS)
		return false;
	for (size_t i = 0, j = 0;; i++, j++) {
		while (i < a->len && isdigit((unsigned char)a->data[i]))
			i++;
		while (j < b->len && isdigit((unsigned char)b->data[j]))
			j++;
		if (i == a->len || j == b->len || a->data[i] != b->data[j])
			return i == a->len && j == b->len;
	}
}

/* Skips what both names begin with, since spelling_distance() compares only short words. */
static size_t
count_typos(const struct rmq_buffer *wanted, const struct rmq_buffer *found, size_t tolerance)
{
	size_t same = 0;

	while (same < wanted->len && same < found->len && wanted->data[same] == found->data[same])
		same++;
	if (same == wanted->len)
		return 1;
	if (wanted->len > found->len + tolerance || found->len > wanted->len + tolerance)
		return FAR;
	return spelling_distance(wanted->data + same, wanted->len - same, found->data + same, found->len - same);
}

/*
 * Rates how far the current name is from the wanted one, from 0 to FAR.  A missing or extra beginning, as in .zip for
 * .customer.zip, is farther than any tolerated typing error.
 */
static size_t
distance(struct search *s)
{
	size_t tolerance = spelling_tolerance(s->wanted.len), typos;

	if (s->folded.len == s->wanted.len && leads_to_wanted(s))
		return 0;
	if (s->budget == 0)
		return FAR;
	s->budget--;
	if (is_ancestor(s) || differ_only_in_digits(&s->wanted, &s->folded))
		return FAR;
	typos = count_typos(&s->wanted, &s->folded, tolerance);
	if (typos <= tolerance && typos < s->wanted.len)
		return typos;
	return ends_with(&s->folded, &s->wanted) || ends_with(&s->wanted, &s->folded) ? tolerance + 1 : FAR;
}

/* Whether a part of the name would be read as the syntax of a path, of a condition or of a default of --env. */
static bool
needs_quotes(struct rmq_bytes name, const char *also_special)
{
	const unsigned char *bytes = name.data;

	for (size_t i = 0; i < name.len; i++)
		if (bytes[i] <= ' ' || strchr("[]\"|=~<>()'&*?!,^+", bytes[i]) != NULL ||
		    strchr(also_special, bytes[i]) != NULL)
			return true;
	return name.len == 0 || *bytes == '.' || *bytes == '/' || bytes[name.len - 1] == '/' ||
	    rmq_bytes_contain(name, "//");
}

static void
quote_header(struct rmq_buffer *to, struct rmq_bytes name)
{
	const unsigned char *bytes = name.data;
	char text[sizeof "\\u0000"];

	match_append(to, FIELD_HEADER_PREFIX "\"", strlen(FIELD_HEADER_PREFIX "\""));
	for (size_t i = 0; i < name.len; i++) {
		snprintf(text, sizeof text, bytes[i] < ' ' ? "\\u%04x" : strchr("\"\\", bytes[i]) ? "\\%c" : "%c",
		    bytes[i]);
		match_append(to, text, strlen(text));
	}
	match_append(to, "\"", 1);
}

/* Appends a path component to the current name, and keeps the best match.  Returns whether to search below it. */
static bool
visit(struct search *s, const char *before, struct rmq_bytes written, struct rmq_bytes compared)
{
	size_t d;

	match_append(&s->name, before, strlen(before));
	match_append(&s->name, written.data, written.len);
	fold(&s->folded, compared);
	d = distance(s);
	if (d < FAR && (s->best->name.len == 0 || d < s->best->distance) && strcmp(s->name.data, s->original) != 0) {
		s->best->name.len = 0;
		s->best->distance = d;
		if (s->header.data != NULL)
			quote_header(&s->best->name, s->header);
		else
			match_append(&s->best->name, s->name.data, s->name.len);
	}
	return s->budget > 0 || leads_to_wanted(s);
}

static bool
visit_item(struct search *s, const struct jsonscan_item *item, size_t index)
{
	static struct rmq_buffer storage;
	struct rmq_bytes key;
	char subscript[24];

	if (item->key.data == NULL) {
		bool omitted = s->adds_indexes && s->folded.len < s->wanted.len &&
		    !isdigit((unsigned char)s->wanted.data[s->folded.len]);

		snprintf(subscript, sizeof subscript, "[%zu]", index);
		return visit(s, s->name.len == 0 ? "." : "", rmq_bytes(subscript), rmq_bytes(omitted ? "" : subscript));
	}
	key = jsonscan_text(item->key, &storage);
	return visit(s, ".", needs_quotes(key, ".") ? item->key : key, key);
}

static void
walk_json(struct search *s, struct path_position at, int depth)
{
	size_t name_len = s->name.len, folded_len = s->folded.len;
	struct rmq_buffer storage = { 0 };
	struct jsonscan_item item = { 0 };

	at = path_container(at, &storage);
	for (size_t i = 0; at.value.data != NULL && jsonscan_next(at.value, &item); i++) {
		if (visit_item(s, &item, i) && depth < MAX_DEPTH)
			walk_json(s, (struct path_position){ item.value, at.tagged }, depth + 1);
		s->name.len = name_len;
		s->folded.len = folded_len;
	}
	rmq_buffer_free(&storage);
}

static void
walk_properties(struct search *s, const struct rmq_properties *p, const struct rmq_delivery *d)
{
	const char *name;
	struct field field;

	for (size_t i = 0; (name = field_property_name(i)) != NULL; i++) {
		if (field_find(&field, name) == NULL && field_is_there(&field, p, d))
			visit(s, "", rmq_bytes(name), rmq_bytes(name));
		s->name.len = s->folded.len = 0;
	}
}

/* Leaves the bare name as the current one, because a path into a header has neither the prefix nor quotes. */
static bool
visit_header(struct search *s, const char *name)
{
	struct rmq_bytes key = rmq_bytes(name);
	struct field field;
	bool descends;

	field_find(&field, name);
	s->header = needs_quotes(key, ":\\`{") || strcmp(name, "body") == 0 ? key : rmq_bytes(NULL);
	descends = visit(s, field.property != NULL ? FIELD_HEADER_PREFIX : "", key, key);
	s->header = rmq_bytes(NULL);
	s->name.len = 0;
	match_append(&s->name, key.data, key.len);
	return descends;
}

static void
walk_headers(struct search *s, const struct rmq_table *headers)
{
	struct rmq_buffer json = { 0 };
	char name[NAME_BYTES + 1];
	size_t work = 0;	/* the names that lookups may have compared, and the bytes of the values */

	for (size_t i = 0; i < rmq_table_count(headers); i++) {
		struct rmq_bytes key = rmq_table_name(headers, i);

		name[key.len] = '\0';
		memcpy(name, key.data, key.len);
		json.len = 0;
		if (strlen(name) == key.len && visit_header(s, name) && work < MAX_HEADER_WORK &&
		    rmq_table_value_json(headers, name, &json)) {
			work += rmq_table_count(headers) + json.len;
			walk_json(s, (struct path_position){ { json.len, json.data }, .tagged = true }, 0);
		}
		s->name.len = s->folded.len = 0;
	}
	rmq_buffer_free(&json);
}

/* Our envelopes call the body "payload", so that name counts as a typing error unless a real field is nearer. */
static void
suggest_body(struct search *s, unsigned places)
{
	bool body_is_field = (places & SIMILAR_PROPERTIES) && (places & SIMILAR_BODY);

	if (body_is_field && s->best->name.len == 0 && strcmp(s->original, "payload") == 0) {
		match_append(&s->best->name, "body", strlen("body"));
		s->best->distance = 1;
	}
}

static void
search(struct search *s, unsigned places, const struct rmq_properties *p, const struct rmq_delivery *d)
{
	bool seeks_typos = s->budget > 0;

	fold(&s->wanted, rmq_bytes(s->original));
	s->adds_indexes = places & SIMILAR_LIST_ITEMS;
	if (s->wanted.len == 0)
		places = 0;
	if (places & SIMILAR_PROPERTIES)
		walk_properties(s, p, d);
	if (places & SIMILAR_HEADERS)
		walk_headers(s, p->headers);
	if (places & SIMILAR_BODY)
		walk_json(s, (struct path_position){ jsonscan_document(content_read(content_scratch(), p, d->body)) },
		    0);
	if (seeks_typos)
		suggest_body(s, places);
	rmq_buffer_free(&s->wanted);
	rmq_buffer_free(&s->folded);
	rmq_buffer_free(&s->name);
}

bool
similar_find(struct similar *result, const char *name, unsigned places, bool typos, const struct rmq_properties *p,
    const struct rmq_delivery *d)
{
	result->name.len = 0;
	search(&(struct search){ .best = result, .original = name, .budget = typos ? SIZE_MAX : 0 }, places, p, d);
	return result->name.len > 0;
}

void
similar_suggest(struct similar *result, const char *name, const struct rmq_properties *p, const struct rmq_delivery *d)
{
	if (result->name.len == 0 || result->distance > 0)
		search(&(struct search){ .best = result, .original = name, .budget = SUGGESTION_BUDGET },
		    SIMILAR_PROPERTIES | SIMILAR_HEADERS | SIMILAR_BODY | SIMILAR_LIST_ITEMS, p, d);
}
