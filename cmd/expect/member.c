/* SPDX-License-Identifier: MIT */
/* See member.h. */

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "expect/member.h"

enum { FLAGS = JSON_DECODE_ANY | JSON_ALLOW_NUL };

struct step {
	char	name[256];	/* "": it is an index */
	size_t	index;
};

json_t *
member_read(struct rmq_bytes text)
{
	const char *data = text.data != NULL ? text.data : "";
	json_error_t e;
	json_t *json;

	errno = 0;
	json = json_loadb(data, text.len, FLAGS, &e);
	if (json == NULL && json_error_code(&e) == json_error_numeric_overflow)
		json = json_loadb(data, text.len, FLAGS | JSON_DECODE_INT_AS_REAL, &e);
	return json;
}

/* "[3]" */
static const char *
read_index(const char *p, struct step *s)
{
	char *end;

	s->name[0] = '\0';
	s->index = strtoul(p + 1, &end, 10);
	return isdigit((unsigned char)p[1]) && *end == ']' ? end + 1 : NULL;
}

/* .name or ."any name" */
static const char *
read_name(const char *p, struct step *s)
{
	bool quoted = p[0] == '.' && p[1] == '"';
	const char *name = p + 1 + quoted;
	size_t len = strcspn(name, quoted ? "\"" : ".[\" |");

	if (*p != '.' || len == 0 || len >= sizeof s->name || (quoted && name[len] != '"'))
		return NULL;
	memcpy(s->name, name, len);
	s->name[len] = '\0';
	return name + len + quoted;
}

/* What follows; NULL: there is no step here. */
static const char *
read_step(const char *p, struct step *s)
{
	return *p == '[' ? read_index(p, s) : read_name(p, s);
}

/* The point alone, and before an index, is the value itself. */
static const char *
first_step(const char *path)
{
	return path[0] == '.' && (path[1] == '\0' || path[1] == '[') ? path + 1 : path;
}

bool
member_is_path(const char *path)
{
	struct step s;

	if (*path != '.')
		return false;
	for (path = first_step(path); path != NULL && *path != '\0'; path = read_step(path, &s))
		;
	return path != NULL;
}

json_t *
member_find(json_t *at, const char *path)
{
	struct step s;

	for (path = first_step(path); at != NULL && *path != '\0'; ) {
		if ((path = read_step(path, &s)) == NULL)
			return NULL;
		at = s.name[0] != '\0' ? json_object_get(at, s.name) : json_array_get(at, s.index);
	}
	return at;
}

static bool
same_arrays(json_t *a, json_t *b)
{
	size_t i, n = json_array_size(a);

	for (i = 0; i < n && member_same(json_array_get(a, i), json_array_get(b, i)); i++)
		;
	return i == n && n == json_array_size(b);
}

static bool
same_objects(json_t *a, json_t *b)
{
	const char *name;
	json_t *value;

	json_object_foreach(a, name, value)
		if (!member_same(value, json_object_get(b, name)))
			return false;
	return json_object_size(a) == json_object_size(b);
}

bool
member_same(json_t *a, json_t *b)
{
	if (json_is_array(a) && json_is_array(b))
		return same_arrays(a, b);
	if (json_is_object(a) && json_is_object(b))
		return same_objects(a, b);
	if (json_is_number(a) && json_is_number(b) && json_typeof(a) != json_typeof(b))
		return json_number_value(a) == json_number_value(b);
	return json_equal(a, b);
}
