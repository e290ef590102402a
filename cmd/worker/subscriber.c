/* SPDX-License-Identifier: MIT */
/* See subscriber.h. */
#include "connect/version.h"
#include "loop/loop.h"
#include "message/arguments.h"
#include "message/consumer.h"
#include "message/declare.h"
#include "message/headers.h"
#include "settle/wear.h"
#include "tool/tool.h"
#include "worker/need.h"
#include "worker/outcome/failure.h"
#include "worker/pipeline.h"
#include "worker/report.h"
#include "worker/worker.h"

enum { MARGIN_MS = 60 * 1000, MAX_HELD_RETRIES = 256 };

/*
 * Returns the longest time for which a message may stay unacknowledged: its own attempts, those of the messages before
 * it, and a hold by the circuit breaker.
 */
static int64_t
consumer_timeout(const struct admission *a)
{
	int64_t one = policy_options.job_timeout + policy_options.kill_after, all = one, delay;
	size_t rounds = (admission_total_prefetch(a) + a->config.load - 1) / a->config.load;
	unsigned attempt = 1;

	while (attempt <= POLICY_DELAYS && policy_held(delay = policy_delay(attempt++)))
		all += delay + one;
	return all * (int64_t)rounds + BREAKER_HOLD_MS + MARGIN_MS;
}

/*
 * x-priority is set to detect a stream, which refuses it.  Declaring the queue does not reveal a stream where that is
 * the default queue type.
 */
static struct rmq_consumer
describe_consumer(const struct worker *w, size_t i, struct rmq_table *arguments)
{
	const struct worker_queue *q = &w->queues[i];
	bool timed = policy_options.job_timeout > 0 && !q->temporary && version_reaches(w->mq, 4, 3) &&
	    !headers_have(consumer_arguments, RMQ_CONSUMER_TIMEOUT);
	struct rmq_error error = { 0 };

	if (arguments == NULL || (timed && !rmq_table_set_integer(arguments, RMQ_CONSUMER_TIMEOUT, RMQ_INT64,
	    consumer_timeout(&w->admission), &error)))
		tool_fail(EX_OSERR, "cannot subscribe: out of memory");
	if ((declare_options.how < DECLARE_PASSIVE || w->finish.mode != FINISH_NEVER) &&
	    !rmq_table_has(arguments, STREAM_OFFSET))
		arguments_suggest_number(arguments, "x-priority", 0);
	return (struct rmq_consumer){ .queue = q->temporary ? NULL : q->name, .arguments = arguments,
	    .prefetch = (uint16_t)admission_prefetch(&w->admission, i),
	    .optional = timed ? RMQ_CONSUMER_TIMEOUT : NULL, .probe_optional = w->nqueues > 1 };
}

const char *
subscriber_advice(const struct rmq_error *error)
{
	if (!rmq_refusal_rejects(&error->refusal, "x-priority") || error->refusal.queue_type != RMQ_QUEUE_STREAM)
		return "";
	return " (it is a stream, which receive --offset=first reads; create work queues with --queue-type=quorum)";
}

/*
 * A requeue can reorder messages, because a quorum queue without a delivery limit requeues to its end.  That is the
 * default before RabbitMQ 4.0.
 */
static void
gather_queue_facts(struct worker *w, struct admission_facts *f)
{
	f->saturated = f->replaceable = f->classic = f->quorum = f->survives_cancel = true;
	for (unsigned i = 0; i < w->nqueues; i++) {
		struct worker_queue *q = &w->queues[i];
		struct rmq_window window = rmq_window(w->mq, i);
		enum rmq_queue_type type = q->temporary ? RMQ_QUEUE_CLASSIC : rmq_queue_type(w->mq, i);
		enum admission_need need;

		if (q->copies.probe.mq != NULL) {
			peers_forget(w, i);	/* a cancel after the probe needs a fresh consumer count */
			f->in_progress++;	/* the stop of --order-by must wait for the probe's answer */
		}
		need = need_update(w, i, f);
		f->need = need > f->need ? need : f->need;
		f->changing |= window.pending;
		f->saturated &= window.saturated;
		f->replaceable &= window.replaceable;
		f->prefetch = window.prefetch > f->prefetch ? window.prefetch : f->prefetch;
		f->classic &= type == RMQ_QUEUE_CLASSIC;
		f->quorum &= type == RMQ_QUEUE_QUORUM;
		f->survives_cancel &= need_auto_delete(w, i, false) == PROBE_NO;
	}
	f->peers = peers_seen(w, 0);
	f->backlog = w->queues->peers.backlog;
	f->reorders = f->unstarted > 0 && !f->classic && (wear_limit() < 0 || !version_reaches(w->mq, 4, 0));
}

