/* SPDX-License-Identifier: MIT */
/*
 * Tells whether the user may declare a queue passively, and whether the session can do without that.
 *
 * RabbitMQ 4.2.6 and 4.3.0 require the configure permission even for a passive declare; later versions require any
 * permission on the resource.  https://github.com/rabbitmq/rabbitmq-server/pull/16272
 */
#include <string.h>

#include "session/session.h"

/* Whether a later binding or subscription uses the queue or exchange, and so will fail if it is missing. */
bool
permission_checked_by_use(const struct rmq *mq, const struct step *declaration)
{
	const struct consumer *c;
	const char *queue = declaration->request.queue;

	for (size_t i = 0; queue != NULL && (c = consumers_at(mq->consumers, i)) != NULL; i++)
		if (strcmp(consumer_status(c).queue, queue) == 0)
			return true;
	return steps_have_binding(mq, &declaration->request);
}

bool
permission_denies_look(const struct rmq *mq, const char *queue)
{
	const struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next)
		if (s->history.look_refused && s->request.queue != NULL && strcmp(s->request.queue, queue) == 0)
			return true;
	return false;
}

bool
permission_allows_look(const struct rmq *mq, const char *queue)
{
	const struct step *s = steps_find_queue(mq, rmq_bytes(queue));

	return s != NULL ? s->attempt.done : strcmp(queue, mq->named_queue) == 0;
}
