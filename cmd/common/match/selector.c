/* SPDX-License-Identifier: MIT */
/* See selector.h. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "match/jsonscan.h"
#include "match/memory.h"
#include "match/mistakes.h"
#include "match/selector.h"
#include "message/pairs.h"
#include "tool/hint.h"
#include "tool/regexp.h"
#include "tool/tool.h"

#define REGEX_PREFIX "regex:"

enum { SAMPLE_INTERVAL = 64 };

static const struct rmq_properties no_properties;

size_t
selector_span(const char *text, const char *delimiters)
{
	size_t len = 0, quoted;

	while (strchr(delimiters, text[len]) == NULL) {
		quoted = text[len] == '"' ? jsonscan_string_length(text + len) : 0;
		len += quoted > 0 ? quoted : 1;
	}
	return len;
}

static const char *
parse_field(struct selector *s, bool fields_only)
{
	bool prefixed = field_has_prefix(s->name);
	const char *name = field_skip_prefix(s->name);
	struct rmq_bytes decoded;

	s->literal = prefixed || *name == '"';
	if (*name == '"' && jsonscan_string_length(name) == strlen(name)) {
		decoded = jsonscan_text(rmq_bytes(name), &s->text);
		s->field.header = match_append(&s->header, decoded.data, decoded.len).data;
		return strlen(s->field.header) == decoded.len ? NULL : "a name cannot contain NUL";
	}
	if (*name == ' ' || (!prefixed && !fields_only && mistake_in_name(name)))
		return "not a property, a header, body or a .path; write an unusual header as header:\"NAME\"";
	s->ambiguous = !prefixed && !fields_only && mistake_possible_in_name(name);
	return field_find(&s->field, s->name);
}

const char *
selector_parse(struct selector *s, const char *text, size_t len, bool fields_only)
{
	struct rmq_bytes name = pairs_trim(text, len);

	*s = (struct selector){ .name = match_allocated(strndup(name.data, name.len)), .fields_only = fields_only };
	if (fields_only || (*s->name != '.' && strcmp(s->name, "body") != 0))
		return parse_field(s, fields_only);
	s->kind = *s->name == '.' ? SELECTOR_PATH : SELECTOR_BODY;
	if (s->kind == SELECTOR_PATH && !path_parse(&s->path, s->name))
		return "not a path like .items[0].id or .\"any name\"";
	s->literal = strchr(s->name, '"') != NULL;
	s->ambiguous = s->name[selector_span(s->name, "()'&*?!,^+")] != '\0';
	return NULL;
}

bool
selector_is_regex(const char *text)
{
	return strncmp(text + strspn(text, " "), REGEX_PREFIX, strlen(REGEX_PREFIX)) == 0;
}

const char *
selector_parse_last(struct selector *s, const char *text)
{
	const char *pattern, *wrong = NULL;

	if (!selector_is_regex(text))
		return selector_parse(s, text, strlen(text), false);
	*s = (struct selector){ .kind = SELECTOR_REGEX, .name = match_allocated(strdup(text + strspn(text, " "))),
	    .literal = true };
	if (*(pattern = s->name + strlen(REGEX_PREFIX)) == '\0')
		return "the regular expression is empty";
	s->regexp = regexp_compile(pattern, &wrong);
	return wrong;
}

void
selector_init_nested(struct selector *s, const char *name)
{
	*s = (struct selector){ .name = match_allocated(strdup(name)) };
}

void
selector_free(struct selector *s)
{
	free(s->name);
	regexp_free(s->regexp);
	path_free(&s->path);
	rmq_buffer_free(&s->nearest.name);
	rmq_buffer_free(&s->meant.name);
	rmq_buffer_free(&s->root);
	rmq_buffer_free(&s->header);
	rmq_buffer_free(&s->json);
	rmq_buffer_free(&s->text);
}

const char *
selector_set_list(const struct opt *o, char *arg)
{
	struct selector_list *list = o->to;
	const char *wrong;
	size_t len;

	while (list->count > 0)
		selector_free(&list->items[--list->count]);
	for (;; arg += len + 1) {
		len = selector_is_regex(arg) ? strlen(arg) : selector_span(arg, ",");
		list->items = match_allocated(reallocarray(list->items, list->count + 1, sizeof *list->items));
		if (arg[len] == '\0')
			return selector_parse_last(&list->items[list->count++], arg);
		if ((wrong = selector_parse(&list->items[list->count++], arg, len, false)) != NULL)
			return wrong;
	}
}

/* The value must be a string, a number or a boolean. */
static struct selector_value
get_scalar(struct selector *s, const struct field *field, const struct rmq_properties *p, struct rmq_bytes text)
{
	if (field_is_string(field, p))
		return (struct selector_value){ SELECTED_STRING, text };
	s->text.len = 0;
	return (struct selector_value){ SELECTED_SCALAR, match_append(&s->text, text.data, text.len),
	    .time = field_is_time(field, p) };
}