static void
count_unstarted(const struct worker *w, struct admission_facts *f)
{
	bool can_copy = !copies_errors(unsettled_copies(w->unsettled)).cannot_replace;
	const struct task *t;

	f->counted_since = f->now;
	SCHEDULE_FOREACH_IN(t, &w->schedule, TASK_WAITING)
		if (task_is_unstarted(t) && !t->latest.counted) {
			f->unstarted++;
		} else if (task_is_unstarted(t) && can_copy) {
			f->counted++;
			f->counted_since = loop_earlier(f->counted_since, t->latest.since);
		}
}

/*
 * Returns the time from the end of a job to the delivery that replaces its message, which the prefetch has to bridge.
 * With --forward, the ack first waits for a confirm, and so for the broker's disk.
 */
static int64_t
refill_time(const struct worker *w)
{
	return rmq_answer_time(w->mq) + downstream_confirm_ms(&w->outcomes.downstream);
}

static bool
is_ready(const struct worker *w)
{
	return w->link.up && queues_decided(w) && pipeline_is_ready(w) && w->outcomes.health.state != HEALTH_STARTING;
}

static struct admission_facts
gather_facts(struct worker *w, int64_t now)
{
	const struct handover *handover = &w->outcomes.handover;
	const struct schedule *s = &w->schedule;
	struct admission_facts f = { .now = now, .round_trip_ms = refill_time(w),
	    .capacity = rmq_progress(w->mq).capacity,
	    .ready = is_ready(w), .stopping = shutdown_requested(&w->shutdown),
	    .outage_suspected = breaker_suspects_outage(&w->outcomes.breaker),
	    .breaker_open = w->outcomes.breaker.open, .handover_cancels = handover->needs_cancel,
	    .busy_slots = runner_active(w->runner) + schedule_count(s, TASK_WRITING),
	    .waiting = schedule_count(s, TASK_WAITING),
	    .in_progress = schedule_in_progress(s), .all_acked = schedule_empty(s) && handover->held == 0,
	    .consuming = rmq_consuming(w->mq), .needs_untried = breaker_needs_untried(&w->outcomes.breaker, s) };

	if (w->admission.state == ADMISSION_STARTING && w->config->keep_trying)
		f.start_at = runner_ready_at(w->runner);
	if (f.busy_slots > 0 && admission_long_at(&w->admission) != -1)
		count_unstarted(w, &f);
	gather_queue_facts(w, &f);
	return f;
}

/*
 * The only function that starts or cancels the worker's consumers.  After a cancel, rmq_resume_consuming() has no
 * effect until RMQ_STOPPED has arrived.
 */
static void
apply_state(struct worker *w, bool first, const struct admission_facts *f, bool refill)
{
	const struct admission *a = &w->admission;

	if (a->state != ADMISSION_OPEN) {
		rmq_stop_consuming(w->mq);
		return;
	}
	for (unsigned i = 0; i < w->nqueues; i++) {
		if (first) {
			struct rmq_table *arguments = rmq_table_copy(consumer_arguments);
			const struct rmq_consumer consumer = describe_consumer(w, i, arguments);

			rmq_consume(w->mq, &consumer);
			rmq_table_free(arguments);
		} else if (a->automatic) {
			size_t held = schedule_count_lane(&w->schedule, i, TASK_RESTING) +
			    (f->needs_untried ? schedule_count_lane(&w->schedule, i, TASK_WAITING) : 0);

			held = held < MAX_HELD_RETRIES ? held : MAX_HELD_RETRIES;
			rmq_prefetch(w->mq, i, (uint16_t)a->prefetch,
			    refill && (!f->breaker_open || peers_allow_fetch(w, i)) ? held : 0);
		}
		rmq_exclude(w->mq, i, w->queues[i].excluded);
	}
	if (!f->consuming) {
		rmq_resume_consuming(w->mq);
		w->counters.active_at = f->now;
	}
}

