/* SPDX-License-Identifier: MIT */
/* See settle/held.h. */
#include <stdlib.h>

#include "settle/duplicate.h"
#include "settle/held.h"
#include "tool/tool.h"

/* A replaced or reclaimed delivery can be older than those already held. */
struct held_message *
held_add(struct held_list *list, struct rmq *mq, const struct rmq_delivery *d, const char *queue, enum wear wear)
{
	struct held_message *m = malloc(sizeof *m), *older = TAILQ_LAST(list, held_list);

	if (m != NULL)
		*m = (struct held_message){ .list = list, .delivery = *d, .queue = queue, .worn = wear != FRESH,
		    .exhausted = wear != FRESH && wear_is_exhausted(mq, d), .needs_copy = wear == WORN_BY_RETURNS };
	if (m == NULL || (m->bytes = duplicate_bytes(&m->delivery)) == NULL)
		tool_fail(EX_OSERR, "cannot keep a message: out of memory");
	while (older != NULL && older->delivery.tag > d->tag)
		older = TAILQ_PREV(older, held_list, next);
	if (older != NULL)
		TAILQ_INSERT_AFTER(list, older, m, next);
	else
		TAILQ_INSERT_HEAD(list, m, next);
	return m;
}

/* Checks the oldest delivery and then searches from the newest, as callers mostly settle one of those. */
struct held_message *
held_find(const struct held_list *list, uint64_t tag)
{
	struct held_message *m = TAILQ_FIRST(list);

	if (m != NULL && m->delivery.tag < tag)
		TAILQ_FOREACH_REVERSE(m, list, held_list, next)
			if (m->delivery.tag <= tag)
				break;
	return m != NULL && m->delivery.tag == tag ? m : NULL;
}

void
held_move(struct held_message *m, struct held_list *to)
{
	TAILQ_REMOVE(m->list, m, next);
	m->list = to;
	TAILQ_INSERT_TAIL(to, m, next);
}

void
held_forget(struct held_message *m)
{
	if (m == NULL)
		return;
	outbox_cancel(m->copy);
	TAILQ_REMOVE(m->list, m, next);
	duplicate_free(m->bytes, &m->delivery);
	free(m);
}

void
held_forget_through(struct held_list *list, uint64_t tag)
{
	struct held_message *m, *following;

	for (m = TAILQ_FIRST(list); m != NULL && m->delivery.tag <= tag; m = following) {
		following = TAILQ_NEXT(m, next);
		held_forget(m);
	}
}

void
held_forget_all(struct held_list *list)
{
	held_forget_through(list, UINT64_MAX);
}

void
held_each(const struct held_list *list, held_visitor *visit, void *arg)
{
	struct held_message *m, *following;

	TAILQ_FOREACH_SAFE(m, list, next, following)
		visit(m, arg);
}

void
held_each_after(const struct held_list *list, uint64_t tag, held_visitor *visit, void *arg)
{
	struct held_message *m, *first = NULL;

	for (m = TAILQ_LAST(list, held_list); m != NULL && m->delivery.tag > tag; m = TAILQ_PREV(m, held_list, next))
		first = m;
	while ((m = first) != NULL) {
		first = TAILQ_NEXT(m, next);
		visit(m, arg);
	}
}