/* {"$int32":5} and the like are read back into a table, so that they have the text of a header of that type. */
static struct selector_value
get_tagged(struct selector *s, struct rmq_bytes json)
{
	static const struct field field = { .header = "value" };
	struct selector_value value = { SELECTED_STRUCTURE, json, json };
	struct rmq_table *table = NULL;
	struct rmq_bytes text;

	if (pairs_add_typed(&table, field.header, RMQ_JSON, jsonscan_text(json, &s->text).data) == NULL) {
		const struct rmq_properties p = { .headers = table };

		if ((text = field_text(&field, &p, NULL)).data != NULL) {
			value = get_scalar(s, &field, &p, text);
			s->text.len = 0;
			value.text = match_append(&s->text, text.data, text.len);
		}
	}
	rmq_table_free(table);
	return value;
}

static struct selector_value
follow_path(struct selector *s, struct path_position start)
{
	struct path_position at = path_find(&s->path, start);
	struct selector_value value = { SELECTED_SCALAR, .json = at.value };

	if (at.value.data == NULL)
		return (struct selector_value){ at.mismatch ? SELECTED_MISMATCH : SELECTED_NOTHING };
	if (path_has_type_tag(at))
		return get_tagged(s, at.value);
	if (jsonscan_type(at.value) == JSONSCAN_STRING)
		value.kind = SELECTED_STRING;
	else if (jsonscan_is_container(at.value))
		value.kind = SELECTED_STRUCTURE;
	value.text = jsonscan_text(at.value, &s->text);
	return value;
}

static struct selector_value
get_from_body(struct selector *s, const struct rmq_properties *p, struct rmq_bytes text, struct content *content)
{
	struct path_position start = { jsonscan_document(text) };

	if (start.value.data == NULL && content != NULL) {
		text = content_read(content, p, text);
		if ((s->unreadable = content->problem) == NULL)
			start.value = jsonscan_document(content->text);
	}
	if (start.value.data != NULL)
		return follow_path(s, start);
	if (s->unreadable == NULL && jsonscan_is_too_deep(text))
		s->unreadable = "nested too deeply";
	s->not_utf8 = !rmq_utf8(text);
	return (struct selector_value){ SELECTED_NOT_JSON };
}

static struct selector_value
search_body(struct selector *s, const struct rmq_properties *p, struct rmq_bytes text, struct content *content)
{
	struct rmq_bytes group;

	if (content != NULL) {
		text = content_read(content, p, text);
		s->unreadable = content->problem;
	}
	if (s->unreadable == NULL && regexp_extract(s->regexp, text, &group) == REGEXP_GAVE_UP)
		s->unreadable = "too complex for the pattern";
	if (s->unreadable == NULL)
		return (struct selector_value){ group.data != NULL ? SELECTED_STRING : SELECTED_NOTHING, group };
	WARN_ONCE("warning: '%s' is absent from any body that cannot be searched; the first is %s", s->name,
	    s->unreadable);
	return (struct selector_value){ SELECTED_NOTHING };
}

const char *
selector_explain(const struct selector *s)
{
	static char cause[128];

	if (s->unreadable == NULL)
		return s->not_utf8 ? " (it is not valid UTF-8)" : "";
	snprintf(cause, sizeof cause, " (it is %s)", s->unreadable);
	return cause;
}

static struct rmq_bytes
header_json(struct selector *s, const struct rmq_table *headers, const char *name)
{
	s->json.len = 0;
	match_require_memory(rmq_table_value_json(headers, name, &s->json));
	return (struct rmq_bytes){ s->json.len, s->json.data };
}

/* The length of the longest header name that the selector's name begins with, followed by "." or "["; or 0. */
static size_t
root_length(const struct selector *s, const struct rmq_table *headers)
{
	size_t longest = 0, len = strlen(s->name);

	if (s->literal || strpbrk(s->name, ".[") == NULL)
		return 0;
	for (size_t i = 0; i < rmq_table_count(headers); i++) {
		struct rmq_bytes name = rmq_table_name(headers, i);

		if (name.len > longest && name.len < len && strchr(".[", s->name[name.len]) != NULL &&
		    memcmp(name.data, s->name, name.len) == 0)
			longest = name.len;
	}
	return longest;
}

