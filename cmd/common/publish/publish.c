/* SPDX-License-Identifier: MIT */
/*
 * See publish.h.  Each turn of the loop feeds as many records as the session
 * takes, waits, and looks at what happened.  It ends when every record that
 * was read is settled, or when that can no longer be reached.
 */

#include <unistd.h>

#include "loop/loop.h"
#include "output/progress.h"
#include "publish/sender.h"
#include "tool/tool.h"

/* Tells the shutdown the present state, and returns whether the run continues. */
static bool
observe(struct sender *s)
{
	const struct send_state state = {
		.up = s->link.up,
		.was_up = s->link.was_up,
		.session_ended = rmq_failed(s->mq) && !feed_is_due(s),
		.failed = s->error.status != EX_OK,
		.undeliverable = s->ledger.first_returned != 0 || s->ledger.counts.nacked > 0,
		.record_waits = s->next == INPUT_RECORD && replay_time(&s->replay) < 0,
		.input_ended = s->in.at_end,
		.settled = s->ledger.settled,
		.unsettled = s->ledger.counts.unsettled - s->ledger.counts.held,
		.in_doubt = s->ledger.counts.in_doubt,
		.uploaded_at = rmq_progress(s->mq).uploaded_at,
	};

	shutdown_observe(&s->shutdown, &state, rmq_now());
	return !shutdown_is_over(&s->shutdown, &state);
}

static void
tell_progress(struct sender *s)
{
	progress_tell(&(struct progress_state){
		.counts = { { s->ledger.counts.confirmed, "confirmed" }, { s->ledger.counts.unsettled, "in flight" } },
		.at = s->in.end,
		.size = s->input_size,
	});
}

static void
run(struct sender *s)
{
	struct pollfd input;
	int sig;

	for (;;) {
		feed_session(s);
		keep_if_offline(s);
		if (!observe(s))
			return;
		input = feed_pollfd(s);
		loop_wait(&s->mq, s->offline == NULL ? 1 : 0, &input, 1, watch_next_time(s));
		watch_events(s);
		/* Signals come before the input: Ctrl-C also ends a pipe's writer, perhaps within a record. */
		if (input.revents & POLLHUP)
			loop_read_signals();
		while ((sig = loop_signal()) != 0)
			watch_signal(s, sig);
		if (input.revents != 0 && (s->shutdown.interrupt.signal == 0 || s->follow != NULL))
			feed_readable(s);
		tell_progress(s);
		if (observe(s))
			watch_times(s);
	}
}

int
publish(const struct target *target, const char *default_text, int argc, char *argv[])
{
	static struct sender s;
	int sig = start_sender(&s, target, default_text, argc, argv);

	feed_start(&s);
	progress_start(!s.plan.single && !isatty(s.in.fd));
	loop_catch_end();
	if (sig != 0)
		watch_signal(&s, sig);
	run(&s);
	return end_sender(&s);
}

void
publish_check_input(int words, bool has_destination, const char *ending)
{
	const struct publish_options *o = &publish_options;

	/* These three options have their own errors, which say what input they need. */
	if (o->checkpoint == NULL && input_options.follow == INPUT_FOLLOW_NO && o->pace == 0)
		default_check(words, has_destination, ending,
		    o->spool == NULL ? " for one message, or use the option -l for one per line" : "");
}
