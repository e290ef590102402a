/* SPDX-License-Identifier: MIT */
/* See trait.h. */

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "expect/expect.h"
#include "expect/member.h"
#include "expect/trait.h"
#include "tool/tool.h"
#include "tool/words.h"

enum { SHOWN = JSON_ENCODE_ANY | JSON_COMPACT | JSON_SORT_KEYS | JSON_REAL_PRECISION(15) };

static opt_set set_body, add_member, add_header, set_judge;

static struct traits traits;

const struct opt opt_traits[] = {
	{ .help = "Expected message" },
	{ 0, "body", "TEXT", set_body, NULL, "the body is TEXT", .common = true },
	{ 0, "body-json", "PATH=VALUE", add_member, NULL,
	    "the JSON body has this value there, as in .items[0].id=17; can be repeated",
	    .many = true, .common = true },
	{ 'H', "header", "NAME=VALUE", add_header, NULL,
	    "a header or property has this value; can be repeated",
	    .many = true, .common = true },
	{ 0, "judge", "COMMAND", set_judge, NULL, "COMMAND decides on it: 0 is yes, 1 is no", .common = true },
	{ 0 }
};

static const char *
add(const struct trait *t)
{
	struct trait *all = reallocarray(traits.all, traits.count + 1, sizeof *all);

	if (all == NULL)
		return opt_no_memory;
	all[traits.count++] = *t;
	traits.all = all;
	return NULL;
}

static const char *
set_body(const struct opt *o, char *arg)
{
	(void)o;
	return add(&(struct trait){ TRAIT_BODY, "body", .value = rmq_bytes(arg) });
}

/* A copy of the name, and where the value begins.  NULL, or what is wrong. */
static const char *
split(const char *pair, const char *needs, char **name, const char **value)
{
	size_t len = strcspn(pair, "=");

	*name = NULL;
	if (pair[len] == '\0' || len == 0)
		return needs;
	*value = pair + len + 1;
	return (*name = strndup(pair, len)) != NULL ? NULL : opt_no_memory;
}

/* What is no JSON is a string. */
static const char *
read_value(const char *text, json_t **value)
{
	if ((*value = member_read(rmq_bytes(text))) == NULL && errno != ENOMEM)
		*value = json_string(text);
	if (*value == NULL)
		return errno == ENOMEM ? opt_no_memory : "neither JSON nor UTF-8";
	return NULL;
}

static const char *
add_member(const struct opt *o, char *arg)
{
	static const char needs[] = "needs PATH=VALUE, with a path like .items[0].id";
	struct trait t = { TRAIT_MEMBER };
	char *path;
	const char *value, *wrong = split(arg, needs, &path, &value);

	(void)o;
	t.name = path;
	if (wrong == NULL && !member_is_path(path))
		wrong = needs;
	if (wrong == NULL)
		wrong = read_value(value, &t.json);
	if (wrong == NULL) {
		t.value = rmq_bytes(json_dumps(t.json, SHOWN));
		wrong = t.value.data != NULL ? add(&t) : opt_no_memory;
	}
	if (wrong != NULL)
		free(path);
	return wrong;
}

static const char *
add_header(const struct opt *o, char *arg)
{
	struct trait t = { TRAIT_HEADER };
	char *name;
	const char *value, *wrong = split(arg, "needs NAME=VALUE", &name, &value);

	(void)o;
	if (wrong == NULL)
		wrong = field_find(&t.field, name);
	if (wrong == NULL) {
		t.name = name;
		t.value = rmq_bytes(value);
		wrong = add(&t);
	}
	if (wrong != NULL)
		free(name);
	return wrong;
}

static const char *
set_judge(const struct opt *o, char *arg)
{
	(void)o;
	if (words_are_none(arg))
		return "not a command";
	traits.judge = arg;
	return add(&(struct trait){ TRAIT_JUDGE, "judge", .value = rmq_bytes(arg) });
}

static bool
have(enum trait_kind kind)
{
	for (size_t i = 0; i < traits.count; i++)
		if (traits.all[i].kind == kind)
			return true;
	return false;
}

const struct traits *
traits_given(void)
{
	struct trait key = { TRAIT_HEADER, "routing-key" }, body = { TRAIT_BODY, "body" };

	field_find(&key.field, key.name);
	if (add(&key) != NULL || (!have(TRAIT_BODY) && add(&body) != NULL))
		tool_fail(EX_OSERR, "cannot expect a message: out of memory");
	return &traits;
}

/* With a NUL behind it, so that even nothing lies somewhere. */
static void
put(struct rmq_buffer *to, struct rmq_bytes text)
{
	if (!rmq_buffer_add(to, text.data, text.len) || !rmq_buffer_add(to, "", 1))
		tool_fail(EX_OSERR, "cannot look at a message: out of memory");
	to->len--;
}

static enum finding
look_at_member(const struct trait *t, json_t *body, struct rmq_buffer *came)
{
	json_t *value = body != NULL ? member_find(body, t->name) : NULL;
	char *text;

	if (value == NULL)
		return FOUND_NOTHING;
	if ((text = json_dumps(value, SHOWN)) == NULL)
		tool_fail(EX_OSERR, "cannot look at a message: out of memory");
	put(came, rmq_bytes(text));
	free(text);
	return member_same(value, t->json) ? FOUND_SAME : FOUND_OTHER;
}

static enum finding
look_at_ruling(const struct trait *t, const struct ruling *ruling, struct rmq_buffer *came)
{
	if (ruling == NULL)
		return FOUND_NOT_ASKED;
	put(came, ruling->fits ? t->value : ruling->said);
	if (ruling->fits)
		return FOUND_SAME;
	return came->len > 0 ? FOUND_OTHER : FOUND_NOTHING;
}

enum finding
trait_look(const struct trait *t, const struct arrival *a, struct rmq_buffer *came)
{
	struct rmq_bytes text = a->delivery->body;

	if (t->kind == TRAIT_MEMBER)
		return look_at_member(t, a->json, came);
	if (t->kind == TRAIT_JUDGE)
		return look_at_ruling(t, a->ruling, came);
	if (t->kind == TRAIT_HEADER)
		text = field_text(&t->field, a->properties, a->delivery);
	if (text.data == NULL && t->kind == TRAIT_HEADER)
		return FOUND_NOTHING;
	put(came, text);
	if (t->value.data == NULL || (text.len == t->value.len && memcmp(came->data, t->value.data, text.len) == 0))
		return FOUND_SAME;
	return FOUND_OTHER;
}
