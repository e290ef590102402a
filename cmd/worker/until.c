/* SPDX-License-Identifier: MIT */
/* See until.h.  The queues are counted only while the worker has no task, as a task may still be requeued. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "connect/version.h"
#include "output/progress.h"
#include "tool/cmdline.h"
#include "tool/plural.h"
#include "tool/tool.h"
#include "worker/backlog.h"
#include "worker/pipeline.h"
#include "worker/stranded.h"
#include "worker/until.h"

enum { FIRST_SECOND_MS = 1000, SAMPLE_ROUNDS = 1000 / FINISH_ROUND_MS };

bool
until_input_is_readable(void)
{
	return (fcntl(STDIN_FILENO, F_GETFL) & O_ACCMODE) != O_WRONLY;
}

static void
warn_of_ignored_input(const struct worker_queue *q)
{
	static bool warned;
	const char *queue;

	if (warned)
		return;
	warned = true;
	queue = q->temporary ? "QUEUE" : cmdline_word(q->name);
	tool_warn("warning: standard input has data, which is ignored; a log belongs on standard error; to make jobs "
	    "of the data, pipe it through work-publish -q %s -l, or give the worker that prints it --forward %s",
	    queue, queue);
}

void
until_read_input(struct worker *w)
{
	char ignored[4096];
	ssize_t n = read(STDIN_FILENO, ignored, sizeof ignored);

	if (n == -1 && (errno == EINTR || errno == EAGAIN))
		return;
	w->input_open = n > 0;
	if (n == -1) {
		tool_warn("cannot read standard input: %s", strerror(errno));
		shutdown_request(&w->shutdown, SHUTDOWN_ERROR, EX_IOERR);
	} else if (n > 0) {
		warn_of_ignored_input(w->queues);
	}
}

/*
 * With --until-eof, the queues are counted after the end of the input, so that includes all that the writer has
 * published.  A worker that has reached --count looks earlier, as the writer may be waiting for room in its queue.
 */
static bool
awaits_input(const struct worker *w)
{
	return w->input_open && !counters_at_limit(&w->counters);
}

int64_t
until_deadline(const struct worker *w)
{
	int64_t when;

	if (w->finish.mode == FINISH_NEVER || awaits_input(w) || !subscriber_is_idle(w) || queues_returning(w))
		return -1;
	if ((when = empty_time(&w->empty, link_active_at(w->mq, w->counters.active_at))) == -1)
		return -1;
	if (w->empty.rounds == 1 || (w->empty.rounds == 0 && w->last_verdict == FINISH_TENTATIVE))
		return when;
	return when > w->next_round_at ? when : w->next_round_at;
}

bool
until_awaits_only_publisher(const struct worker *w)
{
	return w->last_verdict == FINISH_TENTATIVE && w->empty.rounds > 1 && subscriber_is_idle(w);
}

/* The first sample is read in the second for which the queues must stay empty, so it does not delay the end. */
static bool
needs_sample(const struct worker *w)
{
	const struct worker_queue *q;
	bool wanted = w->empty.rounds < SAMPLE_ROUNDS;

	QUEUES_FOREACH(q, w)
		wanted |= q->stranded > 0;
	return wanted && w->empty.rounds % SAMPLE_ROUNDS == SAMPLE_ROUNDS - 1;
}

/* Verifying that a retry queue is empty can take a basic.get, so it is done only once the work queues looked empty. */
void
until_run(struct worker *w, int64_t now)
{
	bool all = w->finish.mode == FINISH_WHEN_DONE, may_end = w->empty.rounds > 0;
	int64_t when = until_deadline(w);
	struct worker_queue *q;

	if (when == -1 || now < when)
		return;
	w->next_round_at = all || may_end ? now + FINISH_ROUND_MS : 0;
	w->round_verdict = FINISH_DONE;
	if (all && needs_sample(w))
		stranded_sample(w);
	if (all || may_end)
		QUEUES_FOREACH(q, w)
			copies_recount(&q->copies, w->mq, all && may_end);
	QUEUES_FOREACH(q, w)
		empty_asked(&w->empty, q->count_cookie = rmq_count_queue(w->mq, q->name));
}

