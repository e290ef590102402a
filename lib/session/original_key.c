/* SPDX-License-Identifier: MIT */
/*
 * Publishing to one queue under another routing key: see original_key of struct rmq_message.
 *
 * The message goes to the default exchange with the original key, and with its queue in the BCC header
 * (https://www.rabbitmq.com/docs/sender-selected).  A queue that is named like the key would get it too, so a passive
 * declare must first show that there is none.  That answer closes the channel.  So nothing is written while a record
 * is unchecked, and the question waits until all that was written is confirmed.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "session/record.h"
#include "session/session.h"

enum { CACHE_SIZE = 256, CACHE_MS = 30000 };	/* brokers log each refusal */

struct key_check {
	char		 key[256];
	const char	*obstacle;	/* NULL: the key can be used */
	int64_t		 expires_at;
};

static struct key_check *
cache_slot(const struct rmq *mq, struct rmq_bytes key)
{
	const unsigned char *bytes = key.data;
	unsigned hash = 0;

	for (size_t i = 0; i < key.len; i++)
		hash = hash * 31 + bytes[i];
	return &mq->key_checks[hash % CACHE_SIZE];
}

static bool
equals(struct rmq_bytes a, struct rmq_bytes b)
{
	return a.len == b.len && (a.len == 0 || memcmp(a.data, b.data, a.len) == 0);
}

static bool
starts_with(struct rmq_bytes text, const char *prefix)
{
	return text.len >= strlen(prefix) && memcmp(text.data, prefix, strlen(prefix)) == 0;
}

/* Brokers strip line breaks from declared names, and give the names of direct replies a meaning. */
static bool
can_be_declared(struct rmq_bytes key)
{
	const unsigned char *bytes = key.data;

	for (size_t i = 0; i < key.len; i++)
		if (bytes[i] < ' ')
			return false;
	return key.len <= UINT8_MAX && rmq_utf8(key) && !starts_with(key, "amq.rabbitmq.reply-to");
}

/* False: the broker must be asked. */
static bool
is_known(const struct rmq *mq, const struct rmq_message *m, const char **obstacle)
{
	const struct key_check *check = cache_slot(mq, m->original_key);

	*obstacle = NULL;
	if (m->exchange.len > 0)
		*obstacle = "the message does not go directly to its queue";
	else if (mq->nconsumers > 0 || !can_be_declared(m->original_key))
		*obstacle = "the broker cannot be asked whether a queue has that name";
	else if (rmq_now() < check->expires_at && equals(rmq_bytes(check->key), m->original_key))
		*obstacle = check->obstacle;
	else
		return m->original_key.len == 0;
	return true;
}

static void
tell_replaced(struct rmq *mq, struct rmq_bytes key, const char *obstacle)
{
	if (!mq->key_replaced)
		session_publish_event(mq, (struct rmq_event){
		    .type = RMQ_KEY_REPLACED, .routing_key = key, .text = rmq_bytes(obstacle) });
	mq->key_replaced = true;
}

static bool
add_with_bcc(struct publisher *p, const struct rmq_message *m, struct rmq_error *e)
{
	struct rmq_properties properties = m->properties != NULL ? *m->properties : (struct rmq_properties){ 0 };
	struct rmq_table *headers = rmq_table_copy(properties.headers);
	amqp_field_value_t queue = { .kind = AMQP_FIELD_KIND_UTF8, .value.bytes = bytes_to_amqp(m->routing_key) };
	const amqp_field_value_t list = { .kind = AMQP_FIELD_KIND_ARRAY, .value.array = { 1, &queue } };
	struct rmq_message copy = *m;
	bool added;

	properties.headers = headers;
	copy.properties = &properties;
	if (headers != NULL && table_put(headers, rmq_bytes("BCC"), &list))
		added = publisher_add(p, &copy, e);
	else
		added = rmq_no_memory(e);
	rmq_table_free(headers);
	return added;
}

