/* SPDX-License-Identifier: MIT */
/*
 * See prediction.h.  Each exchange is visited once.  Its entry in p->reached is a copy with these further members:
 *
 *	unmatched	the bindings that do not match
 *	matches_none	true if no binding matches
 *	alternate	the binding that stands for its alternate exchange
 *	sources		the names of the exchanges from which the message came
 *	may_deliver	true unless the message certainly reaches no queue from here
 */

#include <stdlib.h>
#include <string.h>

#include "exchange/prediction.h"
#include "management/matching.h"
#include "management/text.h"
#include "tool/tool.h"

enum { MAX_UNMATCHED = 10 };

static bool
leads_to(const json_t *binding, const char *type)
{
	return strcmp(text_member(binding, "destination_type"), type) == 0;
}

static void
add_to(json_t *exchange, const char *list, json_t *value)
{
	text_append(json_object_get(exchange, list), json_incref(value));
}

static void
add_note(json_t *exchange, const json_t *binding, json_t *note)
{
	json_t *branch = text_check(binding != NULL ? json_deep_copy(binding) : json_object());

	text_set(branch, "note", note);
	text_append(json_object_get(exchange, "bindings"), branch);
}

static void
doubt(struct prediction *p, json_t *exchange, const char *reason, const char *detail)
{
	tool_warn("warning: cannot tell where exchange '%s' routes the message: %s: %s",
	    text_member(exchange, "exchange"), reason, detail);
	add_note(exchange, NULL, json_sprintf("unknown: %s", reason));
	text_set(exchange, "may_deliver", json_true());
	p->is_uncertain = true;
}

/* Returns the exchange's entry in p->reached, or NULL if it is missing.  A new entry is also added to `pending'. */
static json_t *
reach(struct prediction *p, json_t *pending, const char *name)
{
	json_t *exchange = json_object_get(p->exchanges, name);

	if (exchange != NULL && json_object_get(p->reached, name) == NULL) {
		text_set(p->reached, name, exchange = json_copy(exchange));
		text_set(exchange, "bindings", json_array());
		text_set(exchange, "unmatched", json_array());
		text_set(exchange, "sources", json_array());
		text_append(pending, json_incref(exchange));
	}
	return json_object_get(p->reached, name);
}

static void
follow_binding(struct prediction *p, json_t *pending, json_t *exchange, json_t *binding)
{
	const char *name = text_member(binding, "destination");
	json_t *next;

	if (leads_to(binding, "queue")) {
		text_set(p->queues, name, json_true());
		text_set(exchange, "may_deliver", json_true());
	} else if ((next = reach(p, pending, name)) != NULL) {
		add_to(next, "sources", json_object_get(exchange, "exchange"));
	}
}

static enum matching
match_any_key(const struct prediction *p, const json_t *exchange, const json_t *binding)
{
	enum matching match = MATCHING_NEVER;

	for (size_t i = 0; i < json_array_size(p->keys) && match == MATCHING_NEVER; i++)
		match = matching_test(text_member(exchange, "type"), binding, (struct matching_message){
		    .key = json_string_value(json_array_get(p->keys, i)), .headers = p->headers });
	return match;
}

static void
add_remark(json_t *binding, const json_t *headers)
{
	char *text = matching_explain_headers(json_object_get(binding, "arguments"), headers);

	if (*text != '\0')
		text_set(binding, "remark", json_sprintf("(%s)", text));
	free(text);
}

/* The alternate exchange gets the message only if no binding matches, wherever the matching ones lead. */
static void
visit(struct prediction *p, json_t *pending, json_t *exchange)
{
	const char *name = text_member(exchange, "exchange"), *type = text_member(exchange, "type");
	size_t counts[MATCHING_ALWAYS + 1] = { 0 }, i;
	json_t *binding, *alternate = NULL;
	enum matching match;

	json_array_foreach(json_object_get(json_object_get(p->exchanges, name), "bindings"), i, binding) {
		if (leads_to(binding, "alternate")) {
			text_set(exchange, "alternate", json_incref(alternate = binding));
			continue;
		}
		if (strcmp(type, "headers") == 0)
			add_remark(binding, p->headers);
		counts[match = match_any_key(p, exchange, binding)]++;
		if (match == MATCHING_MAYBE)
			add_note(exchange, binding, json_string("may match:"));
		else
			add_to(exchange, match == MATCHING_ALWAYS ? "bindings" : "unmatched", binding);
		if (match == MATCHING_ALWAYS)
			follow_binding(p, pending, exchange, binding);
	}
	if (matching_knows_type(type) && counts[MATCHING_ALWAYS] + counts[MATCHING_MAYBE] == 0)
		text_set(exchange, "matches_none", json_true());
	if (!matching_knows_type(type))
		doubt(p, exchange, "its type is not direct, fanout, topic or headers", type);
	else if (counts[MATCHING_MAYBE] > 0)
		doubt(p, exchange, "a header's type decides", "the management API does not show the types in bindings");
	else if (counts[MATCHING_ALWAYS] == 0 && alternate != NULL)
		follow_binding(p, pending, exchange, alternate);
	else if (counts[MATCHING_ALWAYS] == 0 && json_object_get(exchange, "policy_error") != NULL)
		doubt(p, exchange, "its policy cannot be read", text_member(exchange, "policy_error"));
}

