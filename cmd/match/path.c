/* SPDX-License-Identifier: MIT */
/* See path.h.  The read functions return what follows, or NULL at a syntax error. */

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "match/memory.h"
#include "match/path.h"
#include "match/scan.h"

struct path_step {
	struct rmq_buffer name;		/* without data for an index */
	size_t		 index;
};

static const char *
read_quoted(const char *text, struct path_step *step)
{
	struct rmq_bytes quoted = { scan_string_length(text), text }, name;
	struct rmq_buffer storage = { 0 };

	if (quoted.len == 0)
		return NULL;
	name = scan_text(quoted, &storage);
	match_append(&step->name, name.data, name.len);
	rmq_buffer_free(&storage);
	return text + quoted.len;
}

static const char *
read_subscript(const char *text, struct path_step *step)
{
	if (isdigit((unsigned char)*text)) {
		step->index = strtoul(text, NULL, 10);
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
	return len > 0 && *text != '*' ? text + len : NULL;
}

bool
path_parse(struct path *path, const char *text)
{
	*path = (struct path){ 0 };
	if (*text != '.' || text[1] == '\0')
		return *text == '.';
	/* A step has at least two bytes. */
	path->steps = match_allocated(calloc(strlen(text) / 2 + 1, sizeof *path->steps));
	while (text != NULL && *text != '\0')
		text = read_step(text, &path->steps[path->count++]);
	return text != NULL;
}

void
path_free(struct path *path)
{
	for (size_t i = 0; i < path->count; i++)
		rmq_buffer_free(&path->steps[i].name);
	free(path->steps);
}

struct rmq_bytes
path_find(const struct path *path, struct rmq_bytes value)
{
	for (size_t i = 0; i < path->count && value.data != NULL; i++) {
		const struct path_step *step = &path->steps[i];

		if (step->name.data != NULL)
			value = scan_member(value, (struct rmq_bytes){ step->name.len, step->name.data });
		else
			value = scan_element(value, step->index);
	}
	return value;
}
