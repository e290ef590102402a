/* SPDX-License-Identifier: MIT */
/* Finds the steps that concern a queue. */
#include "session/session.h"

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
