/* SPDX-License-Identifier: MIT */
/* See until_done.h. */
#include <inttypes.h>

#include "output/progress.h"
#include "tool/plural.h"
#include "tool/tool.h"
#include "worker/worker.h"

enum {
	ROUND_MS = 200,
	SETTLED_ROUNDS = 6,
	LATE_ROUNDS = 5 * 1000 / ROUND_MS,
	LAST_ROUND = 200 * 1000 / ROUND_MS	/* beyond the broker's dead_letter_worker_publisher_confirm_timeout */
};

/* Verifying an empty queue can take a basic.get, so it is left to the rounds that may be the last ones. */
void
until_done_ask(struct worker *w, int64_t now)
{
	struct worker_queue *q;

	w->until_done.next_round_at = now + ROUND_MS;
	QUEUES_FOREACH(q, w)
		copies_recount(&q->copies, w->mq, w->empty.rounds > 0);
}

bool
until_done_has_retries(struct worker *w, const struct worker_queue *q)
{
	const struct copies *c = &q->copies;
	bool hidden = c->state == COPIES_ON && (c->assumed || policy_native());
	bool unknown = c->count_unknown && w->empty.rounds > 0;	/* an unverified zero is always unknown */
	int64_t now = rmq_now(), hidden_ms = hidden ? c->departures.due_at - now : 0, n = copies_waiting(c);
	bool *told = &w->until_done.told_waiting;

	if (!*told && unknown && now - w->counters.active_at >= EMPTY_STALL) {
		tool_warn("cannot tell whether the retry queues of '%s' are empty; waiting", q->name);
		*told = true;
	} else if (!*told && hidden_ms > (tool_has_terminal() ? 0 : EMPTY_STALL)) {
		tool_warn("cannot count the delayed jobs of queue '%s'; waiting %" PRId64 " s for any that return",
		    q->name, (hidden_ms + 999) / 1000);
		*told = true;
	} else if (!*told && n > 0 && tool_has_terminal() && progress_time() == -1) {
		tool_warn("waiting for %" PRId64 " job%s in the retry queues of '%s'", n, plural((uint64_t)n), q->name);
		*told = true;
	}
	return n > 0 || hidden_ms > 0 || unknown;
}

/* The first delivery may have been in flight. */
void
until_done_lost(struct worker *w)
{
	for (unsigned i = 0; i < w->nqueues; i++)
		if (rmq_window(w->mq, i).may_owe)
			return;
	w->until_done.owed_until = w->link.heard_at + EMPTY_NODE_DOWN;
}

/* While the broker takes the lost connection for alive, it counts its subscription among the other consumers. */
bool
until_done_is_owed(struct worker *w, struct rmq_window window, uint32_t others)
{
	int64_t wait_ms = (window.may_owe ? w->link.heard_at + EMPTY_NODE_DOWN : w->until_done.owed_until) - rmq_now();

	if ((window.owed == 0 && others == 0) || wait_ms <= 0)
		return false;
	if (!w->until_done.told_owed)
		tool_warn("the lost connection may still hold jobs; waiting up to %" PRId64 " s for them to return",
		    (wait_ms + 999) / 1000);
	return w->until_done.told_owed = true;
}

bool
until_done_is_settled(struct worker *w)
{
	const struct worker_queue *q;
	unsigned rounds = w->empty.rounds;
	bool settled = rounds >= SETTLED_ROUNDS;

	QUEUES_FOREACH(q, w) {
		int64_t n = queues_own_retries(q);

		if (n > 0 && rounds == LATE_ROUNDS)
			tool_warn("%" PRId64 " retried job%s did not return to queue '%s' yet; waiting up to %d s for "
			    "the broker", n, plural((uint64_t)n), q->name, LAST_ROUND * ROUND_MS / 1000);
		if (n > 0 && rounds >= LAST_ROUND) {
			tool_warn("cannot tell whether all jobs are done: %" PRId64 " never returned to queue '%s'", n,
			    q->name);
			shutdown_request(&w->shutdown, SHUTDOWN_IN_DOUBT, 0);
		}
		settled = settled && n == 0;
	}
	return settled;
}

int64_t
until_done_given_up(const struct worker *w)
{
	const struct worker_queue *q;
	int64_t sum = 0;

	QUEUES_FOREACH(q, w)
		sum += q->copies.departures.dead + q->copies.departures.rejected + q->copies.departures.error_replies;
	return sum;
}

void
until_done_report(const struct worker *w)
{
	const struct worker_queue *q;

	QUEUES_FOREACH(q, w) {
		const struct departures *d = &q->copies.departures;

		if (d->dead > 0)
			tool_warn("gave up on %" PRId64 " job%s, now in queue '%s.dead'", d->dead,
			    plural((uint64_t)d->dead), q->name);
		if (d->rejected > 0)
			tool_warn("gave up on %" PRId64 " job%s, rejected to the dead-letter exchange of queue '%s' "
			    "if it has one", d->rejected, plural((uint64_t)d->rejected), q->name);
		if (d->error_replies > 0)
			tool_warn("gave up on %" PRId64 " request%s of queue '%s', answered with an error",
			    d->error_replies, plural((uint64_t)d->error_replies), q->name);
	}
}
