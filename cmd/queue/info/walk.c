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

/* An element of the path so far, with the key under which the message leaves it. */
struct hop {
	const struct hop *previous;
	const char	*name;
	bool		 is_queue;
	struct walk_key	 key;
	bool		 at_least_once;	/* the strategy of the last queue */
};

static struct fate leave_queue(struct walk *w, const json_t *queue, struct hop hop);
static struct fate enter_exchange(struct walk *w, const struct hop *from, const char *name);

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

/* A queue's counts and settings in the form of a report.  It is cached in the row, since fates borrow its names. */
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

static struct fate
enter_queue(struct walk *w, const struct hop *from, const char *name)
{
	bool is_origin = strcmp(name, text_member(w->report, "queue")) == 0;
	unsigned version = objects_release();
	json_t *row = objects_queue(name);
	const json_t *queue, *full;

	for (const struct hop *hop = from; hop != NULL; hop = hop->previous)
		if (hop->is_queue && strcmp(hop->name, name) == 0 && !(is_origin && w->rejected))
			return (struct fate){ FATE_UNROUTED, FATE_CYCLE, name };
	if (json_is_false(row))
		return (struct fate){ FATE_UNROUTED, FATE_NO_QUEUE, name };
	if (json_is_null(row) || statistics_is_down(row))
		return (struct fate){ FATE_ANY, FATE_UNKNOWN_QUEUE, name };
	if (info_has_type(row, "stream") && !from->at_least_once && version != 0 && version < RMQ_VERSION(3, 12))
		return (struct fate){ FATE_DROPPED, FATE_OLD_STREAM, name };
	queue = is_origin ? w->report : describe_queue(row);
	full = info_is_full(queue, row);
	if (!json_is_false(full))
		return (struct fate){ FATE_ANY, json_is_true(full) ? FATE_FULL : FATE_UNKNOWN_QUEUE, name };
	if (w->follow_ttl && !is_origin && info_has_limit(queue, "message-ttl") && !info_has_type(queue, "stream"))
		return leave_queue(w, queue, (struct hop){ from, name, true, .key = from->key });
	return (struct fate){ FATE_ARRIVES, FATE_NO_REASON, name };
}

/* The default exchange routes nothing when it is used as an alternate exchange. */
static struct fate
follow_alternate(struct walk *w, const struct hop *hop, const json_t *exchange)
{
	const json_t *source = json_object_get(exchange, "arguments");
	const char *policy = text_member(exchange, "policy"), *name;

	if (json_object_get(source, "alternate-exchange") == NULL && *policy != '\0' &&
	    (source = objects_policy_definition("policies", policy)) == NULL)
		return (struct fate){ FATE_ANY, FATE_UNKNOWN_EXCHANGE, hop->name };
	if (*(name = text_member(source, "alternate-exchange")) == '\0')
		return (struct fate){ FATE_UNROUTED, FATE_NO_BINDING, hop->name };
	if (hop->previous->is_queue)
		collect(w, "alternate", name, NULL);
	return enter_exchange(w, hop, name);
}

/* The alternate exchange gets a message only if no binding matches, wherever the matching ones lead. */
static struct fate
follow_bindings(struct walk *w, const struct hop *hop, const json_t *exchange, const json_t *bindings)
{
	const struct matching_message message = { .key = hop->key.text, .is_pattern = hop->key.is_pattern };
	struct fate certain = { 0 }, possible = { 0 }, next;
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
			next = (struct fate){ FATE_ANY, FATE_UNKNOWN_TYPE, hop->name };
		else if (certain.outcomes == FATE_ARRIVES)	/* saves a request for each further queue */
			continue;
		else if (strcmp(kind, "queue") == 0)
			next = enter_queue(w, hop, target);
		else
			next = enter_exchange(w, hop, target);
		if (match == MATCHING_ALWAYS)
			certain = fate_of_both(certain, next);
		else
			possible = fate_of_either(possible, next, hop->name);
	}
	if (certain.outcomes == 0)
		return fate_of_either(possible, follow_alternate(w, hop, exchange), hop->name);
	return fate_of_either(certain, fate_of_both(certain, possible), hop->name);
}

static struct fate
enter_exchange(struct walk *w, const struct hop *from, const char *name)
{
	const struct hop here = { from, name, false, from->key, from->at_least_once };
	const json_t *exchange = objects_exchange(name);

	for (const struct hop *hop = from; !hop->is_queue; hop = hop->previous)
		if (strcmp(hop->name, name) == 0)
			return (struct fate){ FATE_UNROUTED, FATE_EXCHANGE_LOOP, name };
	if (++w->steps > MAX_STEPS || *w->budget <= 0)
		return (struct fate){ FATE_ANY, FATE_TOO_COMPLEX, name };
	if (json_is_false(exchange))
		return (struct fate){ FATE_UNROUTED, FATE_NO_EXCHANGE, name };
	if (json_is_null(exchange) || json_is_null(objects_bindings(name)))
		return (struct fate){ FATE_ANY, FATE_UNKNOWN_EXCHANGE, name };
	*w->budget -= (long)(json_array_size(objects_bindings(name)) *
	    (1 + strlen(here.key.text) / KEY_BYTES_PER_COMPARISON));
	return follow_bindings(w, &here, exchange, objects_bindings(name));
}

static struct fate
enter_default_exchange(struct walk *w, const struct hop *from)
{
	if (from->key.is_pattern)
		return (struct fate){ FATE_ANY, FATE_BY_MESSAGE, "amq.default" };
	if (json_is_object(objects_queue(from->key.text)))
		collect(w, "queue", from->key.text, NULL);
	return enter_queue(w, from, from->key.text);
}

/* At-least-once dead-lettering keeps what it cannot route, but takes effect only together with reject-publish. */
static struct fate
leave_queue(struct walk *w, const json_t *queue, struct hop hop)
{
	const char *exchange = json_string_value(info_setting(queue, "dead-letter-exchange"));
	const char *key = json_string_value(info_setting(queue, "dead-letter-routing-key"));
	struct fate fate;

	if (exchange == NULL)
		return (struct fate){ FATE_DROPPED, FATE_EXPIRES, hop.name };
	if (key != NULL)
		hop.key = (struct walk_key){ key, false };
	hop.at_least_once = info_has_type(queue, "quorum") && info_rejects_publishes(queue) &&
	    info_setting_is(queue, "dead-letter-strategy", "at-least-once");
	fate = *exchange != '\0' ? enter_exchange(w, &hop, exchange) : enter_default_exchange(w, &hop);
	if (fate.outcomes & FATE_UNROUTED)
		fate.outcomes = (fate.outcomes - FATE_UNROUTED) | (hop.at_least_once ? FATE_HELD : FATE_DROPPED);
	return fate;
}

struct fate
walk_dead_letter(struct walk walk, struct walk_key key)
{
	const char *name = text_member(walk.report, "queue");
	struct fate fate = leave_queue(&walk, walk.report, (struct hop){ NULL, name, true, .key = key });

	return info_knows_settings(walk.report) ? fate : (struct fate){ FATE_ANY, FATE_UNKNOWN_QUEUE, name };
}