/* Only a lost connection can keep holding messages; if the broker closed or cancelled, it has requeued them at once. */
void
until_lost(struct worker *w, const struct rmq_event *e)
{
	bool had_delivered = false;
	const struct task *t;

	SCHEDULE_FOREACH(t, &w->schedule)
		if (t->latest.owned)
			departures_requeued(&t->copies->departures, t);
	if (e->taken_back || e->code != 0)
		return;
	for (unsigned i = 0; i < w->nqueues; i++) {
		had_delivered |= rmq_window(w->mq, i).may_owe;
		departures_forget(&w->queues[i].copies.departures);
	}
	finish_lost(&w->finish, e->heard_at + EMPTY_NODE_DOWN, had_delivered);
}

/*
 * True if a publisher may be running.  None is assumed once the worker, as the only consumer, has watched the queue for
 * a second and received no more than it had at first.
 */
static bool
may_be_fed(const struct worker_queue *q, int64_t now)
{
	return now - q->first.at < FIRST_SECOND_MS || q->delivered > q->first.messages || !q->copies.departures.alone;
}

static void
check_supply(struct worker *w, struct worker_queue *q, const struct rmq_event *e, enum empty_verdict verdict)
{
	if (verdict == EMPTY_STALLED && !q->passed_over)
		tool_warn("queue '%s' has %" PRIu32 " message%s but delivers none to this worker; another consumer is "
		    "probably its single active consumer", q->name, e->messages, plural(e->messages));
	q->passed_over |= verdict == EMPTY_STALLED;
	if (verdict == EMPTY_UNKNOWN)
		empty_warn_unknown(e, q->name);
	if (verdict == EMPTY_LAGGING && w->shutdown.stage == STAGE_RUNNING) {
		tool_warn(EMPTY_LAGS, q->name);
		shutdown_request(&w->shutdown, SHUTDOWN_ERROR, EX_FEWER);
	}
}

static struct finish_facts
gather_facts(struct worker *w, unsigned i, const struct rmq_event *e)
{
	struct worker_queue *q = &w->queues[i];
	const struct retry_copies *c = &q->copies;
	const struct departures *d = &c->departures;
	struct rmq_window window = rmq_window(w->mq, i);
	int64_t now = rmq_now(), quiet_ms = now - w->counters.active_at;
	enum empty_verdict verdict = empty_judge(&w->empty, &q->others, e, window, quiet_ms);
	bool retries = c->state == COPIES_ON && policy_longest_delay() > 0;
	bool is_empty = verdict == EMPTY_YES || verdict == EMPTY_OWED;

	check_supply(w, q, e, verdict);
	backlog_check_alone(w, i);
	return (struct finish_facts){ .now = now, .quiet_ms = quiet_ms, .rounds = w->empty.rounds,
	    .empty = is_empty && !w->input_open, .at_limit = counters_at_limit(&w->counters),
	    .has_ready = e->messages > 0 || verdict == EMPTY_UNKNOWN, .terminal = tool_has_terminal(),
	    .settles = retries || c->found > 1 || d->redelivered || w->link.loss != NULL,
	    .requeue_pending = departures_requeue_pending(d) && rmq_queue_type(w->mq, i) != RMQ_QUEUE_CLASSIC,
	    .may_be_fed = may_be_fed(q, now), .dead_lettered = copies_dead_lettered(c),
	    .retries = copies_waiting(c), .retries_unknown = c->count_unknown, .stranded = q->stranded,
	    .hidden_until = retries && (c->assumed || policy_native()) ? d->due_at : 0, .may_owe = window.may_owe,
	    .may_be_held = window.owed > 0 || e->others > 0, .undelivered = window.owes_long,
	    .missing_retries = d->retries,
	    .missing_requeues = d->requeues, .may_delay = rmq_queue_type(w->mq, i) != RMQ_QUEUE_CLASSIC &&
		(rmq_server_release(w->mq) == 0 || version_reaches(w->mq, 4, 3)) };
}

