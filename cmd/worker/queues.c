/* SPDX-License-Identifier: MIT */
/* See worker/queues.h. */
#include <stdlib.h>
#include <string.h>

#include "tool/tool.h"
#include "worker/worker.h"

static void
check(const struct worker *w, const struct worker_queue *last)
{
	const struct worker_queue *q;

	if (*last->name == '\0')
		tool_usage("a queue needs a name");
	QUEUES_FOREACH(q, w)
		if (q != last && q->name != NULL && strcmp(q->name, last->name) == 0)
			tool_usage("queue '%s' is named twice", q->name);
}

void
queues_choose(struct worker *w, const struct opt_list *names, const char *otherwise)
{
	w->nqueues = names->count > 0 ? names->count : 1;
	if ((w->queues = calloc(w->nqueues, sizeof *w->queues)) == NULL)
		tool_fail(EX_OSERR, "cannot take messages: out of memory");
	w->queues[0].name = otherwise;
	for (size_t i = 0; i < names->count; i++) {
		w->queues[i].name = names->items[i];
		check(w, &w->queues[i]);
	}
}

void
queues_share(struct worker *w, size_t hold, bool all)
{
	size_t n = w->nqueues, each;

	w->hold = 0;
	for (size_t i = 0; i < n; i++) {
		each = all ? hold : hold / n + (i < hold % n);
		w->queues[i].hold = each > 0 ? each : 1;
		w->hold += w->queues[i].hold;
	}
}

void
queues_look(struct worker *w, const struct rmq_config *config)
{
	struct worker_queue *q;

	QUEUES_FOREACH(q, w)
		if (q->copies.state == COPIES_UNKNOWN && w->command != NULL)
			copies_look(&q->copies, config, q->name);
}

bool
queues_decided(const struct worker *w)
{
	const struct worker_queue *q;

	QUEUES_FOREACH(q, w)
		if (w->command != NULL && q->copies.state < COPIES_OFF)
			return false;
	return true;
}

const char *
queues_trouble(const struct worker *w)
{
	const struct worker_queue *q;

	QUEUES_FOREACH(q, w)
		if (q->copies.state == COPIES_LOOKING && q->copies.outbox.mq != NULL &&
		    rmq_trouble(q->copies.outbox.mq)[0] != '\0')
			return rmq_trouble(q->copies.outbox.mq);
	return "";
}

void
queues_leave(struct worker *w)
{
	struct worker_queue *q;

	QUEUES_FOREACH(q, w)
		outbox_leave(&q->copies.outbox);
}

bool
queues_gone(const struct worker *w)
{
	const struct worker_queue *q;

	QUEUES_FOREACH(q, w)
		if (q->copies.outbox.mq != NULL)
			return false;
	return true;
}

void
queues_free(struct worker *w)
{
	struct worker_queue *q;

	QUEUES_FOREACH(q, w)
		outbox_free(&q->copies.outbox);
	free(w->queues);
	w->queues = NULL;
	w->nqueues = 0;
}
