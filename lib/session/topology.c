/* SPDX-License-Identifier: MIT */
/*
 * The steps that set a channel up: exchanges, queues and bindings.  The consumers follow them.
 *
 * All steps are sent together, unless one needs the name of a server-named queue, and are answered in their order.
 * One that the broker refuses takes the channel with it; if there is another way to get what was asked for, the step is
 * changed and the channel opened again.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "data/delivery_limit.h"
#include "session/session.h"

enum { MOST_TRIES = 5 };

static bool
send_queue(struct rmq *mq, struct step *s)
{
	amqp_queue_declare_t d = {
		.queue = text_to_amqp(s->queue), .passive = s->passive, .durable = s->durable,
		.exclusive = s->exclusive, .auto_delete = s->auto_delete,
	};
	amqp_queue_declare_t look = { .queue = d.queue, .passive = 1 };

	if (s->look_first && !awaited_ask(mq, AMQP_QUEUE_DECLARE_METHOD, &look, s))
		return false;
	if (!s->limit_matched && !delivery_limit_adapt(s->arguments, rmq_server_release(mq), &mq->error))
		return session_failed(mq);
	d.arguments = *table_amqp(s->arguments);
	return awaited_ask(mq, AMQP_QUEUE_DECLARE_METHOD, &d, s);
}

static bool
send_exchange(struct rmq *mq, struct step *s)
{
	amqp_exchange_declare_t d = {
		.exchange = text_to_amqp(s->exchange), .type = text_to_amqp(s->type), .passive = s->passive,
		.durable = s->durable, .auto_delete = s->auto_delete, .internal = s->internal,
		.arguments = *table_amqp(s->arguments),
	};
	amqp_exchange_declare_t look = { .exchange = d.exchange, .type = d.type, .passive = 1 };

	if (s->description != NULL) {
		d.type = text_to_amqp(s->description->type);
		d.durable = s->description->durable;
		d.auto_delete = s->description->auto_delete;
		d.internal = s->description->internal;
	}
	if (s->look_first && !awaited_ask(mq, AMQP_EXCHANGE_DECLARE_METHOD, &look, s))
		return false;
	return awaited_ask(mq, AMQP_EXCHANGE_DECLARE_METHOD, &d, s);
}

static bool
bind_exchange(struct rmq *mq, struct step *s)
{
	amqp_exchange_bind_t b = {
		.destination = text_to_amqp(s->destination), .source = text_to_amqp(s->exchange),
		.routing_key = text_to_amqp(s->routing_key), .arguments = *table_amqp(s->arguments),
	};

	return awaited_ask(mq, AMQP_EXCHANGE_BIND_METHOD, &b, s);
}

static amqp_queue_bind_t
queue_binding(const struct rmq *mq, const struct step *s)
{
	return (amqp_queue_bind_t){
		.queue = text_to_amqp(s->queue != NULL ? s->queue : mq->named_queue),
		.exchange = text_to_amqp(s->exchange), .routing_key = text_to_amqp(s->routing_key),
		.arguments = *table_amqp(s->arguments),
	};
}

static bool
send_bind(struct rmq *mq, struct step *s)
{
	amqp_queue_bind_t b = queue_binding(mq, s);

	return s->destination != NULL ? bind_exchange(mq, s) : awaited_ask(mq, AMQP_QUEUE_BIND_METHOD, &b, s);
}

/* The broker's own exchanges cannot be deleted.  A plugin's type may act on each binding, as by replaying messages. */
void
topology_rebind(struct rmq *mq, uint16_t channel)
{
	const struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next) {
		amqp_queue_bind_t b = queue_binding(mq, s);
		const char *type;

		if (s->kind != STEP_BIND || s->queue != NULL || s->destination != NULL ||
		    strncmp(s->exchange, "amq.", strlen("amq.")) == 0)
			continue;
		b.nowait = 1;
		if ((type = rmq_exchange_facts(mq, s->exchange).type) == NULL || strncmp(type, "x-", 2) != 0)
			connection_put(&mq->connection, channel, AMQP_QUEUE_BIND_METHOD, &b);
	}
}

/* AMQP reads an empty key beside an empty queue name as the queue's name, so such a binding needs the real name. */
static bool
awaits_name(const struct step *s)
{
	if (s->kind != STEP_BIND || s->queue != NULL || s->destination != NULL || rmq_bytes(s->routing_key).len > 0)
		return false;
	while ((s = TAILQ_PREV(s, steps, next)) != NULL)
		if (s->kind == STEP_QUEUE && s->queue == NULL)
			return !s->done;
	return false;
}

