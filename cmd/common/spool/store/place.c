/* SPDX-License-Identifier: MIT */
/* See place.h. */
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "spool/store/place.h"

static const char *const routes[] = { [ROUTE_YES] = "required", [ROUTE_NO] = "any", [ROUTE_WARN] = "wanted", NULL };
static const char *const ways[] = {
	[RMQ_FIND_OR_MAKE] = "find-or-make", [RMQ_MAKE_OR_FIND] = "make-or-find", [RMQ_FIND] = "find",
	[RMQ_MAKE] = "make", [RMQ_MAKE_IF_ALLOWED] = "make-if-allowed", [RMQ_ASSUME] = "assume", NULL
};

static json_t *
arguments_json(const struct rmq_table *arguments)
{
	struct rmq_buffer text = { 0 };
	json_t *json = NULL;

	if (arguments == NULL)
		return json_object();
	if (rmq_table_json(arguments, &text))
		json = json_loadb(text.data, text.len, 0, NULL);
	rmq_buffer_free(&text);
	return json;
}

/* What is not declared makes no difference. */
static json_t *
place_json(const struct place *p)
{
	const struct rmq_exchange *x = &p->exchange;
	const struct rmq_queue *q = &p->queue;

	if (q->name != NULL && q->declare != RMQ_ASSUME)
		return json_pack("{s:s, s:s, s:s, s:b, s:b, s:o}", "route", routes[p->route], "queue", q->name,
		    "declare", ways[q->declare], "exclusive", q->exclusive, "denied_will_do", q->denied_will_do,
		    "arguments", arguments_json(q->arguments));
	if (x->name != NULL && x->declare != RMQ_ASSUME)
		return json_pack("{s:s, s:s, s:s, s:s, s:b, s:o}", "route", routes[p->route], "exchange", x->name,
		    "type", x->type != NULL ? x->type : "", "declare", ways[x->declare], "durable", x->durable,
		    "arguments", arguments_json(x->arguments));
	return json_pack("{s:s}", "route", routes[p->route]);
}

bool
place_write(const struct place *p, struct rmq_buffer *to)
{
	json_t *json = place_json(p);
	char *text = json != NULL ? json_dumps(json, JSON_COMPACT | JSON_PRESERVE_ORDER) : NULL;
	bool ok = text != NULL && rmq_buffer_add(to, text, strlen(text));

	free(text);
	json_decref(json);
	return ok;
}

static bool
find_word(const char *const *words, const char *word, int *place, struct rmq_error *why)
{
	for (*place = 0; words[*place] != NULL; ++*place)
		if (strcmp(words[*place], word) == 0)
			return true;
	return rmq_fail(why, RMQ_BAD_RECORD, 0, "unknown value '%s'", word);
}

/* Each value as the text that it was, which has the types of AMQP. */
static bool
read_arguments(json_t *json, struct rmq_table *to, struct rmq_error *why)
{
	const char *name;
	json_t *value;

	json_object_foreach(json, name, value) {
		char *text = json_dumps(value, JSON_ENCODE_ANY);
		bool ok = text != NULL && rmq_table_set(to, name, RMQ_JSON, text, why);

		free(text);
		if (!ok)
			return rmq_fail(why, RMQ_SYSTEM, 0, "out of memory");
	}
	return true;
}

static bool
declare(json_t *json, struct rmq_table *arguments, struct rmq *mq, int *route, struct rmq_error *why)
{
	const char *how = "assume", *wish = "", *queue = NULL, *exchange = NULL, *type = "";
	int way, exclusive = 0, denied_will_do = 0, durable = 0;
	json_t *given = NULL;
	json_error_t e;

	if (json_unpack_ex(json, &e, JSON_STRICT, "{s:s, s?s, s?s, s?s, s?s, s?b, s?b, s?b, s?o}", "route", &wish,
		"queue", &queue, "exchange", &exchange, "type", &type, "declare", &how, "exclusive", &exclusive,
		"denied_will_do", &denied_will_do, "durable", &durable, "arguments", &given) == -1)
		return rmq_fail(why, RMQ_BAD_RECORD, 0, "%s", e.text);
	if (!find_word(routes, wish, route, why) || !find_word(ways, how, &way, why) ||
	    !read_arguments(given, arguments, why))
		return false;
	if (queue != NULL)
		rmq_declare_queue(mq, &(struct rmq_queue){ .name = queue, .declare = (enum rmq_declare)way,
			.exclusive = exclusive, .denied_will_do = denied_will_do, .arguments = arguments });
	if (exchange != NULL)
		rmq_declare_exchange(mq, &(struct rmq_exchange){ .name = exchange, .type = type,
			.declare = (enum rmq_declare)way, .durable = durable, .arguments = arguments });
	return true;
}

bool
place_declare(struct rmq_bytes text, struct rmq *mq, enum route *route, struct rmq_error *why)
{
	struct rmq_table *arguments = rmq_table_new();
	int wish = ROUTE_YES;
	json_error_t e;
	json_t *json = json_loadb(text.data, text.len, JSON_REJECT_DUPLICATES, &e);
	bool ok;

	*why = (struct rmq_error){ 0 };
	if (arguments == NULL)
		ok = rmq_fail(why, RMQ_SYSTEM, 0, "out of memory");
	else if (json == NULL)
		ok = rmq_fail(why, RMQ_BAD_RECORD, 0, "%s", e.text);
	else
		ok = declare(json, arguments, mq, &wish, why);
	*route = (enum route)wish;
	rmq_table_free(arguments);
	json_decref(json);
	return ok;
}
