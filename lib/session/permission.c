/* SPDX-License-Identifier: MIT */
/*
 * Decides what to do about declarations that the user has no permission for.
 *
 * RabbitMQ 4.2.6 and 4.3.0 require the configure permission even for a passive declare; later versions require any
 * permission on the resource.  https://github.com/rabbitmq/rabbitmq-server/pull/16272
 */
#include <string.h>

#include "session/session.h"

static bool
same_name(const char *a, const char *b)
{
	return a != NULL && b != NULL && strcmp(a, b) == 0;
}

/* Whether a later binding or subscription uses the queue or exchange, and so will fail if it is missing. */
static bool
checked_by_use(const struct rmq *mq, const struct step *declaration)
{
	const struct consumer *c;
	const struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next)
		if (s->kind == STEP_BIND &&
		    (same_name(s->queue, declaration->queue) || same_name(s->exchange, declaration->exchange)))
			return true;
	for (size_t i = 0; (c = consumers_at(mq->consumers, i)) != NULL; i++)
		if (same_name(consumer_status(c).queue, declaration->queue))
			return true;
	return false;
}

bool
permission_can_skip(const struct rmq *mq, const struct step *declaration)
{
	if (!declaration->passive)
		return declaration->declare == RMQ_FIND_OR_MAKE && declaration->denied_will_do;
	if (declaration->kind == STEP_EXCHANGE && mq->config.confirm)
		return true;	/* publishing to a missing exchange fails by itself */
	return declaration->denied_will_do || checked_by_use(mq, declaration);
}

bool
permission_skip_optional(struct step *refused, int code)
{
	if (refused->declare != RMQ_MAKE_IF_ALLOWED ||
	    (code != AMQP_ACCESS_REFUSED && code != AMQP_PRECONDITION_FAILED))
		return false;
	for (struct step *s = refused; s != NULL && (s->declare == RMQ_MAKE_IF_ALLOWED || s->kind == STEP_BIND);
	    s = TAILQ_NEXT(s, next))
		s->skipped = true;
	return true;
}

bool
permission_denies_look(const struct rmq *mq, const char *queue)
{
	const struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next)
		if (s->kind == STEP_QUEUE && s->skipped && s->passive && same_name(s->queue, queue))
			return true;
	return false;
}

bool
permission_allows_look(const struct rmq *mq, const char *queue)
{
	const struct step *s = steps_find_queue(mq, rmq_bytes(queue));

	return s != NULL ? s->done : strcmp(queue, mq->named_queue) == 0;
}
