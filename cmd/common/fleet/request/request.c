/* SPDX-License-Identifier: MIT */
/* See request.h. */
#include <jansson.h>
#include <stdio.h>
#include <string.h>

#include "fleet/request/request.h"
#include "message/name.h"
#include "tool/glob.h"

#define PREFIX "fleet."
enum { LONGEST_FLEET = NAME_BYTES - (sizeof PREFIX - 1), LONGEST_PATTERN = 300 };

const char *const request_orders[] = {
	[REQUEST_LIST] = "list", [REQUEST_PAUSE] = "pause", [REQUEST_RESUME] = "resume", [REQUEST_DRAIN] = "drain",
	NULL
};

/* What people select by, and the member of a worker's answer that has it. */
static const struct {
	const char	*name, *member;
} traits[] = {
	{ "host", "host" }, { "pid", "pid" }, { "queue", "queues" }, { "state", "state" }, { "health", "health" }
};

const char *
request_fleet(const struct opt *o, char *arg)
{
	size_t len = strlen(arg);

	if (len == 0 || len > LONGEST_FLEET)
		return "must have 1 to 249 bytes";
	return name_set(o, arg);
}

const char *
request_exchange(const char *fleet)
{
	static char name[NAME_BYTES + 1];

	snprintf(name, sizeof name, PREFIX "%s", fleet);
	return name;
}

/* The member that text names, before its "="; NULL: it names none. */
static const char *
member_of(const char *text)
{
	size_t len = strcspn(text, "=");

	if (text[len] == '\0' || strlen(text) > LONGEST_PATTERN)
		return NULL;
	for (size_t i = 0; i < sizeof traits / sizeof *traits; i++)
		if (strlen(traits[i].name) == len && memcmp(traits[i].name, text, len) == 0)
			return traits[i].member;
	return NULL;
}

const char *
request_select(const struct opt *o, char *arg)
{
	if (member_of(arg) == NULL || !rmq_utf8(rmq_bytes(arg)))
		return "must be host=, pid=, queue=, state= or health=, with a name or pattern";
	if (((const struct opt_list *)o->to)->count >= REQUEST_MAX_PATTERNS)
		return "can be given 100 times at most";
	return glob_problem(arg) != NULL ? glob_problem(arg) : opt_strings(o, arg);
}

char *
request_write(enum request_order order, const struct opt_list *select)
{
	json_t *patterns = json_array(), *request;
	char *text = NULL;

	for (size_t i = 0; i < select->count; i++)
		if (json_array_append_new(patterns, json_string(select->items[i])) == -1) {
			json_decref(patterns);
			return NULL;
		}
	request = json_pack("{s:s, s:o}", "order", request_orders[order], "select", patterns);
	if (request != NULL)
		text = json_dumps(request, JSON_COMPACT);
	json_decref(request);
	return text;
}

json_t *
request_read(struct rmq_bytes body, enum request_order *order)
{
	json_t *request = body.len > 0 ? json_loadb(body.data, body.len, JSON_REJECT_DUPLICATES, NULL) : NULL;
	const char *word = json_string_value(json_object_get(request, "order"));

	for (int i = 0; word != NULL && request_orders[i] != NULL; i++)
		if (strcmp(request_orders[i], word) == 0) {
			*order = (enum request_order)i;
			return request;
		}
	json_decref(request);
	return NULL;
}

static bool
is_like(const json_t *value, const char *pattern)
{
	char number[24];
	size_t i;
	json_t *item;

	if (json_is_string(value))
		return glob_matches_once(rmq_bytes(json_string_value(value)), pattern);
	if (json_is_integer(value)) {
		snprintf(number, sizeof number, "%" JSON_INTEGER_FORMAT, json_integer_value(value));
		return glob_matches_once(rmq_bytes(number), pattern);
	}
	json_array_foreach(value, i, item)
		if (json_is_string(item) && glob_matches_once(rmq_bytes(json_string_value(item)), pattern))
			return true;
	return false;
}

/* Who does not understand a pattern is not meant: it could be there to spare him. */
bool
request_fits(const json_t *request, const json_t *worker)
{
	const json_t *patterns = json_object_get(request, "select");
	const char *text, *member;
	size_t i;
	json_t *item;

	if (patterns != NULL && !json_is_array(patterns))
		return false;
	json_array_foreach(patterns, i, item) {
		text = json_string_value(item);
		member = text != NULL ? member_of(text) : NULL;
		if (member == NULL || !is_like(json_object_get(worker, member), strchr(text, '=') + 1))
			return false;
	}
	return true;
}