bool
topology_send(struct rmq *mq, struct step *s)
{
	static bool (*const send[])(struct rmq *, struct step *) = {
		[STEP_QUEUE] = send_queue, [STEP_EXCHANGE] = send_exchange, [STEP_BIND] = send_bind,
	};

	if (mq->deferred == NULL && awaits_name(s))
		mq->deferred = s;
	return mq->deferred != NULL || send[s->kind](mq, s);
}

void
topology_run(struct rmq *mq, struct step *s)
{
	for (mq->deferred = NULL; s != NULL; s = TAILQ_NEXT(s, next))
		if (!s->done && !s->skipped && (s->description == NULL || !s->description->exhausted) &&
		    !topology_send(mq, s))
			return;
	parking_subscribe(mq);
}

/* To look tells nothing of arguments, so a queue with some is declared first. */
bool
topology_looks_first(const struct step *s)
{
	return s->declare == RMQ_FIND || s->find_only ||
	    (s->kind == STEP_QUEUE && s->declare == RMQ_FIND_OR_MAKE && rmq_table_count(s->arguments) == 0);
}

/*
 * A queue without a name dies with the connection.  What was deleted under the session is not created again, because
 * its operator may be about to declare it with other settings.  That ends if the virtual host is refused: it is then
 * likely that the queue went with it.
 */
void
topology_reset(struct rmq *mq, const struct rmq_error *e)
{
	bool find_only = mq->trying.record_refused && e->status == RMQ_NO_DESTINATION;
	bool vhost_refused = e->status == RMQ_DENIED && e->code == AMQP_NOT_ALLOWED;
	struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next) {
		s->cancelled &= !vhost_refused;
		if (s->description != NULL)
			describe_reset(s->description, false);
		s->tries = 0;
		s->invalid[0] = '\0';
		s->find_only = (find_only || s->cancelled) && s->kind != STEP_BIND && !s->exclusive;
		s->passive = topology_looks_first(s);
		s->existed |= s->kind == STEP_QUEUE && s->done && !s->exclusive;
		s->tell_made |= s->existed;
		s->look_first = s->tell_made && !s->passive && (s->look_first || s->kind == STEP_QUEUE);
		if (s->limit_matched && !delivery_limit_reset(s->arguments, &mq->error))
			session_failed(mq);
		s->done = s->denied = s->other_durability = s->limit_matched = false;
	}
	mq->fastest_reply = SESSION_NEVER;
	mq->named_queue[0] = '\0';
}

static bool
is_bound(const struct rmq *mq, const char *queue)
{
	const struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next)
		if (s->kind == STEP_BIND && s->queue != NULL && strcmp(s->queue, queue) == 0)
			return true;
	return false;
}

static void
tell_made(struct rmq *mq, struct step *s)
{
	if (s->tell_made && s->was_missing && !s->passive)
		session_event(mq, (struct rmq_event){ .type = RMQ_MADE, .exchange = rmq_bytes(s->exchange),
		    .text = rmq_bytes(s->kind == STEP_QUEUE ? s->queue : s->exchange), .vanished = s->existed,
		    .rebound = s->existed && is_bound(mq, s->queue) });
	s->was_missing = false;
}

/* Once: whoever sees it does not want to hear of it with every connection. */
static void
tell_difference(struct rmq *mq, struct step *s, struct rmq_bytes text)
{
	if (rmq_table_count(s->arguments) == 0 || s->difference != NULL)
		return;
	if ((s->difference = strndup(text.data, text.len)) == NULL)
		session_no_memory(mq);
	else
		session_event(mq, (struct rmq_event){ .type = RMQ_DIFFERS, .text = rmq_bytes(s->difference) });
}

void
topology_done(struct rmq *mq, struct step *s, void *method)
{
	const amqp_queue_declare_ok_t *declared = method;

	if (s->look_first) {
		s->look_first = false;
		return;
	}
	s->done = true;
	if (s->kind == STEP_QUEUE && s->queue == NULL)
		snprintf(mq->named_queue, sizeof mq->named_queue, "%.*s", (int)declared->queue.len,
		    (const char *)declared->queue.bytes);
	if (s->invalid[0] != '\0')
		tell_difference(mq, s, rmq_bytes(s->invalid));
	tell_made(mq, s);
	if (mq->deferred != NULL)
		topology_run(mq, mq->deferred);
}

/* The queue is declared again, because the broker names only the first difference. */
static bool
match_limit(struct rmq *mq, struct step *s, const struct refusal *r)
{
	if (r->cause.unset)
		tell_difference(mq, s, rmq_bytes("it has no x-delivery-limit, so the broker's default limit applies "
		    "(20 since RabbitMQ 4.0)"));
	s->limit_matched = true;
	return delivery_limit_match(s->arguments, &r->cause, &mq->error) || session_failed(mq);
}

