/* SPDX-License-Identifier: MIT */
/* See selector.h. */

#include <stdlib.h>
#include <string.h>

#include "match/memory.h"
#include "match/mistakes.h"
#include "match/scan.h"
#include "match/selector.h"
#include "message/pairs.h"
#include "tool/tool.h"

static const char header_prefix[] = "header:";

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

static const char *
parse_field(struct selector *s, bool fields_only)
{
	bool prefixed = strncmp(s->name, header_prefix, strlen(header_prefix)) == 0;
	const char *name = s->name + (prefixed ? strlen(header_prefix) : 0);
	struct rmq_bytes decoded;

	if (*name == '"' && scan_string_length(name) == strlen(name)) {
		decoded = scan_text(rmq_bytes(name), &s->text);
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

	*s = (struct selector){ .name = match_allocated(strndup(name.data, name.len)) };
	if (fields_only || (*s->name != '.' && strcmp(s->name, "body") != 0))
		return parse_field(s, fields_only);
	s->kind = *s->name == '.' ? SELECTOR_PATH : SELECTOR_BODY;
	if (s->kind == SELECTOR_PATH && !path_parse(&s->path, s->name))
		return "not a path like .items[0].id or .\"any name\"";
	s->ambiguous = s->name[selector_span(s->name, "()'&*?!,^+")] != '\0';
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

static void
warn_of_ambiguous_name(struct selector *s)
{
	if (s->warned || !s->ambiguous)
		return;
	tool_warn("warning: a message has no field '%s'; write a path into the body like .items[0].id, "
	    "and an unusual name as header:\"NAME\" or .\"NAME\"", s->name);
	s->warned = true;
}

struct selector_value
selector_get(struct selector *s, const struct rmq_properties *p, const struct rmq_delivery *d)
{
	static const struct rmq_properties none;
	struct selector_value value;

	p = p != NULL ? p : &none;
	warn_of_hidden_header(s, p->headers);
	if (s->kind == SELECTOR_BODY)
		return (struct selector_value){ SELECTED_STRING, d->body.len > 0 ? d->body : rmq_bytes("") };
	value = s->kind == SELECTOR_PATH ? get_path(s, d->body) : get_field(s, p, d);
	if (value.kind == SELECTED_NOTHING)
		warn_of_ambiguous_name(s);
	return value;
}