/* Sets "may_deliver" on every exchange from which the message can reach an exchange that has it set. */
static void
mark_sources(json_t *reached)
{
	json_t *pending = text_check(json_array()), *exchange, *source;
	const char *name;
	size_t i, k;

	json_object_foreach(reached, name, exchange)
		if (text_is_true(exchange, "may_deliver"))
			text_append(pending, json_incref(exchange));
	json_array_foreach(pending, i, exchange)
		json_array_foreach(json_object_get(exchange, "sources"), k, source) {
			source = json_object_get(reached, json_string_value(source));
			if (!text_is_true(source, "may_deliver"))
				text_append(pending, json_incref(source));
			text_set(source, "may_deliver", json_true());
		}
	json_decref(pending);
}

static size_t
common_prefix(const json_t *binding, const char *key)
{
	const char *bound = text_member(binding, "routing_key");
	size_t len = 0;

	while (key[len] != '\0' && key[len] == bound[len])
		len++;
	return len;
}

/*
 * Lists bindings that do not match.  Those whose keys begin like the routing key come first, since the intended binding
 * is likely among them.
 */
static void
show_unmatched(json_t *exchange, const char *key, bool all)
{
	json_t *unmatched = json_object_get(exchange, "unmatched");

	for (int shown = 0; shown < MAX_UNMATCHED && json_array_size(unmatched) > 0; shown++) {
		size_t best = 0;

		for (size_t i = 1; i < json_array_size(unmatched); i++)
			if (common_prefix(json_array_get(unmatched, i), key) >
			    common_prefix(json_array_get(unmatched, best), key))
				best = i;
		add_note(exchange, json_array_get(unmatched, best), json_string("unmatched:"));
		json_array_remove(unmatched, best);
	}
	for (size_t i = 0; all && i < json_array_size(unmatched); i++)
		add_note(exchange, json_array_get(unmatched, i), json_string("unmatched:"));
	if (!all && json_array_size(unmatched) > 0)
		add_note(exchange, NULL, json_sprintf("unmatched: %zu more", json_array_size(unmatched)));
}

/* Adds the unmatched bindings or their number.  If the message reaches no queue from here, a note says why. */
static void
explain(json_t *exchange, const char *key, bool verbose)
{
	json_t *alternate = json_object_get(exchange, "alternate");
	bool has_match = !text_is_true(exchange, "matches_none");
	bool is_default = *text_member(exchange, "exchange") == '\0';
	size_t unmatched = json_array_size(json_object_get(exchange, "unmatched"));

	if (has_match && text_is_true(exchange, "may_deliver")) {
		if (verbose)
			show_unmatched(exchange, key, true);
		else if (unmatched > 0 && !is_default)
			add_note(exchange, NULL, json_sprintf("unmatched: %zu (list with -v)", unmatched));
		return;
	}
	if (has_match && alternate != NULL)
		add_note(exchange, NULL, json_sprintf("alternate %s is not used: a binding matches, but leads to "
		    "no queue", text_member(alternate, "destination")));
	else if (has_match)
		add_note(exchange, NULL, json_string("the matching bindings lead to no queue"));
	else if (is_default)
		add_note(exchange, NULL, json_string("no queue has the key as its name"));
	else
		add_note(exchange, NULL, json_string(unmatched > 0 ? "no binding matches" : "it has no bindings"));
	show_unmatched(exchange, key, verbose);
	if (!has_match && alternate != NULL)
		add_to(exchange, "bindings", alternate);
}

void
prediction_make(struct prediction *p, const char *name)
{
	json_t *pending = text_check(json_array()), *exchange;
	size_t i;

	p->reached = text_check(json_object());
	p->queues = text_check(json_object());
	reach(p, pending, name);
	json_array_foreach(pending, i, exchange)
		visit(p, pending, exchange);
	mark_sources(p->reached);
	json_array_foreach(pending, i, exchange)
		explain(exchange, json_string_value(json_array_get(p->keys, 0)), p->verbose);
	json_decref(pending);
}
