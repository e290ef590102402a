/* SPDX-License-Identifier: MIT */
/*
 * What the caller declares, kept as steps for each channel to come.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "session/session.h"

static bool
copy_name(struct rmq *mq, char **to, const char *from)
{
	if (from == NULL)
		return true;
	return session_takes_name(mq, from) && ((*to = strdup(from)) != NULL || session_no_memory(mq));
}

static bool
copy_arguments(struct rmq *mq, struct step *s, const struct rmq_table *arguments)
{
	struct rmq_error e = { 0 };

	if (arguments == NULL)
		return true;
	if (!table_sendable(arguments, &e))
		return session_fail(mq, RMQ_USAGE, 0, "%s", e.text);
	s->arguments = rmq_table_copy(arguments);
	return s->arguments != NULL || session_no_memory(mq);
}

static struct step *
add_step(struct rmq *mq, enum step_kind kind, const struct rmq_table *arguments)
{
	struct step *s = calloc(1, sizeof *s);

	if (s == NULL) {
		session_no_memory(mq);
		return NULL;
	}
	s->kind = kind;
	TAILQ_INSERT_TAIL(&mq->steps, s, next);
	return copy_arguments(mq, s, arguments) ? s : NULL;
}

/* A step that comes after the channel was set up is sent at once. */
static void
added(struct rmq *mq, struct step *s, bool ok)
{
	if (ok && (mq->state == SESSION_SETTING_UP || mq->state == SESSION_READY))
		topology_send(mq, s);
}

void
rmq_declare_queue(struct rmq *mq, const struct rmq_queue *q)
{
	struct step *s;

	if (rmq_failed(mq) || q->declare == RMQ_ASSUME || (s = add_step(mq, STEP_QUEUE, q->arguments)) == NULL)
		return;
	s->declare = q->name == NULL || (q->exclusive && q->declare == RMQ_FIND_OR_MAKE) ? RMQ_MAKE : q->declare;
	s->passive = topology_looks_first(s);
	s->durable = q->name != NULL && !q->transient;
	s->exclusive = q->name == NULL || q->exclusive;
	s->auto_delete = q->auto_delete;
	s->denied_will_do = q->denied_will_do;
	s->no_stream = q->no_stream;
	s->tell_made = q->tell_made && !s->exclusive;
	s->look_first = s->tell_made && !s->passive;
	added(mq, s, copy_name(mq, &s->queue, q->name) && copy_name(mq, &s->accept, q->accept));
}

static void
add_describing_step(struct rmq *mq, const struct rmq_exchange *x)
{
	struct step *s = add_step(mq, STEP_EXCHANGE, NULL);

	if (s == NULL)
		return;
	s->declare = RMQ_MAKE;
	s->description = describe_new(x);
	added(mq, s, s->description != NULL ? copy_name(mq, &s->exchange, x->name) : session_no_memory(mq));
}

static bool
is_built_in(const char *exchange)
{
	static const char *const names[] = { "amq.direct", "amq.fanout", "amq.topic", "amq.headers", "amq.match" };

	for (size_t i = 0; i < sizeof names / sizeof *names; i++)
		if (strcmp(exchange, names[i]) == 0)
			return true;
	return strncmp(exchange, "amq.rabbitmq.", strlen("amq.rabbitmq.")) == 0;
}

/* The default exchange and the broker's own are there; who insists on how one of these is asks. */
void
rmq_declare_exchange(struct rmq *mq, const struct rmq_exchange *x)
{
	struct step *s;
	bool there = x->name[0] == '\0' || (is_built_in(x->name) && x->declare != RMQ_MAKE);

	if (rmq_failed(mq) || x->declare == RMQ_ASSUME || there ||
	    (s = add_step(mq, STEP_EXCHANGE, x->arguments)) == NULL)
		return;
	s->declare = x->declare;
	s->passive = x->declare == RMQ_FIND;
	s->durable = x->durable;
	s->auto_delete = x->auto_delete;
	s->internal = x->internal;
	s->tell_made = x->tell_made;
	s->look_first = s->tell_made && !s->passive;
	added(mq, s, copy_name(mq, &s->exchange, x->name) && copy_name(mq, &s->type, x->type) &&
	    copy_name(mq, &s->accept, x->type_option));
	if (x->describe && !rmq_failed(mq))
		add_describing_step(mq, x);
}

void
rmq_bind(struct rmq *mq, const struct rmq_binding *b)
{
	struct step *s;

	if (rmq_failed(mq) || (s = add_step(mq, STEP_BIND, b->arguments)) == NULL)
		return;
	added(mq, s, copy_name(mq, &s->queue, b->queue) && copy_name(mq, &s->destination, b->destination) &&
	    copy_name(mq, &s->exchange, b->exchange) && copy_name(mq, &s->routing_key, b->routing_key));
}

const char *
rmq_named_queue(const struct rmq *mq)
{
	return mq->named_queue;
}

const char *
steps_bound_exchange(const struct rmq *mq)
{
	const struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next)
		if (s->kind == STEP_BIND && s->queue == NULL && s->destination == NULL)
			return s->exchange;
	return NULL;
}

struct step *
steps_find_queue(const struct rmq *mq, struct rmq_bytes name)
{
	struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next)
		if (s->kind == STEP_QUEUE && s->queue != NULL && !s->skipped &&
		    rmq_bytes_equal(rmq_bytes(s->queue), name))
			break;
	return s;
}

void
steps_set_cancelled(struct rmq *mq, const char *queue, bool cancelled)
{
	struct step *s = steps_find_queue(mq, rmq_bytes(queue));

	if (s != NULL)
		s->cancelled = cancelled;
}

void
steps_free(struct rmq *mq)
{
	struct step *s;

	while ((s = TAILQ_FIRST(&mq->steps)) != NULL) {
		TAILQ_REMOVE(&mq->steps, s, next);
		free(s->queue);
		free(s->destination);
		free(s->exchange);
		free(s->routing_key);
		free(s->type);
		free(s->accept);
		free(s->description);
		free(s->difference);
		rmq_table_free(s->arguments);
		free(s);
	}
}
