/* SPDX-License-Identifier: MIT */
/* See walk.h. */

#include <string.h>

#include <rmq.h>

#include "management/matching.h"
#include "management/text.h"
#include "queue/info/objects.h"
#include "queue/info/report.h"
#include "queue/info/walk.h"
#include "queue/row.h"
#include "queue/statistics.h"

enum { MAX_STEPS = 500, KEY_BYTES_PER_COMPARISON = 32 };

/* A queue or exchange that the message has passed, with the routing key that it has on leaving. */
struct hop {
	const struct hop *previous;
	const char	*name;
	bool		 is_queue;
	struct walk_key	 key;
	bool		 at_least_once;	/* the last queue on the path dead-letters at least once */
};

static struct dlx_result leave_queue(struct walk *w, const json_t *queue, struct hop hop);
static struct dlx_result enter_exchange(struct walk *w, const struct hop *from, const char *name);

static void
collect(struct walk *w, const char *type, const char *name, const char *key)
{
	char id[1024];

	if (w->destinations == NULL)
		return;
	snprintf(id, sizeof id, "%s %zu %s%s", type, strlen(name), name, key != NULL ? key : "");
	if (json_object_get(w->destinations, id) == NULL)
		text_set(w->destinations, id, walk_destination(type, name, key));
}

json_t *
walk_destination(const char *type, const char *name, const char *key)
{
	return json_pack("{s:s,s:s,s:o}", "type", type, "name", name,
	    "routing_key", key != NULL ? json_string(key) : json_false());
}

/* Returns a queue's counts and settings as a report.  It is cached in the row, since results point to its names. */
static const json_t *
describe_queue(json_t *row)
{
	struct row counts = row_from_api(text_member(row, "name"), row);
	json_t *queue = json_object_get(row, "report");

	if (queue == NULL) {
		text_set(row, "report", queue = row_json(&counts));
		info_add_settings(queue, row);
	}
	return queue;
}

static struct dlx_result
enter_queue(struct walk *w, const struct hop *from, const char *name)
{
	bool is_origin = strcmp(name, text_member(w->report, "queue")) == 0;
	unsigned version = objects_release();
	json_t *row = objects_queue(name);
	const json_t *queue, *full;

	for (const struct hop *hop = from; hop != NULL; hop = hop->previous)
		if (hop->is_queue && strcmp(hop->name, name) == 0 && !(is_origin && w->rejected))
			return (struct dlx_result){ DLX_UNROUTED, DLX_CYCLE, name };
	if (json_is_false(row))
		return (struct dlx_result){ DLX_UNROUTED, DLX_NO_QUEUE, name };
	if (json_is_null(row) || statistics_is_down(row))
		return (struct dlx_result){ DLX_ANY, DLX_UNKNOWN_QUEUE, name };
	if (info_has_type(row, "stream") && !from->at_least_once && version != 0 && version < RMQ_VERSION(3, 12))
		return (struct dlx_result){ DLX_DROPPED, DLX_OLD_STREAM, name };
	queue = is_origin ? w->report : describe_queue(row);
	full = info_is_full(queue, row);
	if (!json_is_false(full))
		return (struct dlx_result){ DLX_ANY, json_is_true(full) ? DLX_FULL : DLX_UNKNOWN_QUEUE, name };
	if (w->follow_ttl && !is_origin && info_has_limit(queue, "message-ttl") && !info_has_type(queue, "stream"))
		return leave_queue(w, queue, (struct hop){ from, name, true, .key = from->key });
	return (struct dlx_result){ DLX_ARRIVES, DLX_NO_REASON, name };
}

/* The default exchange routes nothing when it is used as an alternate exchange. */
static struct dlx_result
follow_alternate(struct walk *w, const struct hop *hop, const json_t *exchange)
{
	const json_t *source = json_object_get(exchange, "arguments");
	const char *policy = text_member(exchange, "policy"), *name;

	if (json_object_get(source, "alternate-exchange") == NULL && *policy != '\0' &&
	    (source = objects_policy_definition("policies", policy)) == NULL)
		return (struct dlx_result){ DLX_ANY, DLX_UNKNOWN_EXCHANGE, hop->name };
	if (*(name = text_member(source, "alternate-exchange")) == '\0')
		return (struct dlx_result){ DLX_UNROUTED, DLX_NO_BINDING, hop->name };
	if (hop->previous->is_queue)
		collect(w, "alternate", name, NULL);
	return enter_exchange(w, hop, name);
}

