/* SPDX-License-Identifier: MIT */
/*
 * Copies on their way: the original is acknowledged when its copy was
 * confirmed and did not come back, and kept until then.
 */
#include <stdio.h>
#include <string.h>

#include "loop/status.h"
#include "tool/tool.h"
#include "worker/worker.h"

enum { RETRY_PAUSE = 1000, NO_QUEUE_LIMIT = 60 * 1000 };

static void
try_later(struct worker *w, struct task *t, int64_t now)
{
	if (!worker_works(w)) {
		settle_reject(w, t);
		return;
	}
	t->until = now + RETRY_PAUSE;
}

/* This message cannot be moved: as if there were no queue for it. */
static void
cannot_copy(struct worker *w, struct task *t, const char *why)
{
	char what[900];

	snprintf(what, sizeof what, "cannot copy %s: %s", task_called(t), why);
	failed_go_back(w, t, what);
}

/* Its queue was there at the start: somebody may be making it anew. */
static void
no_queue(struct worker *w, struct task *t, int64_t now)
{
	char target[POLICY_NAME], why[2 * POLICY_NAME];

	copies_target(&t->queue->copies, t->failure.delay, target);
	snprintf(why, sizeof why, "there is no queue '%s'", target);
	if (copies_retract(&t->queue->copies, why)) {
		cannot_copy(w, t, why);
		return;
	}
	if (!(w->told & TOLD_NO_QUEUE))
		tool_warn("cannot move %s to '%s': the queue no longer exists; holding the message until "
		    "worker --setup recreates it", task_called(t), target);
	w->told |= TOLD_NO_QUEUE;
	if (t->no_queue_since == 0)
		t->no_queue_since = now;
	if (now - t->no_queue_since >= NO_QUEUE_LIMIT && worker_works(w)) {
		if (w->obstacle == 0)
			tool_warn("cannot move messages to '%s': the queue has been missing for a minute; "
			    "run worker --setup", target);
		w->obstacle = EX_NOUSER;
	}
	try_later(w, t, now);
}

static void
not_taken(struct worker *w, struct task *t, int64_t now)
{
	if (!(w->told & TOLD_NOT_TAKEN))
		tool_warn("a retry or dead-letter queue rejects messages, and may be full; holding them and "
		    "trying again");
	w->told |= TOLD_NOT_TAKEN;
	try_later(w, t, now);
}

static void
arrived(struct worker *w, struct task *t)
{
	w->told &= ~(TOLD_NOT_TAKEN | TOLD_NO_QUEUE);
	w->active = rmq_now();
	if (!t->owned || !unsettled_ack(w->unsettled, t->tag)) {
		finished_add(&w->finished, t, false);
		worker_take_again(w, t->owned);
	}
	log_outcome(w, t, t->failure.delay == POLICY_DEAD ? "dead" : "retry");
	if (t->failure.delay == POLICY_DEAD) {
		policy_succeeded(&w->policy, t->message);	/* who moves it back wants it tried anew */
		w->dead_from = w->dead++ == 0 || w->dead_from == t->queue->name ? t->queue->name : NULL;
	}
	schedule_remove(&w->schedule, t);
}

static void
take_outcome(struct worker *w, const struct outbox_event *e, int64_t now)
{
	struct task *t = e->owner;

	if (e->type == OUTBOX_CONFIRMED) {
		arrived(w, t);
	} else if (!t->owned) {
		log_outcome(w, t, "lost");
		schedule_remove(&w->schedule, t);
	} else if (e->type == OUTBOX_UNROUTABLE) {
		no_queue(w, t, now);
	} else if (e->type == OUTBOX_REFUSED) {
		cannot_copy(w, t, e->error->text);
	} else {
		not_taken(w, t, now);
	}
}

static void
send_or_wait(struct worker *w, struct task *t, int64_t now)
{
	struct rmq_error error = { 0 };

	if (t->until <= now && !copies_send(&t->queue->copies, w->mq, t, &error))
		cannot_copy(w, t, error.text);
}

static void
session_failed(struct worker *w, struct worker_queue *q, const struct rmq_error *error)
{
	struct task *t, *following;
	char why[sizeof q->copies.missing];

	q->denied = error->status == RMQ_DENIED;
	strlcpy(why, error->text, sizeof why);
	if (error->refusal.kind == RMQ_REFUSAL_DEFAULT_EXCHANGE)
		snprintf(why, sizeof why, "user '%.255s' needs write permission on amq.default to retry jobs",
		    w->config->uris[0].user);
	tool_warn("cannot move failed messages: %s", why);
	if (!q->denied || !copies_retract(&q->copies, why))
		w->obstacle = status_of(error->status);
	q->copies.state = COPIES_OFF;
	SCHEDULE_FOREACH_IN_SAFE(t, &w->schedule, TASK_COPYING, following)
		if (t->queue == q)
			settle_reject(w, t);
}

void
copying_run(struct worker *w, int64_t now)
{
	struct task *t, *following;
	struct worker_queue *q;
	struct outbox_event e;

	QUEUES_FOREACH(q, w) {
		delayed_run(&q->copies.delayed, now);
		while (outbox_next(q->copies.outbox, &e))
			if (e.owner != NULL)
				take_outcome(w, &e, now);
			else if (e.type == OUTBOX_FAILED)
				session_failed(w, q, e.error);
	}
	SCHEDULE_FOREACH_IN_SAFE(t, &w->schedule, TASK_COPYING, following)
		if (t->outgoing == NULL)
			send_or_wait(w, t, now);
}
