/* SPDX-License-Identifier: MIT */
/* The loop of a worker: its session, its commands, and what happened to them. */
#include <signal.h>
#include <stdlib.h>

#include "connect/connect.h"
#include "loop/loop.h"
#include "loop/status.h"
#include "message/declare.h"
#include "output/progress.h"
#include "process/job.h"
#include "tool/tool.h"
#include "worker/notify.h"
#include "worker/results.h"
#include "worker/turns.h"
#include "worker/worker.h"

enum {
	OWN_SESSIONS = 4,	/* the worker's, for replies, for what goes back, and for its fleet */
	FINISHED = 256		/* messages to remember, at least */
};

static void
tell_loss(const struct worker *w, const char *words)
{
	bool cancelled = w->link.taken_back && w->link.cause != RMQ_REFUSAL_ACK_TIMEOUT;
	const char *running = "";

	if (schedule_count(&w->schedule, TASK_RUNNING) > 0)
		running = "; the messages of running commands will be delivered again";
	tool_warn("%s%s%s", words, running, *running != '\0' && cancelled ? " if the queue still exists" : "");
}

/* What runs is no longer ours to acknowledge. */
static void
disown(struct worker *w)
{
	worker_take_again(w, (int64_t)schedule_owned(&w->schedule));
	log_lost(w);
	schedule_disown(&w->schedule);
	unsettled_lost(w->unsettled);
	handover_lost(&w->handover);
	jobs_lost(w);
}

/*
 * Which one took too long the broker does not say: of those whose command was run, the one that was in hand the
 * longest, and those hardly younger, because the broker looks at the time only now and then.
 */
static void
note_overdue(struct worker *w)
{
	int64_t now = rmq_now(), until = 0;
	const struct task *t;

	SCHEDULE_FOREACH(t, &w->schedule) {
		if (!t->owned || t->attempt == 0)
			continue;
		if (until == 0)
			until = t->started + (now - t->started) / 10;
		if (t->started <= until)
			policy_overdue(&w->policy, t->message);
	}
}

static void
lost(struct worker *w, const struct rmq_event *e)
{
	bool was_up = w->link.up || schedule_owned(&w->schedule) > 0;
	bool over = w->closing || (w->stage == LEAVING && !e->taken_back);
	const char *words = link_event(&w->link, e);

	if (over && w->taken == 0) {
		snprintf(w->trouble, sizeof w->trouble, "%s", w->link.lost);
	} else if (over) {
		tool_warn(LINK_DOUBT, w->link.lost);
		w->status = EX_TEMPFAIL;
	} else if (was_up) {
		if (e->taken_back)
			note_overdue(w);
		tell_loss(w, words);
		disown(w);
	}
	w->consuming = false;
	w->against &= ~AGAINST_BUSY;
	if (schedule_at_work(&w->schedule) >= w->jobs) {
		w->against |= AGAINST_BUSY;
		rmq_stop_consuming(w->mq);
	}
	worker_notify(w);
}

static void
ready(struct worker *w, const struct rmq_event *e)
{
	bool first = !w->link.was_up, told = w->link.taken_back;
	const char *words = link_event(&w->link, e);

	w->active = rmq_now();
	if (words != NULL && !told)
		tool_warn("%s", words);
	if (first) {
		worker_introduce(w);
		results_chat(w, " [*] Waiting for messages. To exit press CTRL+C\n");
	}
	empty_found(&w->empty);
	if (w->serving == SUBSCRIBED)
		w->serving = SERVED;
	if (w->serving == SERVED)
		w->trouble[0] = '\0';	/* it reconnected during the shutdown */
	w->consuming = rmq_consuming(w->mq);
	if (policy_native() && !policy_native_works(w->mq))
		worker_stop(w, EX_CONFIG);
	else
		queues_look(w, NULL);
	worker_notify(w);
}

static void
handle(struct worker *w, const struct rmq_event *e)
{
	switch (e->type) {
	case RMQ_READY:
		ready(w, e);
		break;
	case RMQ_SUBSCRIBED:
		w->serving = SERVED;
		worker_notify(w);
		break;
	case RMQ_DELIVERED:
		link_delivered(&w->link, &e->delivery);
		jobs_take(w, &e->delivery);
		break;
	case RMQ_DIFFERS:
		declare_warn_differs(e);
		break;
	case RMQ_MADE:
		queues_created(w, e);
		break;
	case RMQ_LOST:
		lost(w, e);
		break;
	case RMQ_STOPPED:
		w->consuming = false;
		worker_resume(w);
		break;
	case RMQ_ANSWERED:
		queues_look(w, e);
		worker_answered(w, e);
		break;
	case RMQ_CLOSED:
		w->stage = stage_after(w->stage, STAGE_CLOSED);
		break;
	default:
		break;
	}
}

