/* SPDX-License-Identifier: MIT */
/* See parameters.h. */
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "match/explicit.h"
#include "match/memory.h"
#include "tool/cmdline.h"
#include "tool/escape.h"
#include "tool/tool.h"
#include "worker/parameters.h"

struct parameter {
	struct rmq_bytes name, field;	/* parts of the option's argument; the name includes its "=" */
	const char	*fallback;	/* the default value, or NULL */
	struct selector	 selector;
	bool		 warned;	/* the user was told that the default hides a similar field */
};

static struct parameter	*parameters;
static size_t		 count;

/* A later option replaces an earlier one with the same name. */
static struct parameter *
find_or_add(struct rmq_bytes name)
{
	for (size_t i = 0; i < count; i++)
		if (rmq_bytes_equal(parameters[i].name, name))
			return &parameters[i];
	parameters = match_allocated(reallocarray(parameters, count + 1, sizeof *parameters));
	parameters[count] = (struct parameter){ .name = name };
	return &parameters[count++];
}

/* In jq, the defaults .b, "text" and empty are expressions. */
static void
warn_of_jq_default(const struct parameter *p)
{
	const char *text = p->fallback;
	bool quoted = *text == '"' || *text == '\'';
	size_t len = quoted ? strcspn(text + 1, (char[]){ *text, '\0' }) : *text == '.' ? strlen(text) : 0;
	char *option;

	if (!quoted && *text != '.' && strcmp(text, "empty") != 0)
		return;
	match_require_memory(asprintf(&option, "%.*s%.*s//%.*s", RMQ_TEXT(p->name), (int)p->field.len - 1,
	    (const char *)p->field.data, (int)len, text + quoted) != -1);
	tool_warn("warning: the default '%s' is literal text; %swrite --env %s", text,
	    *text == '.' ? "give a second field its own --env, or if you mean the text, " : "", cmdline_word(option));
	free(option);
}

const char *
parameters_add(const struct opt *o, char *arg)
{
	size_t len = strspn(arg, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_0123456789");
	const char *field = arg + len + 1, *end = field;
	struct parameter *p;

	(void)o;
	if (len == 0 || arg[len] != '=' || isdigit((unsigned char)*arg))
		return "needs NAME=FIELD, where NAME is the name of a shell variable";
	if (strncmp(arg, "AMQP_", 5) == 0 || strncmp(arg, "TRACEPARENT=", 12) == 0 || strncmp(arg, "PATH=", 5) == 0)
		return "NAME cannot be PATH, TRACEPARENT or AMQP_*";
	while (*(end += selector_span(end, "/")) != '\0' && end[1] != '/')
		end++;
	p = find_or_add((struct rmq_bytes){ len + 1, arg });
	p->field = (struct rmq_bytes){ (size_t)(end - field), field };
	/* In ".a // 1", both blanks belong to the operator. */
	p->fallback = *end != '\0' ? end + 2 + (end[-1] == ' ' && end[2] == ' ') : NULL;
	if (p->fallback != NULL && p->fallback[-1] == ' ')
		warn_of_jq_default(p);
	selector_free(&p->selector);
	return explicit_parse(&p->selector, field, p->field.len);
}

bool
parameters_given(void)
{
	return count > 0;
}

/* Applies the default to the value.  Returns NULL, or why the value cannot be a variable. */
static const char *
resolve(struct selector_value *v, const char *fallback)
{
	if (v->kind == SELECTED_NOT_JSON)
		return "cannot be read, because the body is not JSON";
	if (v->kind == SELECTED_MISMATCH)
		return "does not fit the message (.NAME needs an object, and [N] a list)";
	/* Decoding shortens every escape, so this string could not be decoded. */
	if (v->kind == SELECTED_STRING && v->json.len == v->text.len + 2 && rmq_bytes_contain(v->text, "\\"))
		return "is not valid Unicode";
	if (v->text.len == 0 || explicit_is_null(*v)) {
		if (fallback == NULL)
			return v->kind == SELECTED_NOTHING ? "is absent" : v->text.len == 0 ? "is empty" : "is null";
		v->text = rmq_bytes(fallback);
	}
	if (v->text.len > ENVIRON_LONGEST)
		return "is longer than 64 KiB";
	return memchr(v->text.data, '\0', v->text.len) != NULL ? "has a NUL byte" : NULL;
}

static void
warn_of_similar_field(struct parameter *p, const struct rmq_properties *properties, const struct rmq_delivery *d)
{
	const char *hint = explicit_hint(&p->selector, 0, properties, d);

	if ((p->warned = *hint != '\0'))
		tool_warn("warning: --env uses the default, because '%s' is absent%s", p->selector.name, hint);
}

char *
parameters_read(struct environ_source *message)
{
	static struct rmq_buffer variables;
	struct rmq_properties properties = *message->properties;
	char why[400];

	properties.expiration = environ_expiration(message);
	variables.len = 0;
	for (struct parameter *p = parameters; p < parameters + count; p++) {
		struct selector_value value = selector_get(&p->selector, &properties, message->delivery);
		const char *fault = resolve(&value, p->fallback);

		if (fault != NULL) {
			snprintf(why, sizeof why, "the field '%.*s' %s%s%s", RMQ_TEXT(p->field), fault,
			    value.kind == SELECTED_NOT_JSON ? selector_explain(&p->selector) : "",
			    value.text.data != NULL ? "" :
			    explicit_hint(&p->selector, EXPLICIT_THOROUGH, &properties, message->delivery));
			return match_allocated(escape_for(false, why, strlen(why)));
		}
		if (value.kind == SELECTED_NOTHING && !p->warned && !p->selector.literal)
			warn_of_similar_field(p, &properties, message->delivery);
		match_append(&variables, p->name.data, p->name.len);
		match_append(&variables, value.text.data, value.text.len);
		match_append(&variables, "", 1);
	}
	message->parameters = &variables;
	return NULL;
}