/* The alternate exchange gets a message only if no binding matches, wherever the matching ones lead. */
static struct dlx_result
follow_bindings(struct walk *w, const struct hop *hop, const json_t *exchange, const json_t *bindings)
{
	const struct matching_message message = { .key = hop->key.text, .is_pattern = hop->key.is_pattern };
	struct dlx_result certain = { 0 }, possible = { 0 }, next;
	const json_t *binding;
	size_t i;

	json_array_foreach(bindings, i, binding) {
		enum matching match = matching_test(text_member(exchange, "type"), binding, message);
		const char *target = text_member(binding, "destination"), *kind;

		if (match == MATCHING_NEVER)
			continue;
		kind = text_member(binding, "destination_type");
		if (hop->previous->is_queue)
			collect(w, kind, target, text_member(binding, "routing_key"));
		if (!matching_knows_type(text_member(exchange, "type")))
			next = (struct dlx_result){ DLX_ANY, DLX_UNKNOWN_TYPE, hop->name };
		else if (certain.outcomes == DLX_ARRIVES)	/* arrival is certain: skip further API requests */
			continue;
		else if (strcmp(kind, "queue") == 0)
			next = enter_queue(w, hop, target);
		else
			next = enter_exchange(w, hop, target);
		if (match == MATCHING_ALWAYS)
			certain = dlx_result_of_both(certain, next);
		else
			possible = dlx_result_of_either(possible, next, hop->name);
	}
	if (certain.outcomes == 0)
		return dlx_result_of_either(possible, follow_alternate(w, hop, exchange), hop->name);
	return dlx_result_of_either(certain, dlx_result_of_both(certain, possible), hop->name);
}

static struct dlx_result
enter_exchange(struct walk *w, const struct hop *from, const char *name)
{
	const struct hop here = { from, name, false, from->key, from->at_least_once };
	const json_t *exchange = objects_exchange(name);

	for (const struct hop *hop = from; !hop->is_queue; hop = hop->previous)
		if (strcmp(hop->name, name) == 0)
			return (struct dlx_result){ DLX_UNROUTED, DLX_EXCHANGE_LOOP, name };
	if (++w->steps > MAX_STEPS || *w->budget <= 0)
		return (struct dlx_result){ DLX_ANY, DLX_TOO_COMPLEX, name };
	if (json_is_false(exchange))
		return (struct dlx_result){ DLX_UNROUTED, DLX_NO_EXCHANGE, name };
	if (json_is_null(exchange) || json_is_null(objects_bindings(name)))
		return (struct dlx_result){ DLX_ANY, DLX_UNKNOWN_EXCHANGE, name };
	*w->budget -= (long)(json_array_size(objects_bindings(name)) *
	    (1 + strlen(here.key.text) / KEY_BYTES_PER_COMPARISON));
	return follow_bindings(w, &here, exchange, objects_bindings(name));
}

static struct dlx_result
enter_default_exchange(struct walk *w, const struct hop *from)
{
	if (from->key.is_pattern)
		return (struct dlx_result){ DLX_ANY, DLX_BY_MESSAGE, "amq.default" };
	if (json_is_object(objects_queue(from->key.text)))
		collect(w, "queue", from->key.text, NULL);
	return enter_queue(w, from, from->key.text);
}

/*
 * Follows a message that a queue dead-letters.  At-least-once dead-lettering keeps what it cannot route, but takes
 * effect only together with reject-publish.
 */
static struct dlx_result
leave_queue(struct walk *w, const json_t *queue, struct hop hop)
{
	const char *exchange = json_string_value(info_setting(queue, "dead-letter-exchange"));
	const char *key = json_string_value(info_setting(queue, "dead-letter-routing-key"));
	struct dlx_result result;

	if (exchange == NULL)
		return (struct dlx_result){ DLX_DROPPED, DLX_EXPIRES, hop.name };
	if (key != NULL)
		hop.key = (struct walk_key){ key, false };
	hop.at_least_once = info_has_type(queue, "quorum") && info_rejects_publishes(queue) &&
	    info_setting_is(queue, "dead-letter-strategy", "at-least-once");
	result = *exchange != '\0' ? enter_exchange(w, &hop, exchange) : enter_default_exchange(w, &hop);
	if (result.outcomes & DLX_UNROUTED)
		result.outcomes = (result.outcomes - DLX_UNROUTED) | (hop.at_least_once ? DLX_HELD : DLX_DROPPED);
	return result;
}

struct dlx_result
walk_dead_letter(struct walk walk, struct walk_key key)
{
	const char *name = text_member(walk.report, "queue");
	struct dlx_result result = leave_queue(&walk, walk.report, (struct hop){ NULL, name, true, .key = key });

	return info_knows_settings(walk.report) ? result : (struct dlx_result){ DLX_ANY, DLX_UNKNOWN_QUEUE, name };
}