static void
open_session(struct worker *w)
{
	w->mq = connect_open(w->config);
	queues_declare(w);
	w->unsettled = unsettled_new(w->config, w->mq, false);
	w->handover.mq = w->mq;
	w->handover.unsettled = w->unsettled;
}

static void
check_session(struct worker *w)
{
	const struct rmq_error *error;

	if (w->failed || !rmq_failed(w->mq))
		return;
	w->failed = true;
	w->link.up = w->consuming = false;
	error = rmq_error(w->mq);
	tool_warn("%s%s", error->text, worker_advice(error));
	disown(w);
	worker_stop(w, status_of(error->status));
}

/* Not before it is known where failed messages can go. */
static void
subscribe_when_possible(struct worker *w)
{
	if (w->serving == NOT_SUBSCRIBED && w->link.up && worker_works(w) && !worker_paused(w) && queues_decided(w))
		worker_subscribe(w);
}

/* Acks wait for each other only while more answers are about to come and the prefetch has room to spare. */
static size_t
ack_group(const struct worker *w)
{
	size_t spare = w->hold > w->load ? w->hold - w->load : 0;

	return w->resident && worker_works(w) && runner_active(w->runner) > 0 ? spare / 4 : 1;
}

static void
settle_ended(struct worker *w, int64_t now)
{
	struct task *t;

	jobs_collect(w, now);
	results_settle(w);
	while ((t = results_written(w)) != NULL) {
		w->active = now;
		jobs_settle(w, t);
	}
	settle_noted(w);
}

/* What became of the connection is known before what became of a command. */
void
worker_run(struct worker *w)
{
	struct rmq_event event;
	int64_t now;
	int sig;

	for (;;) {
		while (rmq_next(w->mq, &event))
			handle(w, &event);
		check_session(w);
		while ((sig = loop_signal()) != 0)
			worker_caught(w, sig);
		now = rmq_now();
		settle_ended(w, now);
		jobs_due(w, now);
		jobs_start(w);
		hold_adjust(w, now);
		copying_run(w, now);
		replies_run(w);
		unsettled_flush(w->unsettled, ack_group(w));
		unsettled_run(w->unsettled, now);
		subscribe_when_possible(w);
		worker_ask(w, now);
		fleet_run(w, now);
		notify_alive(now);
		worker_check_limits(w, now);
		if (worker_over(w, now))
			break;
		wait_for_more(w);
	}
	progress_clear();
	wait_for_handlers(w);
	leftover_tell(w);
}

void
worker_begin(struct worker *w, int notify_fd)
{
	notify_open(notify_fd);
	job_setup();
	loop_catch_end();
	loop_catch(SIGCHLD);
	loop_catch(SIGUSR1);
	loop_catch(SIGUSR2);
	w->sessions = calloc(w->nqueues * QUEUE_SESSIONS + OWN_SESSIONS, sizeof *w->sessions);
	if (w->sessions == NULL || !schedule_open(&w->schedule, w->nqueues))
		tool_fail(EX_OSERR, "cannot take messages: out of memory");
	queues_warn_if_no_command(w);
	w->began = rmq_now();
	w->replies = outbox_new(w->config, "replies");
	progress_start(progress_beside_output());
	results_begin(w);
	log_open(w);
	once_open(&w->once, turns_options.once);
	rate_start(&w->rate, turns_options.rate);
	w->finished.places = w->load > FINISHED ? w->load : FINISHED;
	run_open(w);
	if (w->finished.places < runner_capacity(w->runner))
		w->finished.places = runner_capacity(w->runner);
	open_session(w);
	fleet_begin(w);
}

void
worker_free(struct worker *w)
{
	fleet_end(w);
	runner_close(w->runner);
	schedule_close(&w->schedule);
	outbox_free(w->replies);
	w->copy_failed = unsettled_errors(w->unsettled).not_copied;
	unsettled_free(w->unsettled);
	rmq_free(w->mq);
	queues_free(w);
	free(w->sessions);
	pipes_free(&w->pipes);
	results_end(w);
	log_close(w);
	once_close(&w->once);
	free(w->finished.memory);
}
