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

/* A single message's time runs from when it is known; that of many begins anew with each that is settled. */
static void
set_deadline(struct sender *s)
{
	if (!watch_has_work(s))
		s->deadline = -1;
	else if (s->deadline < 0 && s->plan.limit_ms >= 0 && (s->in.at_end || !s->plan.single))
		s->deadline = rmq_now() + s->plan.limit_ms;
}

static bool
is_over(const struct sender *s)
{
	return (rmq_failed(s->mq) && !feed_is_due(s)) || s->hopeless ||
	    (sender_is_fed(s) && s->ledger.counts.unsettled == 0 && (s->link.was_up || s->status != EX_OK));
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

	for (;;) {
		feed_session(s);
		if (s->offline != NULL && (s->fed || s->in.records > 0)) {
			if (s->in.records > 0)
				sender_fail(s, EX_UNAVAILABLE, "%s", s->offline);
			s->hopeless = true;
		}
		if (is_over(s))
			return;
		set_deadline(s);
		input = feed_pollfd(s);
		loop_wait(&s->mq, s->offline == NULL ? 1 : 0, &input, 1, watch_next_time(s));
		if (input.revents != 0)
			feed_readable(s);
		watch_events(s);
		watch_signals(s);
		tell_progress(s);
		if (!is_over(s))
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
		watch_first_signal(&s, sig);
	s.hopeless = sig != 0;
	run(&s);
	return end_conclude(&s);
}

void
publish_check_input(int words, const struct destination_options *destination)
{
	const struct publish_options *o = &publish_options;

	/* These three options have their own errors, which say what input they need. */
	if (o->checkpoint == NULL && input_options.follow == INPUT_FOLLOW_NO && o->pace == 0)
		default_check(words, destination, o->spool == NULL ? "-l" : NULL);
}