static bool
add_without_key(struct rmq *mq, const struct rmq_message *m, const char *obstacle, struct rmq_error *e)
{
	struct rmq_message plain = *m;

	if (obstacle != NULL && m->needs_original_key)
		return rmq_fail(e, RMQ_BAD_RECORD, 0, RMQ_KEY_NEEDED ": %s", obstacle);
	plain.original_key = rmq_bytes(NULL);
	if (!publisher_add(&mq->publisher, &plain, e))
		return false;
	if (obstacle != NULL)
		tell_replaced(mq, m->original_key, obstacle);
	return true;
}

bool
original_key_publish(struct rmq *mq, const struct rmq_message *m, struct rmq_error *e)
{
	struct publisher *p = &mq->publisher;
	const char *obstacle;
	bool known;

	if (equals(m->original_key, m->routing_key))
		return add_without_key(mq, m, NULL, e);
	if (mq->key_checks == NULL && (mq->key_checks = calloc(CACHE_SIZE, sizeof *mq->key_checks)) == NULL)
		return rmq_no_memory(e);
	known = is_known(mq, m, &obstacle);
	if (obstacle != NULL)
		return add_without_key(mq, m, obstacle, e);
	if (!add_with_bcc(p, m, e)) {
		error_clear(e);
		return add_without_key(mq, m, "there is no room for the BCC header", e);
	}
	p->unchecked++;
	if (known)
		record_choose_key(p, record_at(p, p->next - 1), true);
	return true;
}

static void
refuse(struct rmq *mq, uint64_t i, const char *obstacle)
{
	char text[sizeof mq->refused_text];

	snprintf(text, sizeof text, RMQ_KEY_NEEDED ": %s", obstacle);
	session_publish_event(mq, (struct rmq_event){
	    .type = RMQ_REFUSED, .cookie = record_at(&mq->publisher, i)->cookie, .text = rmq_bytes(text) });
	publisher_refuse_unsent(&mq->publisher, i);
}

static void
apply(struct rmq *mq, const struct key_check *check)
{
	struct publisher *p = &mq->publisher;
	struct rmq_bytes key = rmq_bytes(check->key);

	for (uint64_t i = p->next; i-- > p->unsent;) {
		struct record *r = record_at(p, i);
		bool needed = r->key == KEY_NEEDED;

		if (!record_is_unchecked(r) || !equals(record_original_key(p, r), key))
			continue;
		record_choose_key(p, r, check->obstacle == NULL);
		if (check->obstacle != NULL && needed)
			refuse(mq, i, check->obstacle);
		else if (check->obstacle != NULL)
			tell_replaced(mq, key, check->obstacle);
	}
}

/* A queue whose node is down is a 404 too, with another text. */
static void
answered(struct rmq *mq, const struct rmq_event *answer)
{
	struct key_check *check = mq->key_asked;

	if (answer->code == AMQP_NOT_FOUND && starts_with(answer->text, "NOT_FOUND - no queue "))
		check->obstacle = NULL;
	else if (answer->code == AMQP_ACCESS_REFUSED)
		check->obstacle = "the user lacks permission to check that no queue has that name";
	else
		check->obstacle = "a queue of that name would get the message too";
	check->expires_at = rmq_now() + CACHE_MS;
	mq->key_asked = NULL;
	apply(mq, check);
}

void
original_key_check(struct rmq *mq)
{
	struct publisher *p = &mq->publisher;
	uint64_t i = p->unsent;
	struct rmq_bytes key;

	if (p->unchecked == 0 || mq->key_asked != NULL || mq->state != SESSION_READY || session_blocked(mq) ||
	    publisher_awaits_confirm(p))
		return;
	while (!record_is_unchecked(record_at(p, i)))
		i++;
	key = record_original_key(p, record_at(p, i));
	mq->key_asked = cache_slot(mq, key);
	*mq->key_asked = (struct key_check){ 0 };
	memcpy(mq->key_asked->key, key.data, key.len);
	orders_find_queue(mq, mq->key_asked->key, answered);
}
