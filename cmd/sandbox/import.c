/* SPDX-License-Identifier: MIT */
/* See import.h. */

#include <stdlib.h>
#include <string.h>

#include "management/api.h"
#include "management/text.h"
#include "sandbox/import.h"
#include "tool/tool.h"

/* The exchange types and policy keys that plugins add. */
static const struct {
	const char *word, *plugin;
} plugins[] = {
	{ "x-consistent-hash", "rabbitmq_consistent_hash_exchange" },
	{ "x-delayed-message", "rabbitmq_delayed_message_exchange" },
	{ "x-jms-topic", "rabbitmq_jms_topic_exchange" },
	{ "x-message-deduplication", "rabbitmq_message_deduplication" },
	{ "x-modulus-hash", "rabbitmq_sharding" },
	{ "x-random", "rabbitmq_random_exchange" },
	{ "x-recent-history", "rabbitmq_recent_history_exchange" },
	{ "shards-per-node", "rabbitmq_sharding" },
};

/*
 * Features whose policy keys a broker may refuse.  A queue obeys only its highest policy, and passes over one with a
 * key that its type does not support.  The keys are therefore replaced by a harmless one for the same queue types.
 */
static const struct feature {
	const char *name, *prefixes[3], *replacement, *reason;
	const char *caveat;	/* for a policy that has other keys too */
} mirroring = {
	"mirroring", { "ha-", "queue-master-locator" }, "{\"queue-mode\":\"default\"}",
	"RabbitMQ 4 has no mirrored queues", "; its other keys do not reach quorum queues or streams"
}, federation = {
	"federation", { "federation-upstream" }, "{\"queue-version\":2}",
	"the broker lacks the plugin rabbitmq_federation", ""
};

static void
remove_feature(json_t *lists, const struct feature *feature)
{
	json_t *replacement = text_parse(feature->replacement, strlen(feature->replacement), 0, NULL), *policy, *value;
	const char *key;
	void *next;
	size_t i;

	json_array_foreach(json_object_get(lists, "policies"), i, policy) {
		json_t *keys = json_object_get(policy, "definition");
		size_t before = json_object_size(keys);

		for (const char *const *prefix = feature->prefixes; *prefix != NULL; prefix++)
			json_object_foreach_safe(keys, next, key, value)
				if (strncmp(key, *prefix, strlen(*prefix)) == 0)
					json_object_del(keys, key);
		if (json_object_size(keys) == before)
			continue;
		tool_warn("left out the %s keys of policy '%s', because %s%s", feature->name,
		    text_member(policy, "name"), feature->reason, json_object_size(keys) > 0 ? feature->caveat : "");
		if (json_object_update_missing(keys, replacement) == -1)
			text_check(NULL);
	}
	json_decref(replacement);
}

static const char *
find_plugin(const char *reason)
{
	for (size_t i = 0; i < sizeof plugins / sizeof *plugins; i++)
		if (strstr(reason, plugins[i].word) != NULL)
			return plugins[i].plugin;
	return NULL;
}

/* Returns the unknown policy keys that a refusal lists, as [{<<"KEY">>,VALUE}] with possibly escaped quotes; or "". */
static const char *
unknown_keys(const char *reason)
{
	return strstr(reason, "not recognised policy") != NULL && strstr(reason, "[{") != NULL ?
	    strstr(reason, "[{") : "";
}

static bool
lacks_federation(const char *reason)
{
	return strstr(unknown_keys(reason), federation.prefixes[0]) != NULL;
}

/* Says which member of an entry has the wrong JSON type, or returns NULL.  Brokers take [] for an empty object. */
static const char *
find_wrong_type(const json_t *entry)
{
	const json_t *value;
	const char *name;

	json_object_foreach(json_object_get(entry, "arguments"), name, value)
		if (json_is_null(value))
			return "an argument must not be null";
	if ((value = json_object_get(entry, "arguments")) != NULL && !json_is_object(value) &&
	    (!json_is_array(value) || json_array_size(value) > 0))
		return "\"arguments\" must be an object, such as {}";
	if ((value = json_object_get(entry, "routing_key")) != NULL && !json_is_string(value))
		return "\"routing_key\" must be a string, such as \"\"";
	if ((value = json_object_get(entry, "durable")) != NULL && !json_is_boolean(value))
		return "\"durable\" must be true or false, without quotes";
	if ((value = json_object_get(entry, "auto_delete")) != NULL && !json_is_boolean(value))
		return "\"auto_delete\" must be true or false, without quotes";
	return NULL;
}

