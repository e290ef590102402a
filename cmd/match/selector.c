/* SPDX-License-Identifier: MIT */
/* See selector.h. */

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "match/memory.h"
#include "match/scan.h"
#include "match/selector.h"
#include "message/pairs.h"
#include "tool/tool.h"

static const char header_prefix[] = "header:";

static bool
starts_with(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

size_t
selector_span(const char *text, const char *delimiters)
{
	size_t len = 0, quoted;

	while (strchr(delimiters, text[len]) == NULL) {
		quoted = text[len] == '"' ? scan_string_length(text + len) : 0;
		len += quoted > 0 ? quoted : 1;
	}
	return len;
}

static bool
has_keyword(const char *name)
{
	static const char *const keywords[] = { "and", "or", "not", "is" };
	size_t len;

	for (; *name != '\0'; name += len + (name[len] == ' ')) {
		len = strcspn(name, " ");
		for (size_t i = 0; i < sizeof keywords / sizeof *keywords; i++)
			if (len == strlen(keywords[i]) && strncasecmp(name, keywords[i], len) == 0)
				return true;
	}
	return false;
}

/* Syntax of other query languages would name a header that no message has, and "!=" would then select them all. */
static bool
is_foreign_syntax(const char *name)
{
	static const char *const prefixes[] = { "$.", "body.", "payload.", "header.", "headers.", "properties." };

	for (size_t i = 0; i < sizeof prefixes / sizeof *prefixes; i++)
		if (starts_with(name, prefixes[i]))
			return true;
	return strpbrk(name, "()[]{}\"'`\\|&!*?^,;=~<>") != NULL || (strchr(name, ' ') != NULL && has_keyword(name));
}

static const char *
parse_field(struct selector *s, bool fields_only)
{
	bool prefixed = starts_with(s->name, header_prefix);
	const char *name = s->name + (prefixed ? strlen(header_prefix) : 0);
	struct rmq_bytes decoded;

	if (*name == '"' && scan_string_length(name) == strlen(name)) {
		decoded = scan_text(rmq_bytes(name), &s->text);
		s->field.header = match_append(&s->header, decoded.data, decoded.len).data;
		return strlen(s->field.header) == decoded.len ? NULL : "a name cannot contain NUL";
	}
	if (*name == ' ' || (!prefixed && !fields_only && is_foreign_syntax(name)))
		return "not a property, a header, body or a .path; write an unusual header as header:\"NAME\"";
	return field_find(&s->field, s->name);
}

const char *
selector_parse(struct selector *s, const char *text, size_t len, bool fields_only)
{
	struct rmq_bytes name = pairs_trim(text, len);

	*s = (struct selector){ .name = match_allocated(strndup(name.data, name.len)) };
	if (fields_only || (*s->name != '.' && strcmp(s->name, "body") != 0))
		return parse_field(s, fields_only);
	s->kind = *s->name == '.' ? SELECTOR_PATH : SELECTOR_BODY;
	if (s->kind == SELECTOR_PATH && !path_parse(&s->path, s->name))
		return "not a path like .items[0].id or .\"any name\"";
	return NULL;
}

void
selector_free(struct selector *s)
{
	free(s->name);
	path_free(&s->path);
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
		len = selector_span(arg, ",");
		list->items = match_allocated(reallocarray(list->items, list->count + 1, sizeof *list->items));
		wrong = selector_parse(&list->items[list->count++], arg, len, false);
		if (wrong != NULL || arg[len] == '\0')
			return wrong;
	}
}

static struct selector_value
get_path(struct selector *s, struct rmq_bytes body)
{
	struct rmq_bytes json = scan_document(body);
	struct selector_value value = { SELECTED_SCALAR };

	if (json.data == NULL)
		return (struct selector_value){ SELECTED_NOT_JSON };
	value.json = path_find(&s->path, json);
	if (value.json.data == NULL)
		return (struct selector_value){ SELECTED_NOTHING };
	if (scan_type(value.json) == SCAN_STRING)
		value.kind = SELECTED_STRING;
	else if (scan_type(value.json) == SCAN_OBJECT || scan_type(value.json) == SCAN_ARRAY)
		value.kind = SELECTED_STRUCTURE;
	value.text = scan_text(value.json, &s->text);
	return value;
}

static struct selector_value
get_structured_header(struct selector *s, const struct rmq_table *headers)
{
	struct rmq_bytes json;

	s->json.len = 0;
	match_require_memory(rmq_table_json(headers, &s->json));
	json = scan_member((struct rmq_bytes){ s->json.len, s->json.data }, rmq_bytes(s->field.header));
	return (struct selector_value){ SELECTED_STRUCTURE, json, json };
}

static struct selector_value
get_field(struct selector *s, const struct rmq_properties *p, const struct rmq_delivery *d)
{
	struct rmq_bytes text = field_text(&s->field, p, d);

	if (text.data == NULL && field_is_there(&s->field, p, d))
		return get_structured_header(s, p->headers);
	if (text.data == NULL)
		return (struct selector_value){ SELECTED_NOTHING };
	if (field_is_string(&s->field, p))
		return (struct selector_value){ SELECTED_STRING, text };
	s->text.len = 0;
	return (struct selector_value){ SELECTED_SCALAR, match_append(&s->text, text.data, text.len) };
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

struct selector_value
selector_get(struct selector *s, const struct rmq_properties *p, const struct rmq_delivery *d)
{
	static const struct rmq_properties none;

	p = p != NULL ? p : &none;
	warn_of_hidden_header(s, p->headers);
	if (s->kind == SELECTOR_BODY)
		return (struct selector_value){ SELECTED_STRING, d->body.len > 0 ? d->body : rmq_bytes("") };
	return s->kind == SELECTOR_PATH ? get_path(s, d->body) : get_field(s, p, d);
}
