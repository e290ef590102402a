/* SPDX-License-Identifier: MIT */
/* See restore.h. */
#include <stdio.h>
#include <string.h>

#include "message/name.h"
#include "message/origin.h"
#include "message/pause.h"
#include "message/republish.h"
#include "message/retry_name.h"
#include "publish/restore.h"

static const char	*publisher, *target_queue;
static bool		 restoring, may_replay, refused_replay;
static struct rmq_table	*headers;	/* the rewritten headers of the latest message */

void
restore_start(const char *user, const char *queue)
{
	restoring = true;
	publisher = user;
	target_queue = queue;
}

void
restore_allow_replay(void)
{
	may_replay = true;
}

bool
restore_refused_replay(void)
{
	return refused_replay;
}

static bool
is_retry_queue(const char *name)
{
	char work_queue[NAME_BYTES + 1], *dot;

	strlcpy(work_queue, name, sizeof work_queue);
	for (int words = 0; words < 2; words++)
		if ((dot = strrchr(work_queue, '.')) != NULL)
			*dot = '\0';
	return retry_name_delay(name, work_queue) >= 0;
}

/* No message would ever leave a plain queue of such a name. */
const char *
restore_advice_if_missing(struct rmq_bytes queue)
{
	char name[NAME_BYTES + 1];

	snprintf(name, sizeof name, "%.*s", RMQ_TEXT(queue));
	if (strncmp(name, PAUSE_DELAYS, strlen(PAUSE_DELAYS)) == 0)
		return "; only --delay and --at create a delay queue, so name the messages' destination with -q";
	return is_retry_queue(name) ? "; to create a retry queue, run worker --setup with the workers' options" : "";
}

static bool
restore(struct rmq_envelope *envelope, struct rmq_original *original, struct rmq_error *why)
{
	const struct rmq_delivery origin = { .exchange = envelope->exchange, .routing_key = envelope->routing_key };
	struct rmq_bytes source = envelope->queue.len > 0 ? envelope->queue : rmq_bytes(target_queue);
	char name[NAME_BYTES + 1];
	struct republish how = {
		.origin = origin.routing_key.data != NULL ? &origin : NULL, .queue = name, .user = publisher,
		.keep_deaths = true,
	};
	const struct rmq_table *received = envelope->properties.headers;
	bool same_queue;

	if (source.len == 0)
		return rmq_fail(why, RMQ_BAD_RECORD, 0, "it does not name the queue that it came from (use --queue)");
	snprintf(name, sizeof name, "%.*s", RMQ_TEXT(source));
	same_queue = envelope->queue.len > 0 && (target_queue == NULL || strcmp(target_queue, name) == 0);
	rmq_table_free(headers);
	headers = republish_prepare(&envelope->properties, &how, why);
	if (headers != NULL && !same_queue && !rmq_table_archive_deaths(headers, received))
		return rmq_fail(why, RMQ_SYSTEM, 0, "out of memory");
	envelope->exchange = rmq_bytes("");
	envelope->routing_key = target_queue != NULL ? rmq_bytes(target_queue) : source;
	*original = origin_keys(headers, envelope->routing_key);
	return headers != NULL;
}

/* Whether the message was saved from a named queue.  One from a server-named queue is a recording of an exchange. */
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

/*
 * If the message is a copy that we once published to one queue, addresses it to that queue by name.  Its recorded route
 * is unusable: the QUEUE.rmq-return exchange may not exist on this broker, and release 0.4.0 recorded the default
 * exchange with the original routing key.
 */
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

/*
 * Prepares the replay of a copy that we once published to a queue through the default exchange, or of its dead letter.
 * Its original routing keys still apply, unless it has been given a new key.
 */
static bool
replay_by_name(struct rmq_envelope *envelope, const char *exchange, const char *key, struct rmq_original *original)
{
	const struct rmq_delivery d = { .exchange = envelope->exchange, .routing_key = envelope->routing_key };
	bool to_exchange = (exchange != NULL ? rmq_bytes(exchange) : d.exchange).len > 0;
	bool same_key = key == NULL &&
	    (d.exchange.len > 0 || envelope->queue.len == 0 || rmq_bytes_equal(envelope->queue, d.routing_key));

	if (same_key && !to_exchange && exchange == NULL)
		*original = origin_keys(envelope->properties.headers, d.routing_key);
	rmq_table_free(headers);
	envelope->properties.headers = headers = rmq_table_copy(envelope->properties.headers);
	return headers != NULL && rmq_table_replay_keys(headers, d.routing_key, same_key && to_exchange &&
	    !rmq_bytes_equal(origin_as_published(&d, headers).routing_key, d.routing_key));
}

bool
restore_envelope(struct rmq_envelope *envelope, const char *exchange, const char *key, struct rmq_original *original,
    struct rmq_error *why)
{
	bool by_name = rmq_table_by_name(envelope->properties.headers, envelope->routing_key);

	*original = (struct rmq_original){ 0 };
	if (restoring)
		return restore(envelope, original, why);
	pause_remove_expiration(&envelope->properties, envelope->queue);
	if (key != NULL && rmq_return_queue(envelope->exchange).data != NULL)
		envelope->exchange = rmq_bytes("");	/* a QUEUE.rmq-return exchange would ignore the key */
	if (by_name && !replay_by_name(envelope, exchange, key, original))
		return rmq_fail(why, RMQ_SYSTEM, 0, "out of memory");
	if (exchange != NULL || key != NULL || (by_name && envelope->exchange.len == 0))
		return true;
	if (readdress_copy(envelope, original) || may_replay || !is_backup(envelope) ||
	    !may_reach_other_queues(envelope))
		return true;
	refused_replay = true;
	return rmq_fail(why, RMQ_BAD_RECORD, 0, "it was taken from queue '%.*s', and other queues may get it again; "
	    "--restore sends it to that queue only, and --replay to its exchange", RMQ_TEXT(envelope->queue));
}