/* Reports the first wrong type, if any.  This is checked only after a refusal, because brokers tolerate some. */
static bool
report_wrong_type(const struct definitions *d)
{
	const char *list, *problem;
	json_t *entries, *entry;
	size_t i;

	json_object_foreach(d->lists, list, entries)
		json_array_foreach(entries, i, entry) {
			if ((problem = find_wrong_type(entry)) == NULL)
				continue;
			if (strcmp(list, "bindings") == 0)
				tool_warn(CANNOT_LOAD "in the binding of '%s' to '%s', %s", d->path,
				    text_member(entry, "destination"), text_member(entry, "source"), problem);
			else
				tool_warn(CANNOT_LOAD "in the entry '%s' of \"%s\", %s", d->path,
				    text_member(entry, "name"), list, problem);
			return true;
		}
	return false;
}

static const char *
explain_skip(const json_t *queue)
{
	if (json_object_get(json_object_get(queue, "arguments"), "x-queue-master-locator") != NULL)
		return "RabbitMQ 4.3 refuses the argument x-queue-master-locator, so remove it";
	if (json_is_false(json_object_get(queue, "durable")))
		return "RabbitMQ 4.3, quorum queues and streams need \"durable\": true";
	return "check that this version and the queue's type allow its settings";
}

/* Checks that every queue was created, because the broker silently skips one whose settings it does not allow. */
static int
check_queues(const struct definitions *d, const char *vhost)
{
	const struct api_request request = { "GET", "definitions", vhost, .action = "verify the definitions" };
	struct rmq_error error;
	json_t *export = api_send(&request, &error), *names = definitions_names(export, "queues"), *queue;
	int status = error.status == RMQ_OK ? EX_OK : api_report(&request, &error);
	size_t i;

	json_array_foreach(json_object_get(d->lists, "queues"), i, queue)
		if (status == EX_OK && json_object_get(names, text_member(queue, "name")) == NULL) {
			tool_warn(CANNOT_LOAD "the broker skipped the queue '%s'; %s", d->path,
			    text_member(queue, "name"), explain_skip(queue));
			status = EX_CONFIG;
		}
	json_decref(names);
	json_decref(export);
	return status;
}

/* Explains why the broker refused an import.  It answers resources_missing for a binding whose queue it skipped. */
static int
report_refusal(const struct definitions *d, const char *vhost, const char *reason)
{
	const char *key = strchr(unknown_keys(reason), '"');

	if (strstr(reason, "resources_missing") != NULL && check_queues(d, vhost) == EX_CONFIG)
		return EX_CONFIG;
	if ((key != NULL || strstr(reason, " exchange type '") != NULL) && find_plugin(reason) != NULL)
		tool_warn(CANNOT_LOAD "the broker needs the plugin %s", d->path, find_plugin(reason));
	else if (key != NULL)
		tool_warn(CANNOT_LOAD "the broker does not know the policy key '%.*s'", d->path,
		    (int)strcspn(key + 1, "\\\""), key + 1);
	else if (!report_wrong_type(d))
		tool_warn(CANNOT_LOAD "%s", d->path, reason);
	return EX_CONFIG;
}

static void
post(struct api_request request, const json_t *lists, struct rmq_error *error)
{
	char *body = text_check(json_dumps(lists, JSON_COMPACT));

	request.body = body;
	json_decref(api_send(&request, error));
	free(body);
}

/* The request is not retried, because the broker answers some refusals with a bare 500. */
int
import_definitions(struct definitions *d, const char *vhost, unsigned release)
{
	struct api_request request = { "POST", "definitions", vhost, .action = "load definitions", .no_retry = true };
	const char *type = json_string_value(d->queue_type);
	struct rmq_error error;

	if (release == 0 || release >= RMQ_VERSION(4, 0))
		remove_feature(d->lists, &mirroring);
	else if (release < RMQ_VERSION(3, 11) && type != NULL && strcmp(type, "classic") != 0)
		tool_warn("warning: the default queue type '%s' does not apply before RabbitMQ 3.11", type);
	post(request, d->lists, &error);
	if (lacks_federation(error.text)) {
		remove_feature(d->lists, &federation);
		post(request, d->lists, &error);
	}
	if (error.code == HTTP_BAD_REQUEST)
		return report_refusal(d, vhost, error.text);
	return error.status == RMQ_OK ? check_queues(d, vhost) : api_report(&request, &error);
}