/* What is there differs from what was declared: will it do? */
static bool
differs(struct rmq *mq, struct step *s, const struct refusal *r)
{
	bool wanted = s->declare == RMQ_FIND_OR_MAKE || s->declare == RMQ_MAKE_OR_FIND;
	const char *vital = s->kind == STEP_EXCHANGE ? "type" : "durable";

	if (s->kind == STEP_QUEUE && !s->passive &&
	    delivery_limit_can_match(s->arguments, &r->cause, rmq_server_release(mq)))
		return match_limit(mq, s, r);
	if (s->kind == STEP_QUEUE && !s->passive &&
	    delivery_limit_is_harmful(s->arguments, &r->cause, rmq_server_release(mq))) {
		tell_difference(mq, s, r->text);	/* declared by an earlier release */
		return s->passive = true;
	}
	if (!wanted || s->passive || s->kind == STEP_BIND || r->cause.kind == RMQ_REFUSAL_EXCHANGE_TYPE)
		return step_error_fail(mq, s, RMQ_CONFIG, r);
	if ((s->kind == STEP_EXCHANGE || s->declare == RMQ_MAKE_OR_FIND) && rmq_refusal_differs(&r->cause, vital))
		return step_error_fail(mq, s, RMQ_CONFIG, r);
	if (s->no_stream && r->cause.queue_type == RMQ_QUEUE_STREAM)
		return step_error_fail(mq, s, RMQ_CONFIG, r);
	if (r->cause.kind == RMQ_REFUSAL_INEQUIVALENT)
		tell_difference(mq, s, r->text);
	else	/* only the passive declare shows whether it exists */
		snprintf(s->invalid, sizeof s->invalid, "%.*s", RMQ_TEXT(r->text));
	s->other_durability = rmq_refusal_differs(&r->cause, "durable");
	return s->passive = true;
}

static bool
missing(struct rmq *mq, struct step *s, const struct refusal *r)
{
	bool may_create = s->kind == STEP_QUEUE && s->declare == RMQ_FIND_OR_MAKE && !s->find_only;

	if (s->invalid[0] != '\0') {
		struct refusal reason = refusal_parse(AMQP_PRECONDITION_FAILED, rmq_bytes(s->invalid));

		s->passive = false;
		return step_error_fail(mq, s, may_create ? RMQ_CONFIG : RMQ_NO_DESTINATION, &reason);
	}
	if (may_create && s->passive && !s->denied) {
		s->passive = false;
		s->was_missing = true;
		return true;
	}
	return step_error_fail(mq, s, s->denied ? RMQ_DENIED : RMQ_NO_DESTINATION, r);
}

static bool
declares_first(const struct step *s)
{
	return s->declare == RMQ_MAKE_OR_FIND ||
	    (s->kind == STEP_QUEUE && s->declare == RMQ_FIND_OR_MAKE && !topology_looks_first(s));
}

/* A passive declare needs fewer permissions: what is there will do. */
static bool
denied(struct rmq *mq, struct step *s, const struct refusal *r)
{
	if (permission_can_skip(mq, s))
		return s->skipped = true;
	if (!declares_first(s) || s->passive)
		return step_error_fail(mq, s, RMQ_DENIED, r);
	return s->denied = s->passive = true;
}

/* Another connection's exclusive queue exists and accepts messages, but is not durable. */
static bool
locked(struct rmq *mq, struct step *s, const struct refusal *r)
{
	bool any_will_do = s->declare == RMQ_FIND || s->declare == RMQ_FIND_OR_MAKE;

	if (s->kind == STEP_QUEUE && mq->config.confirm && any_will_do && !s->exclusive)
		return s->skipped = true;
	/* After a reconnect, this session's lost connection may still hold the queue. */
	return step_error_drop(mq, s, mq->was_ready ? RMQ_UNAVAILABLE : RMQ_CONFIG, r);
}

bool
topology_refused(struct rmq *mq, struct step *s, const struct refusal *r)
{
	if (login_may_help(mq, r))
		return step_error_drop(mq, s, RMQ_UNAVAILABLE, r);
	if (s->look_first) {
		s->look_first = false;
		s->was_missing = r->code == AMQP_NOT_FOUND;
		return true;
	}
	if (describe_refused(s, r) || permission_skip_optional(s, r->code))
		return true;
	if (++s->tries > MOST_TRIES)
		return step_error_fail(mq, s, RMQ_CONFIG, r);
	switch (r->code) {
	case AMQP_ACCESS_REFUSED:
		return denied(mq, s, r);
	case AMQP_NOT_FOUND:
		return missing(mq, s, r);
	case AMQP_RESOURCE_LOCKED:
		return locked(mq, s, r);
	case AMQP_PRECONDITION_FAILED:
		return differs(mq, s, r);
	default:
		return step_error_drop(mq, s, RMQ_CONFIG, r);
	}
}
