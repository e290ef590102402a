/* SPDX-License-Identifier: MIT */
/* See worker/unanswered.h. */
#include "tool/tool.h"
#include "worker/unanswered.h"
#include "worker/worker.h"

enum { SUSPEND_MS = 2000, UNUSABLE_COMMAND = 126 };

/* A message without an id gets one in a retry queue, so only its body identifies it. */
static bool
is_same(const struct unanswered_message *earlier, const struct unanswered_message *m)
{
	return earlier->has_id ? earlier->name == m->name : earlier->body == m->body;
}

/* Returns true if the message is new. */
static bool
count_message(struct unanswered *u, const struct task *t)
{
	static const struct rmq_properties none;
	const struct unanswered_message m = { .has_id = t->content != 0, .name = t->message,
	    .body = policy_name(&(struct rmq_delivery){ .body = t->delivery.body }, &none) };

	if (u->count > 0 && (is_same(&u->first, &m) || is_same(&u->last, &m)))
		return false;
	if (u->count++ == 0)
		u->first = m;
	u->last = m;
	return true;
}

static void
stop(struct worker *w)
{
	tool_warn("stopping: the handler has never answered, on %zu different messages, which are requeued; it must "
	    "answer on descriptor 3, so start it without a wrapper that closes that, such as npm or sudo",
	    w->unanswered.count);
	w->unanswered.proved = true;
	w->obstacle = UNUSABLE_COMMAND;
}

bool
unanswered_suspend(struct worker *w, struct task *t)
{
	struct unanswered *u = &w->unanswered;
	bool resumed = t->suspended, others_run = runner_active(w->runner) > 0, is_new;

	t->suspended = false;
	if (!w->resident || u->disproved || t->result.reason == REASON_CANCELLED)
		return false;
	is_new = !resumed && count_message(u, t);
	if (!u->proved && u->count > 1 && (!others_run || u->count > w->jobs))
		stop(w);
	if (u->proved) {
		settle_nack(w, t);
		return true;
	}
	if (!(is_new || others_run) || !worker_works(w) || worker_has_begun_all(w) || w->count == 1)
		return false;
	t->suspended = true;
	schedule_rest(&w->schedule, t, rmq_now() + SUSPEND_MS);
	return true;
}
