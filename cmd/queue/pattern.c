/* SPDX-License-Identifier: MIT */
/* See pattern.h. */

#include <stdlib.h>
#include <string.h>

#include "loop/status.h"
#include "management/api.h"
#include "management/http.h"
#include "management/lookup.h"
#include "management/pages.h"
#include "management/text.h"
#include "message/name.h"
#include "queue/pattern.h"
#include "tool/glob.h"
#include "tool/tool.h"

#define QUERY "disable_stats=true&columns=vhost,name,type,exclusive"

enum { PROBE_MS = 1000 };

enum queue_operand { OPERAND_NAME, OPERAND_GLOB, OPERAND_UNANSWERED };

static void
add(struct selection *selection, const char *name, const json_t *row)
{
	const char *type = text_member(row, "type");
	struct selected_queue *queues = selection->queues;

	queues = text_check(reallocarray(queues, selection->count + 1, sizeof *queues));
	queues[selection->count++] = (struct selected_queue){ name, row != NULL,
	    strcmp(type, "classic") == 0 ? RMQ_QUEUE_CLASSIC : strcmp(type, "quorum") == 0 ? RMQ_QUEUE_QUORUM :
	    strcmp(type, "stream") == 0 ? RMQ_QUEUE_STREAM : RMQ_QUEUE_UNKNOWN };
	selection->queues = queues;
}

/*
 * Decides whether an operand is a queue's name or a glob.  The management API is asked first, because the broker logs
 * an error when AMQP asks for a missing queue.  Without the API, a name must still work, and brackets alone are more
 * likely part of a missing queue's name than a glob.
 */
static enum queue_operand
classify(struct order_session *s, const char *operand)
{
	struct rmq_error error = { 0 };
	struct rmq_event e;
	json_t *row = NULL;

	if (!glob_has_wildcard(operand))
		return OPERAND_NAME;
	if (!s->connected && !order_await(s, RMQ_READY, -1, &e))
		return OPERAND_UNANSWERED;
	if (api_open_optional(&s->config, s->deadline) && http_available())
		row = api_find("queues", operand, QUERY, PROBE_MS, &error);
	json_decref(row);
	if (row != NULL || (error.code == HTTP_NOT_FOUND && lookup_is_available()))	/* 404 can also mean denied */
		return row != NULL ? OPERAND_NAME : OPERAND_GLOB;
	rmq_look_at_queue(s->mq, operand);
	if (!order_answer(s, &e))
		return OPERAND_UNANSWERED;
	if (e.code != REPLY_NOT_FOUND && e.code != REPLY_ACCESS_REFUSED)
		return OPERAND_NAME;
	if (strpbrk(operand, "*?") != NULL)
		return OPERAND_GLOB;
	tool_warn("warning: '%s' is taken as a name, because a pattern needs the management API", operand);
	return OPERAND_NAME;
}

/* Records a name, and returns a copy that lives as long as the selection; NULL if it was recorded before. */
static const char *
record(struct selection *selection, const char *name)
{
	if (json_object_get(selection->matches, name) != NULL)
		return NULL;
	if (json_object_set_new(selection->matches, name, json_null()) == -1)
		text_check(NULL);
	return json_object_iter_key(json_object_iter_at(selection->matches, name));
}

/* Adds the queues that match a glob.  A queue of exactly that name wins; a proxy can hide it from api_find(). */
static void
expand(struct selection *selection, const char *glob)
{
	json_t *rows = pages_match("queues", QUERY, glob), *row;
	const char *name, *copy;
	bool matched = false;

	if (json_object_get(rows, glob) != NULL)
		json_object_clear(rows);
	json_object_foreach(rows, name, row) {
		if (json_is_true(json_object_get(row, "exclusive")))
			continue;
		matched = true;
		if ((copy = record(selection, name)) != NULL)
			add(selection, copy, row);
	}
	if (!matched)
		add(selection, glob, NULL);
	json_decref(rows);
}

bool
pattern_select(struct order_session *s, char **operands, struct selection *selection)
{
	json_decref(selection->matches);
	selection->matches = text_check(json_object());
	selection->count = 0;
	for (char **operand = operands; *operand != NULL; operand++) {
		if (glob_has_wildcard(*operand))
			name_strip(*operand);
		record(selection, *operand);
	}
	for (; *operands != NULL; operands++) {
		enum queue_operand kind = classify(s, *operands);

		if (kind == OPERAND_UNANSWERED)
			return false;
		if (kind == OPERAND_GLOB) {
			api_open_with(&s->config, s->deadline);
			expand(selection, *operands);
		} else {
			add(selection, *operands, NULL);
		}
	}
	return true;
}
