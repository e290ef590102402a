/* SPDX-License-Identifier: MIT */
/* See text.h. */

#include <stdlib.h>
#include <string.h>

#include "management/text.h"
#include "tool/escape.h"
#include "tool/tool.h"

void *
text_check(void *allocation)
{
	return tool_allocated(allocation);
}

static void *
allocate(size_t size)
{
	return text_check(malloc(size));
}

json_t *
text_parse(const char *json, size_t len, size_t flags, json_error_t *error)
{
	json_t *value;

	json_set_alloc_funcs(allocate, free);
	value = json_loadb(json, len, flags, error);
	json_set_alloc_funcs(malloc, free);
	return value;
}

FILE *
text_open(struct text *text)
{
	return text->out = text_check(open_memstream(&text->data, &text->len));
}

char *
text_close(struct text *text)
{
	return text_check(!ferror(text->out) && fclose(text->out) == 0 ? text->data : NULL);
}

void
text_set(json_t *object, const char *name, json_t *value)
{
	if (json_object_set_new(object, name, value) == -1)
		text_check(NULL);
}

void
text_append(json_t *array, json_t *value)
{
	if (json_array_append_new(array, value) == -1)
		text_check(NULL);
}

void
text_insert(json_t *array, size_t index, json_t *value)
{
	if (json_array_insert_new(array, index, value) == -1)
		text_check(NULL);
}

bool
text_is_true(const json_t *object, const char *name)
{
	return json_is_true(json_object_get(object, name));
}

const char *
text_member(const json_t *object, const char *name)
{
	const char *value = json_string_value(json_object_get(object, name));

	return value != NULL ? value : "";
}

void
text_print(const char *field, bool terminal)
{
	if (terminal) {
		char *safe = text_check(escape(field, strlen(field)));

		fputs(safe, stdout);
		free(safe);
		return;
	}
	for (; *field != '\0'; field++)
		if (*field == '\t' || *field == '\n' || *field == '\r')
			fputs(*field == '\t' ? "\\t" : *field == '\n' ? "\\n" : "\\r", stdout);
		else
			putchar(*field);
}

void
text_print_json(json_t *value, bool terminal)
{
	size_t flags = JSON_COMPACT | JSON_REAL_PRECISION(15) | (terminal ? JSON_ENSURE_ASCII : 0);
	char *line = text_check(json_dumps(value, flags));

	puts(line);
	free(line);
	json_decref(value);
}