/*
 * Returns the waiting messages of a paused or unhealthy worker to the broker.  A pause simply requeues them, unless the
 * worker keeps subscribing so that the queue does not expire.  That can repeat many times, so failure_event() then
 * chooses a way that spares the delivery limit.
 */
static void
release_waiting(struct worker *w, bool due)
{
	const struct admission *a = &w->admission;
	struct task *t, *following;

	SCHEDULE_FOREACH_SAFE(t, &w->schedule, following) {
		bool yields = a->state != ADMISSION_OPEN || t->queue->excluded, kept_alive = t->queue->pause.reported;

		if (t->state != TASK_WAITING)
			continue;
		if (a->paused && a->state == ADMISSION_OPEN && yields && !kept_alive) {
			outcome_dispose(&w->outcomes, t, FATE_REQUEUE);
			w->counters.taken--;
		} else if (due || (yields && kept_alive)) {
			w->counters.taken -= failure_event(&w->outcomes, t, yields ? EVENT_YIELDED : EVENT_SUSPENDED,
			    NULL);
		}
	}
}

/* Returns how many acks to combine: more than one only while resident handlers are busy and prefetch is to spare. */
static size_t
ack_group(const struct admission *a, const struct admission_facts *f)
{
	size_t prefetch = admission_total_prefetch(a), load = a->config.load;

	return a->config.resident && !f->stopping && f->busy_slots > 0 && prefetch > load ? (prefetch - load) / 4 : 1;
}

void
subscriber_run(struct worker *w, int64_t now)
{
	struct admission *a = &w->admission;
	const enum admission_state previous = a->state;
	const struct admission_facts facts = gather_facts(w, now);
	const struct admission_decision d = admission_decide(a, &facts);

	if (a->state != ADMISSION_STARTING)
		apply_state(w, previous == ADMISSION_STARTING, &facts, d.refill);
	if (a->state != previous && (a->state == ADMISSION_YIELDING || a->state == ADMISSION_BUSY)) {
		report_status(w);
		w->queues->peers.count_at = now;
	}
	if (d.release || a->paused)
		release_waiting(w, d.release);
	outcome_send_requeues(&w->outcomes, d.requeue);
	unsettled_flush(w->unsettled, ack_group(a, &facts));
	unsettled_run(w->unsettled, now);
	w->subscriber_at = d.deadline;
	for (unsigned i = 0; i < w->nqueues; i++) {
		struct worker_queue *q = &w->queues[i];

		if (!d.ask_peers || (a->state != previous && admission_suspended(a)))
			peers_forget(w, i);
		if (d.ask_peers)
			w->subscriber_at = loop_earlier(w->subscriber_at, peers_count(w, i, now));
		if ((d.ask_autodelete && need_auto_delete(w, i, true) == PROBE_UNKNOWN) || d.ask_type ||
		    (d.ask_shared_type && q->peers.seen == PEERS_SOME))
			rmq_probe_type(w->mq, i);
	}
}

/* After a resume from cancelled consumers, the status is reported only once they have subscribed again. */
void
subscriber_toggle_pause(struct worker *w)
{
	if (shutdown_requested(&w->shutdown))
		return;
	admission_toggle_pause(&w->admission);
	w->counters.active_at = rmq_now();
	for (size_t i = 0; i < w->nqueues; i++)
		w->queues[i].pause.reported = false;
	tool_warn(w->admission.paused ? "paused" : "resumed");
	if (w->admission.paused || w->admission.state != ADMISSION_CLOSED)
		report_status(w);
}

bool
subscriber_is_idle(const struct worker *w)
{
	bool open = w->admission.state == ADMISSION_OPEN && !w->admission.paused;

	return !shutdown_requested(&w->shutdown) && schedule_empty(&w->schedule) &&
	    copies_idle(unsettled_copies(w->unsettled)) && w->link.up &&
	    (rmq_consuming(w->mq) ? open : counters_at_limit(&w->counters));
}
