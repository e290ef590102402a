/* SPDX-License-Identifier: MIT */
/* See worker/turns.h. */
#include "settle/wear.h"
#include "tool/tool.h"
#include "worker/job/exit_map.h"
#include "worker/order_key.h"
#include "worker/run.h"
#include "worker/turns.h"

bool
turns_taken(void)
{
	return turns_options.once != NULL || turns_options.batch > 0 || turns_in_order();
}

size_t
turns_load(size_t jobs)
{
	size_t n = turns_options.batch > 0 ? jobs * (size_t)turns_options.batch : jobs;

	return n < UINT16_MAX ? n : UINT16_MAX;
}

static const char *
first_name(void)
{
	if (turns_options.once != NULL)
		return "--once";
	return turns_options.batch > 0 ? "--batch" : "--order-by";
}

/* What failed must not leave, or those behind it would overtake it: all its pauses are spent here. */
static void
begin_order(struct worker *w, int64_t *prefetch)
{
	if (turns_options.batch > 0)
		tool_usage("--order-by and --batch exclude each other");
	if (w->counters.max_taken >= 0)
		tool_usage("--order-by and --count exclude each other");
	if (policy_native())
		tool_usage("--order-by and --retry-type=native exclude each other");
	if (exit_map_requeues())
		tool_usage("--order-by cannot be combined with an --exit-map that requeues");
	policy_options.hold = INT64_MAX;
	if (*prefetch == 0)
		*prefetch = (int64_t)w->jobs < UINT16_MAX / TURNS_AHEAD ? (int64_t)w->jobs * TURNS_AHEAD : UINT16_MAX;
	if (w->nqueues == 1 && w->counters.max_started > 0 && w->counters.max_started < *prefetch) {
		w->outcomes.handover.spare = (size_t)(*prefetch - w->counters.max_started);
		*prefetch = w->counters.max_started;
	}
}

void
turns_begin(struct worker *w, int64_t *prefetch)
{
	if (!turns_taken())
		return;
	if (w->command == NULL)
		tool_usage("%s needs a command", first_name());
	if (w->replies_to)
		tool_usage("%s and --reply exclude each other", first_name());
	if (*prefetch > 0 && *prefetch / (int64_t)w->nqueues < turns_options.batch)
		tool_usage("--prefetch must be at least as large as --batch, for each queue");
	if (turns_in_order())
		begin_order(w, prefetch);
}

static void
tell_no_id(struct worker *w)
{
	if (!w->warned_no_id)
		tool_warn("warning: a message without a message-id runs at every delivery, because --once "
		    "identifies jobs by that id");
	w->warned_no_id = true;
}

static void
note_id(struct worker *w, struct task *t, const struct rmq_properties *p)
{
	if (p->message_id.len == 0)
		tell_no_id(w);
	else if ((t->once = once_line(t->queue->name, p->message_id)) == NULL)
		tool_fail(EX_OSERR, "cannot take a message: out of memory");
}

/* What cannot be decoded is not known by anything, and fails when it is run. */
void
turns_enter(struct worker *w, struct task *t)
{
	struct rmq_properties p = { 0 };
	struct rmq_error error = { 0 };

	if (!rmq_decode_properties(w->mq, &t->delivery, &p, &error))
		return;
	t->alone = run_attempts_before(p.headers) > 0 || t->excuses >= POLICY_EXCUSES ||
	    (rmq_table_has(p.headers, "x-last-failed-at") && rmq_table_has(p.headers, "x-attempt")) ||
	    policy_recall(&w->outcomes.policy, policy_name(&t->delivery, &p) + t->delivery.consumer).backoffs > 0;
	t->alone |= t->latest.crash == CRASH_SUSPECT;
	if (turns_options.once != NULL)
		note_id(w, t, &p);
	if (turns_in_order()) {
		t->key = order_key_of(&p, &t->delivery);
		handover_check(&w->outcomes.handover, &t->delivery, t->queue->name,
		    admission_prefetch(&w->admission, t->delivery.consumer));
		if (t->copies->state == COPIES_ON && !wear_limit_stated() && !wear_nack_counts(w->mq) &&
		    wear_count(w->mq, &t->delivery) >= HANDOVER_BUDGET)
			probe_ask(&t->copies->probe, PROBE_DEAD_ROUTE);
	}
}
