/* SPDX-License-Identifier: MIT */
/* See template.h. */

#include <stdlib.h>
#include <string.h>

#include "match/explicit.h"
#include "match/memory.h"
#include "match/template.h"

static struct selector *
add_part(struct template *t, const char *prefix, size_t len)
{
	t->parts = match_allocated(reallocarray(t->parts, t->count + 1, sizeof *t->parts));
	t->parts[t->count] = (struct template_part){ .prefix = { len, prefix } };
	return &t->parts[t->count++].field;
}

const char *
template_parse(struct template *t, const char *text)
{
	*t = (struct template){ .name = text, .suffix = "" };
	if (selector_is_regex(text) || text[selector_span(text, "{}")] == '\0')
		return selector_parse_last(add_part(t, text, 0), text);
	for (const char *open, *close; (open = strpbrk(text, "{}")) != NULL; text = close + 1) {
		const char *wrong;

		if (selector_is_regex(open + 1))
			return "regex: takes the whole argument, so it cannot be in a template";
		close = open + 1 + selector_span(open + 1, "{}");
		if (*open != '{' || *close != '}')
			return "each field needs one pair of braces, as in app.{.level}";
		if (open > text && strchr("%$", open[-1]) != NULL)
			return "leave out the % or $ before a field's brace";
		wrong = selector_parse(add_part(t, text, (size_t)(open - text)), open + 1, (size_t)(close - open - 1),
		    false);
		if (wrong != NULL)
			return wrong;
	}
	t->suffix = text;
	return NULL;
}

struct template_result
template_fill(struct template *t, const struct rmq_properties *p, const struct rmq_delivery *d)
{
	struct content *content = content_scratch();

	t->text.len = 0;
	for (struct template_part *part = t->parts; part < t->parts + t->count; part++) {
		struct selector_value value = selector_read(&part->field, p, d, content);

		if ((value.kind != SELECTED_STRING && value.kind != SELECTED_SCALAR) || explicit_is_null(value))
			return (struct template_result){ .lacking = &part->field,
			    .not_json = value.kind == SELECTED_NOT_JSON };
		match_append(&t->text, part->prefix.data, part->prefix.len);
		match_append(&t->text, value.text.data, value.text.len);
	}
	return (struct template_result){ match_append(&t->text, t->suffix, strlen(t->suffix)) };
}

void
template_free(struct template *t)
{
	for (size_t i = 0; i < t->count; i++)
		selector_free(&t->parts[i].field);
	free(t->parts);
	rmq_buffer_free(&t->text);
}