struct selector_value
selector_get_nested(struct selector *s, const struct rmq_properties *p)
{
	size_t root_len = p != NULL && !rmq_table_has(p->headers, s->name) ? root_length(s, p->headers) : 0;
	struct path_position start;
	struct rmq_bytes text;

	if (root_len == 0)
		return (struct selector_value){ SELECTED_NOTHING };
	if (root_len != s->root.len) {
		s->root.len = 0;
		match_append(&s->root, s->name, root_len);
		path_free(&s->path);
		s->bad_path = !path_parse(&s->path, s->name + root_len) || s->path.count == 0;
	}
	if ((text = field_text(&(struct field){ .header = s->root.data }, p, NULL)).data != NULL)
		start = (struct path_position){ jsonscan_document(text) };
	else
		start = (struct path_position){ header_json(s, p->headers, s->root.data), .tagged = true };
	if (s->bad_path || start.value.data == NULL)
		return (struct selector_value){ SELECTED_MISMATCH };
	return follow_path(s, start);
}

static struct selector_value
get_field(struct selector *s, const struct rmq_properties *p, const struct rmq_delivery *d)
{
	struct rmq_bytes text = field_text(&s->field, p, d);

	if (text.data != NULL)
		return get_scalar(s, &s->field, p, text);
	if (field_is_there(&s->field, p, d)) {
		text = header_json(s, p->headers, s->field.header);
		return (struct selector_value){ SELECTED_STRUCTURE, text, text };
	}
	return selector_get_nested(s, p);
}

static void
warn_of_hidden_header(struct selector *s, const struct rmq_table *headers)
{
	if (s->warned || (s->kind == SELECTOR_FIELD && s->field.property == NULL) || !rmq_table_has(headers, s->name))
		return;
	tool_warn("warning: '%s' refers to the %s, which hides a header of that name; for the header use header:%s",
	    s->name, s->kind == SELECTOR_FIELD ? "property" : "body", s->name);
	s->warned = true;
}

/* Counts a message without the field, and seeks a similar name.  That is slow, so later ones are only sampled. */
static void
note_miss(struct selector *s, const struct rmq_properties *p, const struct rmq_delivery *d)
{
	if (s->kind != SELECTOR_REGEX && (s->misses < SAMPLE_INTERVAL || s->misses % SAMPLE_INTERVAL == 0))
		similar_suggest(&s->nearest, s->kind == SELECTOR_FIELD ? s->field.header : s->name, p, d);
	s->misses++;
}

struct selector_value
selector_get(struct selector *s, const struct rmq_properties *p, const struct rmq_delivery *d)
{
	return selector_read(s, p, d, content_scratch());
}

struct selector_value
selector_read(struct selector *s, const struct rmq_properties *p, const struct rmq_delivery *d, struct content *content)
{
	struct selector_value value;

	s->unreadable = NULL;
	s->not_utf8 = false;
	p = p != NULL ? p : &no_properties;
	warn_of_hidden_header(s, p->headers);
	if (s->kind == SELECTOR_BODY)
		value = (struct selector_value){ SELECTED_STRING, d->body.len > 0 ? d->body : rmq_bytes("") };
	else if (s->kind == SELECTOR_REGEX)
		value = search_body(s, p, d->body, content);
	else
		value = s->kind == SELECTOR_PATH ? get_from_body(s, p, d->body, content) : get_field(s, p, d);
	s->found = s->found || value.text.data != NULL;
	if (!s->found && (value.kind != SELECTED_NOT_JSON || s->path.count > 0))
		note_miss(s, p, d);
	return value;
}

bool
selector_is_misspelt(struct selector *s, bool typos, const struct rmq_properties *p, const struct rmq_delivery *d)
{
	unsigned places = SIMILAR_HEADERS;

	if (s->literal)
		return false;
	/* A body may well lack a member that is named like a property, such as .timestamp. */
	places |= (s->kind == SELECTOR_FIELD ? SIMILAR_PROPERTIES : 0) | (s->fields_only ? 0 : SIMILAR_BODY);
	return similar_find(&s->meant, s->name, places, typos && !s->found, p != NULL ? p : &no_properties, d);
}

void
selector_report(const struct selector *s)
{
	if (s->found || s->misses == 0 || s->warned)
		return;
	if (s->nearest.name.len > 0)
		tool_warn("warning: no message had the field '%s'; did you mean '%s'?", s->name, s->nearest.name.data);
	else
		tool_warn("warning: no message had the field '%s'", s->name);
}
