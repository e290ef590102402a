/* SPDX-License-Identifier: MIT */
/* See worker/batch.h. */
#include "process/job.h"
#include "tool/tool.h"
#include "worker/batch.h"
#include "worker/turns.h"
#include "worker/worker.h"

/* The first one of a queue, and when it starts; 0: it has all the company that it is to have. */
static struct task *
first_of(const struct worker *w, const struct worker_queue *q, int64_t *when)
{
	struct task *t, *first = NULL;
	int64_t n = 0;

	TAILQ_FOREACH(t, &w->tasks, next) {
		if (t->queue != q || t->state != TASK_WAITING)
			continue;
		if (first == NULL && !tasks_hold_back(&w->tasks, t))
			first = t;
		n++;
	}
	if (first != NULL)
		*when = first->alone || n >= turns_options.batch ? 0 : first->since + turns_options.batch_wait;
	return first;
}

struct task *
batch_next(const struct worker *w)
{
	struct task *t, *next = NULL;
	const struct worker_queue *q;
	int64_t now = rmq_now(), when;

	QUEUES_FOREACH(q, w)
		if ((t = first_of(w, q, &when)) != NULL && when <= now && (next == NULL || t->since < next->since))
			next = t;
	return next;
}

int64_t
batch_time(const struct worker *w)
{
	const struct worker_queue *q;
	int64_t when, nearest = -1;

	QUEUES_FOREACH(q, w)
		if (first_of(w, q, &when) != NULL && (nearest == -1 || when < nearest))
			nearest = when;
	return nearest;
}

static bool
add(struct worker *w, struct task *t, struct rmq_buffer *input)
{
	struct rmq_properties p;

	if (!run_look(w, t, &t->delivery, &p))
		return false;
	if (!rmq_buffer_add(input, t->delivery.body.data, t->delivery.body.len) || !rmq_buffer_add(input, "\n", 1))
		tool_fail(EX_OSERR, "cannot run %s: out of memory", w->command[0]);
	t->state = TASK_JOINED;
	t->batch = w->batches;
	return true;
}

static void
run_all(struct worker *w, struct task *first, struct rmq_bytes input)
{
	const struct environ_source from = { .queue = first->queue->name, .url = w->url };

	if (!environ_make(&w->environ, &from))
		tool_fail(EX_OSERR, "cannot run %s: out of memory", w->command[0]);
	run_launch(w, first, input);
}

static bool
may_join(const struct worker *w, const struct worker_queue *q, const struct task *t)
{
	return t->queue == q && t->state == TASK_WAITING && !t->alone && !tasks_hold_back(&w->tasks, t);
}

/* Who has the command, or NULL: the first one, and all others, may turn out to be done already. */
static struct task *
gather(struct worker *w, struct task *first, struct rmq_buffer *input)
{
	const struct worker_queue *q = first->queue;
	struct task *t = TAILQ_NEXT(first, next), *following, *leader = NULL;
	int64_t n = 0, most = first->alone ? 1 : turns_options.batch;

	w->batches++;
	if (add(w, first, input)) {
		leader = first;
		n = 1;
	}
	for (; t != NULL && n < most; t = following) {
		following = TAILQ_NEXT(t, next);
		if (!may_join(w, q, t) || !add(w, t, input))
			continue;
		leader = leader != NULL ? leader : t;
		n++;
	}
	if (n == 1)
		leader->batch = 0;
	return leader;
}

void
batch_run(struct worker *w, struct task *first)
{
	struct rmq_buffer input = { 0 };
	struct task *t = gather(w, first, &input);

	if (t != NULL)
		run_all(w, t, (struct rmq_bytes){ input.len, input.data });
	rmq_buffer_free(&input);
}

static void
try_alone(struct worker *w, struct task *t)
{
	t->alone = true;
	t->batch = 0;
	t->attempt = 0;		/* its own first one is yet to come */
	log_outcome(w, t, t->owned ? "retry" : "lost");
	if (!t->owned)
		tasks_remove(&w->tasks, t);
	else if (worker_works(w))
		t->state = TASK_WAITING;
	else
		settle_nack(w, t);
}

void
batch_split(struct worker *w, struct task *t)
{
	char how[64] = "no end in time";
	struct task *other, *following;
	uint64_t batch = t->batch;
	size_t n = 0;

	if (!t->timed_out)
		job_describe(t->failure.status, how, sizeof how);
	w->fallen++;
	TAILQ_FOREACH_SAFE(other, &w->tasks, next, following)
		if (other->batch == batch) {
			try_alone(w, other);
			n++;
		}
	tool_warn("%zu messages: command failed with %s; %s", n, how,
	    worker_works(w) && !worker_has_begun_all(w) ? "trying them one by one" : "they go back to their queue");
}

void
batch_settle(struct worker *w, struct task *t, void (*settle)(struct worker *, struct task *))
{
	struct task *other, *following;
	uint64_t batch = t->batch;
	int status = t->failure.status;

	TAILQ_FOREACH_SAFE(other, &w->tasks, next, following)
		if (other->batch == batch) {
			other->batch = 0;
			other->failure.status = status;
			settle(w, other);
		}
}
