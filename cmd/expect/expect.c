/* SPDX-License-Identifier: MIT */
/* See expect.h. */

#include <signal.h>
#include <stdio.h>
#include <unistd.h>

#include "broker/connect.h"
#include "broker/loop.h"
#include "expect/reports.h"
#include "expect/watch.h"
#include "process/job.h"
#include "tool/tool.h"

enum { JUDGED_AHEAD = 100 };	/* messages in hand, where each takes a process */
enum { MOMENT = 20, LAST_LOOK = 2000 };	/* ms */

static const char everything[] = "#";

static void
bind_queue(struct rmq *mq, const struct expect *what, bool judged)
{
	const struct opt_list *keys = &what->keys;

	rmq_declare_exchange(mq, &(struct rmq_exchange){ .name = what->exchange, .type = "", .declare = RMQ_FIND });
	rmq_declare_queue(mq, &(struct rmq_queue){ .declare = RMQ_MAKE, .transient = true, .exclusive = true });
	for (size_t i = 0; i == 0 || i < keys->count; i++)
		rmq_bind(mq, &(struct rmq_binding){
		    .exchange = what->exchange, .routing_key = keys->count > 0 ? keys->items[i] : everything });
	rmq_consume(mq, &(struct rmq_consumer){ .no_ack = !judged, .prefetch = judged ? JUDGED_AHEAD : 0 });
}

static void
begin(struct watch *w)
{
	w->deadline = rmq_now() + w->what->within;
	if (w->what->chats) {
		fputs(" [*] Waiting for messages. To exit press CTRL+C\n", stdout);
		fflush(stdout);
	}
	command_start(&w->command, reports_own_output() ? STDERR_FILENO : -1, &w->result);
}

/* After a loss the session would bind a new queue, and nobody would know what the old one had. */
static void
take_events(struct watch *w)
{
	struct rmq_event e;

	while (!watch_is_deaf(w) && rmq_next(w->mq, &e)) {
		link_event(&w->link, &e);
		if (e.type == RMQ_READY)
			begin(w);
		else if (e.type == RMQ_DELIVERED)
			watch_look(w, &e.delivery);
	}
	watch_judge(w);
}

static bool
is_over(const struct watch *w)
{
	if (w->result.why != NULL || w->command.status != 0)
		return true;
	if (watch_is_sure(w))
		return w->what->count == 0 || w->command.pid == 0;
	return watch_is_deaf(w);
}

static void
end_commands(struct watch *w)
{
	command_end(&w->judge.command);
	command_end(&w->command);
}

static void
check_signals(struct watch *w)
{
	int sig;

	while ((sig = loop_signal()) != 0)
		if (sig == SIGCHLD) {
			command_reap(&w->command);
			command_reap(&w->judge.command);
		} else {
			rmq_free(w->mq);
			end_commands(w);
			loop_die(sig);
		}
}

/* Once the time is over, what has come by then is looked at: until nothing comes for a moment, or for ever. */
static bool
is_late(const struct watch *w, uint64_t before, int64_t *last)
{
	int64_t now = rmq_now();

	if (w->deadline < 0 || now < w->deadline)
		return false;
	if (*last >= 0)
		return w->came == before || now >= *last;
	*last = now + (now - w->deadline > MOMENT ? LAST_LOOK : MOMENT);
	return false;
}

static void
run(struct watch *w)
{
	int64_t last = -1;
	uint64_t before = 0;

	for (take_events(w); !is_over(w) && !is_late(w, before, &last); take_events(w)) {
		before = w->came;
		loop_wait(&w->mq, watch_is_deaf(w) ? 0 : 1, NULL, 0, last < 0 ? w->deadline : rmq_now() + MOMENT);
		check_signals(w);
	}
}

int
expect(const char *program, const struct expect *what)
{
	struct watch w = { .what = what, .traits = traits_given(), .deadline = -1 };
	struct rmq_config config;
	int status;

	job_setup();
	loop_catch(SIGCHLD);
	command_prepare(&w.command, what->command);
	judge_prepare(&w.judge, w.traits->judge);
	reports_begin(what);
	config = connect_config(program);
	loop_catch_end();
	w.mq = connect_open(&config);
	bind_queue(w.mq, what, judge_is_there(&w.judge));
	run(&w);
	watch_report(&w);
	result_tell(&w.result);
	status = reports_end(&w.result);
	if (!watch_is_deaf(&w))
		loop_goodbye(w.mq);
	rmq_free(w.mq);
	end_commands(&w);
	judge_free(&w.judge);
	command_free(&w.command);
	sighting_free(&w.nearest, w.traits);
	result_free(&w.result);
	return status;
}
