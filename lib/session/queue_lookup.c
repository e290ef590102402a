/* SPDX-License-Identifier: MIT */
/* See queue_lookup.h. */
#include <stdio.h>
#include <string.h>

#include "session/session.h"

enum { CACHE_SIZE = 1000, CACHE_MS = 60000 };

/* Brokers strip line breaks from a declared name, and treat the names of direct replies specially. */
static bool
can_be_declared(struct rmq_bytes name)
{
	return name.len <= UINT8_MAX && rmq_utf8(name) && memchr(name.data, '\0', name.len) == NULL &&
	    !rmq_bytes_contain(name, "\n") && !rmq_bytes_contain(name, "\r") &&
	    !rmq_bytes_contain(name, "amq.rabbitmq.reply-to");
}

enum lookup_result
queue_lookup(struct rmq *mq, struct rmq_bytes name, bool may_ask)
{
	struct queue_lookups *l = &mq->lookups;
	const amqp_table_entry_t *cached;
	char text[UINT8_MAX + 1];

	if (name.len == 0)
		return LOOKUP_ABSENT;
	if (!inspect_busy(mq) && rmq_now() >= l->expires_at) {
		queue_lookup_free(mq);
		l->expires_at = rmq_now() + CACHE_MS;
	}
	if ((cached = table_find(table_amqp(l->cache), name)) != NULL)
		return (enum lookup_result)cached->value.value.u8;
	if (!can_be_declared(name) || !inspect_possible(mq))
		return LOOKUP_IMPOSSIBLE;
	if (rmq_table_count(l->cache) >= CACHE_SIZE)
		return LOOKUP_TOO_MANY;
	if (may_ask && !inspect_busy(mq)) {
		snprintf(text, sizeof text, "%.*s", RMQ_TEXT(name));
		inspect_queue(mq, l, INSPECT_DECLARE, text, mq->config.reply_limit);
		l->asked_at = rmq_now();
	}
	return LOOKUP_PENDING;
}

/* Waiting for replies does not age the cache, or on a slow link it would expire before it is full. */
void
queue_lookup_inspected(struct rmq *mq)
{
	struct queue_lookups *l = &mq->lookups;
	const struct inspect_result *r = inspect_take(mq, l);
	amqp_field_value_t result = { .kind = AMQP_FIELD_KIND_U8, .value.u8 = LOOKUP_EXISTS };

	if (r == NULL)
		return;
	if (r->code == AMQP_NOT_FOUND && !r->outage)
		result.value.u8 = LOOKUP_ABSENT;
	else if (r->code == AMQP_ACCESS_REFUSED)
		result.value.u8 = LOOKUP_DENIED;
	l->expires_at += rmq_now() - l->asked_at;
	if ((l->cache == NULL && (l->cache = rmq_table_new()) == NULL) ||
	    !table_put(l->cache, rmq_bytes(mq->inspection.queue), &result))
		session_no_memory(mq);
}

void
queue_lookup_free(struct rmq *mq)
{
	rmq_table_free(mq->lookups.cache);
	mq->lookups.cache = NULL;
}
