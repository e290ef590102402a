/* SPDX-License-Identifier: MIT */
/* See path.h.  The read functions return what follows, or NULL at a syntax error. */

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "match/jsonscan.h"
#include "match/memory.h"
#include "match/path.h"

struct path_step {
	struct rmq_buffer name;		/* the member's name; NULL data for a subscript like [0] */
	size_t		 index;
	bool		 indexes;	/* the step can index an array: true for [0] and .0, but not for ."0" */
	struct rmq_buffer decoded;	/* storage for the JSON inside a string, if this step last entered one */
};

static const char *
read_quoted(const char *text, struct path_step *step)
{
	struct rmq_bytes quoted = { jsonscan_string_length(text), text }, name;
	struct rmq_buffer storage = { 0 };

	if (quoted.len == 0)
		return NULL;
	name = jsonscan_text(quoted, &storage);
	match_append(&step->name, name.data, name.len);
	rmq_buffer_free(&storage);
	return text + quoted.len;
}

static const char *
read_subscript(const char *text, struct path_step *step)
{
	if (isdigit((unsigned char)*text)) {
		step->index = strtoul(text, NULL, 10);
		step->indexes = true;
		text += strspn(text, "0123456789");
	} else
		text = read_quoted(text, step);
	return text != NULL && *text == ']' ? text + 1 : NULL;
}

static const char *
read_step(const char *text, struct path_step *step)
{
	bool dot = *text == '.';
	size_t len;

	text += dot;
	if (*text == '[')
		return read_subscript(text + 1, step);
	if (!dot)
		return NULL;
	if (*text == '"')
		return read_quoted(text, step);
	len = strcspn(text, ".[]\"|=~<> \t\r\n");
	match_append(&step->name, text, len);
	step->index = strtoul(text, NULL, 10);
	step->indexes = strspn(text, "0123456789") == len;
	return len > 0 && *text != '*' ? text + len : NULL;
}

bool
path_parse(struct path *path, const char *text)
{
	*path = (struct path){ 0 };
	if (strcmp(text, ".") == 0)
		return true;
	/* A step has at least two bytes. */
	path->steps = match_allocated(calloc(strlen(text) / 2 + 1, sizeof *path->steps));
	while (text != NULL && *text != '\0')
		text = read_step(text, &path->steps[path->count++]);
	return text != NULL;
}

bool
path_is_valid(const char *text)
{
	struct path path;
	bool valid = path_parse(&path, text);

	path_free(&path);
	return valid;
}

void
path_free(struct path *path)
{
	for (size_t i = 0; i < path->count; i++) {
		rmq_buffer_free(&path->steps[i].name);
		rmq_buffer_free(&path->steps[i].decoded);
	}
	free(path->steps);
}

bool
path_has_type_tag(struct path_position at)
{
	struct jsonscan_item item = { 0 };

	return at.tagged && at.value.len > 3 && memcmp(at.value.data, "{\"$", 3) == 0 &&
	    jsonscan_next(at.value, &item) && !jsonscan_next(at.value, &item);
}

struct path_position
path_container(struct path_position at, struct rmq_buffer *storage)
{
	if (jsonscan_type(at.value) == JSONSCAN_STRING)
		at = (struct path_position){ jsonscan_document(jsonscan_text(at.value, storage)) };
	if (path_has_type_tag(at) || !jsonscan_is_container(at.value))
		at.value = rmq_bytes(NULL);
	return at;
}

/* Follows one step of a path.  As in jq, a step into null finds nothing, and is no type mismatch. */
static struct path_position
take_step(struct path_step *step, struct path_position at)
{
	if (jsonscan_is_null(at.value))
		return (struct path_position){ 0 };
	at = path_container(at, &step->decoded);
	if (jsonscan_type(at.value) == JSONSCAN_OBJECT && step->name.data != NULL)
		at.value = jsonscan_member(at.value, (struct rmq_bytes){ step->name.len, step->name.data });
	else if (jsonscan_type(at.value) == JSONSCAN_ARRAY && step->indexes)
		at.value = jsonscan_element(at.value, step->index);
	else
		return (struct path_position){ .mismatch = true };
	return at;
}

struct path_position
path_find(struct path *path, struct path_position start)
{
	for (size_t i = 0; i < path->count && start.value.data != NULL; i++)
		start = take_step(&path->steps[i], start);
	return start;
}
