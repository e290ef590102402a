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
	{ "federation-upstream", "rabbitmq_federation" },
	{ "shards-per-node", "rabbitmq_sharding" },
};

/* Removes the policy keys of classic mirroring: RabbitMQ 4.0 refuses ha-*, and 4.3 also queue-master-locator. */
static void
remove_mirroring(json_t *lists)
{
	json_t *kept = text_check(json_array()), *policy, *value;
	const char *key;
	void *next;
	size_t i;

	json_array_foreach(json_object_get(lists, "policies"), i, policy) {
		json_t *keys = json_object_get(policy, "definition");
		size_t before = json_object_size(keys);

		json_object_foreach_safe(keys, next, key, value)
			if (strncmp(key, "ha-", strlen("ha-")) == 0 || strcmp(key, "queue-master-locator") == 0)
				json_object_del(keys, key);
		if (json_object_size(keys) < before)
			tool_warn("left out %spolicy '%s', because RabbitMQ 4 has no mirrored queues",
			    json_object_size(keys) > 0 ? "the mirroring keys of " : "", text_member(policy, "name"));
		if (json_object_size(keys) > 0 || before == 0)
			text_append(kept, json_incref(policy));
	}
	text_set(lists, "policies", kept);
}

static const char *
find_plugin(const char *reason)
{
	for (size_t i = 0; i < sizeof plugins / sizeof *plugins; i++)
		if (strstr(reason, plugins[i].word) != NULL)
			return plugins[i].plugin;
	return NULL;
}

/*
 * Explains why the broker refused an import.  The broker names an unknown policy key as the first string in a list of
 * Erlang tuples, [{<<"KEY">>,VALUE}], whose quotes may be escaped.
 */
static int
report_refusal(const char *path, const char *reason)
{
	const char *tuples = strstr(reason, "not recognised policy") != NULL ? strstr(reason, "[{") : NULL;
	const char *key = tuples != NULL ? strchr(tuples, '"') : NULL;

	if ((key != NULL || strstr(reason, " exchange type '") != NULL) && find_plugin(reason) != NULL)
		tool_warn(CANNOT_LOAD "the broker needs the plugin %s", path, find_plugin(reason));
	else if (key != NULL)
		tool_warn(CANNOT_LOAD "the broker does not know the policy key '%.*s'", path,
		    (int)strcspn(key + 1, "\\\""), key + 1);
	else
		tool_warn(CANNOT_LOAD "%s", path, reason);
	return EX_CONFIG;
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
			tool_warn(CANNOT_LOAD "the broker skipped the queue '%s'; check that this version and the "
			    "queue's type allow its settings", d->path, text_member(queue, "name"));
			status = EX_CONFIG;
		}
	json_decref(names);
	json_decref(export);
	return status;
}

/* The request is not retried, because the broker answers some refusals with a bare 500. */
int
import_definitions(struct definitions *d, const char *vhost, unsigned release)
{
	struct api_request request = { "POST", "definitions", vhost, .action = "load definitions", .no_retry = true };
	const char *type = json_string_value(d->queue_type);
	struct rmq_error error;
	char *body;

	if (release == 0 || release >= RMQ_VERSION(4, 0))
		remove_mirroring(d->lists);
	else if (release < RMQ_VERSION(3, 11) && type != NULL && strcmp(type, "classic") != 0)
		tool_warn("warning: the default queue type '%s' does not apply before RabbitMQ 3.11", type);
	request.body = body = text_check(json_dumps(d->lists, JSON_COMPACT));
	json_decref(api_send(&request, &error));
	free(body);
	if (error.code == HTTP_BAD_REQUEST)
		return report_refusal(d->path, error.text);
	return error.status == RMQ_OK ? check_queues(d, vhost) : api_report(&request, &error);
}