/* Nobody can count the messages that a queue delays natively.  Retry queues are hidden only by a missing permission. */
static void
announce_hidden(const char *queue, int64_t secs)
{
	char remedy[POLICY_NAME + 100] = "";

	if (!policy_native())
		snprintf(remedy, sizeof remedy, " (to avoid that, grant the read permission on '%s.*', even if there "
		    "are no such queues)", queue);
	tool_warn("cannot count the delayed jobs of queue '%s'; waiting %" PRId64 " s for any that return%s", queue,
	    secs, remedy);
}

static void
announce(const struct worker_queue *q, const struct finish_facts *f, struct finish_decision d)
{
	const char *queue = q->name;
	int64_t secs = (d.wait_ms + 999) / 1000;
	int64_t n = d.cause == CAUSE_MISSING_RETRIES ? f->missing_retries : f->missing_requeues;

	if (d.cause == CAUSE_UNCOUNTED_RETRIES && q->copies.dead.unknown)
		tool_warn("cannot tell whether queue '%s.dead' is empty; waiting", queue);
	else if (d.cause == CAUSE_UNCOUNTED_RETRIES)
		tool_warn("cannot tell whether the retry queues of '%s' are empty; waiting", queue);
	else if (d.cause == CAUSE_STRANDED_RETRIES)
		tool_warn("waiting for %" PRId64 " retried job%s that the broker could not return to queue '%s'; it "
		    "tries again every three minutes", f->stranded, plural((uint64_t)f->stranded), queue);
	else if (d.cause == CAUSE_HIDDEN_RETRIES)
		announce_hidden(queue, secs);
	else if (d.cause == CAUSE_LOST_CONNECTION)
		tool_warn("the lost connection may still hold jobs; waiting up to %" PRId64 " s for them to return",
		    secs);
	else if (d.cause != CAUSE_RETRIES)
		tool_warn("%" PRId64 " %s job%s did not return to queue '%s' yet; waiting up to %" PRId64 " s for the "
		    "broker", n, d.cause == CAUSE_MISSING_RETRIES ? "retried" : "requeued", plural((uint64_t)n), queue,
		    secs);
	else if (progress_time() == -1)
		tool_warn("waiting for %" PRId64 " job%s in the retry queues of '%s'", f->retries,
		    plural((uint64_t)f->retries), queue);
}

static void
conclude(struct worker *w)
{
	static const enum shutdown_reason reasons[] = { [FINISH_DONE] = SHUTDOWN_DRAINED,
	    [FINISH_UNDONE] = SHUTDOWN_FINISHED, [FINISH_IN_DOUBT] = SHUTDOWN_IN_DOUBT };
	const struct worker_queue *q;

	empty_warn_owed(&w->empty, &w->link);
	pipeline_warn_of_peers(w);
	shutdown_request(&w->shutdown, reasons[w->round_verdict], 0);
	QUEUES_FOREACH(q, w)
		if (w->finish.mode == FINISH_WHEN_EMPTY)
			copies_warn_waiting(&q->copies);
		else
			departures_warn_missing(&q->copies.departures, q->name);
}

void
until_answered(struct worker *w, const struct rmq_event *e)
{
	uint64_t i = e->cookie - w->empty.first_cookie;
	struct finish_decision d = { .verdict = FINISH_WAIT, .cause = CAUSE_JOBS };
	struct finish_facts facts;
	bool settled;

	if (w->empty.waiting == 0 || i >= w->nqueues)
		return;
	if (schedule_empty(&w->schedule)) {
		facts = gather_facts(w, (unsigned)i, e);
		if ((d = finish_decide(&w->finish, &facts)).announce)
			announce(&w->queues[i], &facts, d);
	}
	settled = empty_answered(&w->empty, d.cause < CAUSE_JOBS);
	if (d.verdict == FINISH_UNDONE && d.cause == CAUSE_JOBS)
		shutdown_request(&w->shutdown, SHUTDOWN_FINISHED, 0);
	w->round_verdict = d.verdict > w->round_verdict ? d.verdict : w->round_verdict;
	if (w->empty.waiting == 0)
		w->last_verdict = w->round_verdict;
	if (settled && w->round_verdict < FINISH_TENTATIVE && subscriber_is_idle(w))
		conclude(w);
}
