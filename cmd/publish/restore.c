/* SPDX-License-Identifier: MIT */
/* See restore.h. */
#include <stdio.h>
#include <string.h>

#include "message/name.h"
#include "message/origin.h"
#include "message/republish.h"
#include "publish/restore.h"
#include "tool/tool.h"

static const char	*publisher, *target_queue;
static struct rmq_table	*headers;	/* of the latest envelope */

void
restore_start(const char *user, const char *queue)
{
	publisher = user;
	target_queue = queue;
}

bool
restore_envelope(struct rmq_envelope *envelope, struct rmq_original *original, struct rmq_error *why)
{
	const struct rmq_delivery origin = { .exchange = envelope->exchange, .routing_key = envelope->routing_key };
	struct rmq_bytes source = envelope->queue.len > 0 ? envelope->queue : rmq_bytes(target_queue);
	char name[NAME_BYTES + 1];
	struct republish how = {
		.origin = origin.routing_key.data != NULL ? &origin : NULL, .queue = name, .user = publisher,
		.keep_deaths = true,
	};
	bool same_queue;

	if (source.len == 0)
		return rmq_fail(why, RMQ_BAD_RECORD, 0, "it does not name the queue that it came from (use --queue)");
	snprintf(name, sizeof name, "%.*s", RMQ_TEXT(source));
	same_queue = envelope->queue.len > 0 && (target_queue == NULL || strcmp(target_queue, name) == 0);
	rmq_table_free(headers);
	headers = republish_prepare(&envelope->properties, &how, why);
	if (headers != NULL && !same_queue && !rmq_table_archive_deaths(headers))
		return rmq_fail(why, RMQ_SYSTEM, 0, "out of memory");
	envelope->exchange = rmq_bytes("");
	envelope->routing_key = target_queue != NULL ? rmq_bytes(target_queue) : source;
	*original = origin_keys(headers, envelope->routing_key);
	return headers != NULL;
}

/* What came from a server-named queue is a recording of an exchange, not a backup. */
static bool
is_backup(const struct rmq_envelope *envelope)
{
	static const char prefix[] = "amq.gen-";
	struct rmq_bytes queue = envelope->queue;

	return queue.len > 0 && (queue.len < strlen(prefix) || memcmp(queue.data, prefix, strlen(prefix)) != 0);
}

static bool
may_reach_other_queues(const struct rmq_envelope *envelope)
{
	return envelope->exchange.len > 0 || !rmq_bytes_equal(envelope->routing_key, envelope->queue) ||
	    (envelope->properties.headers != NULL && rmq_table_has(envelope->properties.headers, "CC"));
}

/* The return exchange may not exist on this broker, and the default exchange of a 0.4.0 copy leads elsewhere. */
static bool
readdress_copy(struct rmq_envelope *envelope, struct rmq_original *original)
{
	const struct rmq_delivery received = { .exchange = envelope->exchange, .routing_key = envelope->routing_key };
	struct rmq_bytes queue = envelope->exchange.len > 0 ? rmq_return_queue(envelope->exchange) : envelope->queue;
	bool has_origin = origin_key_kept(&received, envelope->properties.headers);

	if (queue.len == 0 || (envelope->exchange.len == 0 && !has_origin))
		return false;
	if (has_origin)
		*original = origin_keys(envelope->properties.headers, queue);
	else
		original->key = envelope->routing_key;
	envelope->exchange = rmq_bytes("");
	envelope->routing_key = queue;
	return true;
}

static bool
has_edited_key(const struct rmq_envelope *envelope)
{
	return envelope->exchange.len == 0 && envelope->queue.len > 0 &&
	    !rmq_bytes_equal(envelope->queue, envelope->routing_key);
}

/* An exchange routes a copy by name, or its dead letter, by its original keys too, unless it has got a new key. */
bool
restore_replay_keys(struct rmq_envelope *envelope, const char *exchange, const char *key, struct rmq_error *why)
{
	const struct rmq_delivery d = { .exchange = envelope->exchange, .routing_key = envelope->routing_key };
	static struct rmq_table *copy;
	bool as_bcc;

	if (!rmq_table_by_name(envelope->properties.headers, d.routing_key))
		return true;
	rmq_table_free(copy);
	envelope->properties.headers = copy = rmq_table_copy(envelope->properties.headers);
	as_bcc = key == NULL && !has_edited_key(envelope) &&
	    (exchange != NULL ? rmq_bytes(exchange) : d.exchange).len > 0 &&
	    !rmq_bytes_equal(origin_as_published(&d, copy).routing_key, d.routing_key);
	return (copy != NULL && rmq_table_replay_keys(copy, d.routing_key, as_bcc)) ||
	    rmq_fail(why, RMQ_SYSTEM, 0, "out of memory");
}

bool
restore_rekey(struct rmq_envelope *envelope, struct rmq_original *original, struct rmq_error *why)
{
	(void)original;
	(void)why;
	if (rmq_return_queue(envelope->exchange).data != NULL)
		envelope->exchange = rmq_bytes("");
	return true;
}

bool
restore_suggest(struct rmq_envelope *envelope, struct rmq_original *original, struct rmq_error *why)
{
	static bool warned;

	(void)why;
	if (envelope->exchange.len == 0 && rmq_table_by_name(envelope->properties.headers, envelope->routing_key)) {
		if (!has_edited_key(envelope))
			*original = origin_keys(envelope->properties.headers, envelope->routing_key);
		return true;
	}
	if (!readdress_copy(envelope, original) && !warned && is_backup(envelope) && may_reach_other_queues(envelope)) {
		tool_warn("warning: replaying messages of queue '%.*s' to their exchange, so other queues may get them "
		    "again; --restore sends them to that queue only", RMQ_TEXT(envelope->queue));
		warned = true;
	}
	return true;
}
