/* SPDX-License-Identifier: MIT */
/* Consumers: how they are called, asked for and found again. */
#include <stdio.h>
#include <string.h>

#include "session/session.h"

/* Until the broker has told its name, "" means the queue that was declared last on this channel. */
const char *
subscription_queue(const struct rmq *mq, const struct step *s)
{
	return s->queue != NULL ? s->queue : mq->named_queue;
}

/* Each time another name: a broker that took a consumer's messages back still knows it by the old one. */
void
subscription_name(struct step *s)
{
	if (s->subscriptions++ == 0)
		snprintf(s->tag, sizeof s->tag, "c%u", s->consumer);
	else
		snprintf(s->tag, sizeof s->tag, "c%u.%u", s->consumer, s->subscriptions - 1);
}

static bool
set_offset(struct rmq_table *arguments, const struct step *s)
{
	amqp_field_value_t next = { .kind = AMQP_FIELD_KIND_UTF8, .value.bytes = text_to_amqp("next") };
	struct rmq_error e = { 0 };

	if (!s->has_offset)
		return table_put(arguments, rmq_bytes(STEP_OFFSET), &next);
	return rmq_table_set_integer(arguments, STEP_OFFSET, RMQ_INT64, (int64_t)s->offset, &e);
}

/* The step's own, or a copy that has another offset. */
static struct rmq_table *
choose_arguments(struct rmq *mq, const struct step *s)
{
	struct rmq_table *t;

	if (!s->has_offset && !s->probing)
		return s->arguments;
	t = rmq_table_copy(s->arguments);
	if (t != NULL && set_offset(t, s))
		return t;
	rmq_table_free(t);
	session_no_memory(mq);
	return NULL;
}

bool
subscription_send(struct rmq *mq, struct step *s, const char *tag, uint16_t prefetch)
{
	struct rmq_table *arguments = choose_arguments(mq, s);
	amqp_basic_qos_t qos = { .prefetch_count = prefetch };
	amqp_basic_consume_t consume = {
		.queue = text_to_amqp(subscription_queue(mq, s)), .consumer_tag = text_to_amqp(tag),
		.no_ack = s->no_ack, .exclusive = s->exclusive, .arguments = *table_amqp(arguments),
	};
	bool sent;

	if (mq->qos_at == 0)
		mq->qos_at = rmq_now();
	sent = awaited_ask(mq, AMQP_BASIC_QOS_METHOD, &qos, s) &&
	    awaited_ask(mq, AMQP_BASIC_CONSUME_METHOD, &consume, s);
	if (arguments != s->arguments)
		rmq_table_free(arguments);
	return sent;
}

void
rmq_read_from(struct rmq *mq, unsigned consumer, uint64_t offset)
{
	struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next)
		if (s->kind == STEP_CONSUME && s->consumer == consumer) {
			s->offset = offset;
			s->has_offset = true;
		}
}

/* What was copied from a stream to another queue has such a header there, too. */
static bool
leave_out_offset(struct step *s, const struct refusal *r)
{
	bool wrong = s->has_offset && rmq_refusal_rejects(&r->cause, STEP_OFFSET);

	if (wrong)
		s->has_offset = false;
	return wrong;
}

bool
subscription_leave_out(struct step *s, const struct refusal *r)
{
	if (s->optional == NULL || !rmq_refusal_rejects(&r->cause, s->optional))
		return leave_out_offset(s, r);
	rmq_table_remove(s->arguments, s->optional);
	s->optional = NULL;
	return true;
}

bool
subscription_probe_refused(struct rmq *mq, struct step *s, const struct refusal *r)
{
	if (!s->probing || !(rmq_refusal_rejects(&r->cause, STEP_OFFSET) || subscription_leave_out(s, r)))
		return false;
	s->probing = false;
	if (s->browse.enabled)
		s->browse.type = r->cause.queue_type;

	/* Remaining probes go first: a refusal closes the channel, which would requeue this queue's deliveries. */
	TAILQ_REMOVE(&mq->steps, s, next);
	TAILQ_INSERT_TAIL(&mq->steps, s, next);
	return true;
}

/* Only a stream accepts an offset, be it that of a probe. */
enum rmq_queue_type
subscription_type(const struct step *s)
{
	if (s->probing || s->has_offset || rmq_table_has(s->arguments, STEP_OFFSET))
		return RMQ_QUEUE_STREAM;
	return s->browse.type == RMQ_QUEUE_QUORUM ? RMQ_QUEUE_QUORUM : s->check.type;
}

bool
subscription_stands(const struct rmq *mq)
{
	const struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next)
		if (s->kind == STEP_CONSUME && s->done)
			return true;
	return false;
}

bool
rmq_consuming(const struct rmq *mq)
{
	const struct step *s;

	if (mq->stopped || mq->state >= SESSION_LEAVING)
		return false;
	TAILQ_FOREACH(s, &mq->steps, next)
		if (s->asked)
			return true;
	return false;
}

/* Not before its consume-ok: over one that overtakes it brokers crash (541), or since 4.3 never say consume-ok. */
bool
subscription_cancel(struct rmq *mq, const char *tag)
{
	amqp_basic_cancel_t cancel = { .consumer_tag = text_to_amqp(tag) };

	return awaited_ask(mq, AMQP_BASIC_CANCEL_METHOD, &cancel, NULL);
}

bool
subscription_adds(const struct step *s, struct rmq_bytes tag)
{
	size_t len = strlen(s->tag);

	return tag.len > len + 1 && memcmp(tag.data, s->tag, len) == 0 && ((const char *)tag.data)[len] == '-';
}

struct step *
subscription_find(struct rmq *mq, struct rmq_bytes tag)
{
	struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next)
		if (s->kind == STEP_CONSUME && ((strlen(s->tag) == tag.len && memcmp(s->tag, tag.data, tag.len) == 0) ||
		    subscription_adds(s, tag)))
			break;
	return s;
}

size_t
subscription_prefetch(const struct rmq *mq)
{
	const struct step *s;
	size_t sum = 0;

	TAILQ_FOREACH(s, &mq->steps, next) {
		if (!s->asked || s->no_ack)
			continue;
		if (s->prefetch == 0)
			return SIZE_MAX;
		sum += s->most > s->prefetch ? s->most : s->prefetch;
	}
	return sum;
}

/*
 * Of queues that were asked for in one flight the broker names the one that it refuses, maybe before its answers about
 * the others are there.
 */
struct step *
subscription_meant(struct rmq *mq, struct step *asked, const struct refusal *r)
{
	struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next)
		if (asked->kind == STEP_CONSUME && s->kind == STEP_CONSUME && s->queue != NULL &&
		    refusal_names_queue(r, s->queue))
			return s;
	return asked;
}
