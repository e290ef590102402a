/* SPDX-License-Identifier: MIT */
/* The stages of a shutdown and its exit status, as tables of events. */
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "worker/control/shutdown.h"

/*
 * Capitals are requests: finished, nothing left, time limit, fleet drain, SIGTERM, SIGINT, errors 70 and 74, broken
 * pipe.  Small letters are facts: idle, released, closed, flushed, deliveries arriving, and the deadline.
 */
static const struct row {
	const char	*events;
	enum shutdown_stage stage;
	int		 status, signal;
	struct shutdown_summary summary;
	struct counters	 counters;
} rows[] = {
	{ "ircfd", STAGE_RUNNING },
	{ "F", STAGE_DRAINING },
	{ "Fi", STAGE_RELEASING },
	{ "Fir", STAGE_CLOSING },
	{ "Fic", STAGE_FLUSHING },
	{ "Fircf", STAGE_EXITED },
	{ "Fircd", STAGE_EXITED },
	{ "Fird", STAGE_EXITED, 75 },
	{ "Fiad", STAGE_RELEASING },
	{ "TiaT", STAGE_FLUSHING, 75 },
	{ "TircT", STAGE_EXITED },
	{ "Ld", STAGE_TERMINATING, 75 },
	{ "Ldi", STAGE_RELEASING, 75 },
	{ "Lddi", STAGE_RELEASING, 75 },
	{ "Lddd", STAGE_EXITED, 75 },
	{ "DT", STAGE_DRAINING },
	{ "TT", STAGE_TERMINATING, 75 },
	{ "TTT", STAGE_KILLING, 75 },
	{ "TTTT", STAGE_FLUSHING, 75 },
	{ "I", STAGE_DRAINING, 0, SIGINT },
	{ "IEO", STAGE_DRAINING, 70 },
	{ "Ed", STAGE_TERMINATING, 75 },
	{ "TPO", STAGE_DRAINING, 74, SIGPIPE },
	{ "L", STAGE_DRAINING, 69, 0, { .unreachable = true } },
	{ "T", STAGE_DRAINING, 0, 0, { .unreachable = true } },
	{ "F", STAGE_DRAINING, 75, 0, { .not_copied = true } },
	{ "I", STAGE_DRAINING, 75, 0, { .not_copied = true } },
	{ "E", STAGE_DRAINING, 70, 0, { .not_copied = true } },
	{ "F", STAGE_DRAINING, 75, 0, { .recounted = true } },
	{ "T", STAGE_DRAINING, 1, 0, .counters = { .max_taken = 2, .succeeded = 1 } },
	{ "F", STAGE_DRAINING, 1, 0, { .until = FINISH_WHEN_EMPTY }, { .failed = 1 } },
	{ "F", STAGE_DRAINING, 0, 0, { .until = FINISH_WHEN_EMPTY }, { .failed = 1, .succeeded = 1 } },
	{ "D", STAGE_DRAINING, 0, 0, { .until = FINISH_WHEN_EMPTY }, { .failed = 1 } },
	{ "N", STAGE_DRAINING, 0, 0, { .until = FINISH_WHEN_DONE }, { .failed = 1 } },
	{ "F", STAGE_DRAINING, 1, 0, { .until = FINISH_WHEN_DONE }, { .succeeded = 1 } },
	{ "N", STAGE_DRAINING, 1, 0, { .until = FINISH_WHEN_DONE, .gave_up = true }, { .succeeded = 1 } },
	{ "F", STAGE_DRAINING, 0, 0, { .gave_up = true } },
	{ "L", STAGE_DRAINING, 1, 0, { .until = FINISH_WHEN_DONE } },
	{ "T", STAGE_DRAINING, 1, 0, { .until = FINISH_WHEN_DONE } },
	{ "T", STAGE_DRAINING, 1, 0, { .until = FINISH_WHEN_EMPTY }, { .max_taken = -1 } },
	{ "T", STAGE_DRAINING, 0, 0, { .until = FINISH_WHEN_EMPTY }, { .max_taken = 1, .taken = 1, .succeeded = 1 } },
	{ "T", STAGE_DRAINING, 0, 0, { .until = FINISH_WHEN_EMPTY }, { -1, .max_started = 1, .started = 1 } },
	{ "NT", STAGE_DRAINING, 0, 0, { .until = FINISH_WHEN_EMPTY }, { .max_taken = -1 } },
	{ "LT", STAGE_DRAINING, 0, 0, { .until = FINISH_WHEN_EMPTY }, { .max_taken = -1 } },
	{ "DT", STAGE_DRAINING, 0, 0, { .until = FINISH_WHEN_EMPTY }, { .max_taken = -1 } },
};

static void
play(struct shutdown *s, const char *event)
{
	static const struct {
		enum shutdown_reason reason;
		int		 code;
	} requests['a'] = { ['F'] = { SHUTDOWN_FINISHED }, ['L'] = { SHUTDOWN_TIME_LIMIT }, ['D'] = { SHUTDOWN_FLEET },
	    ['T'] = { SHUTDOWN_SIGNAL, SIGTERM }, ['I'] = { SHUTDOWN_SIGNAL, SIGINT }, ['E'] = { SHUTDOWN_ERROR, 70 },
	    ['O'] = { SHUTDOWN_ERROR, 74 }, ['P'] = { SHUTDOWN_BROKEN_PIPE }, ['N'] = { SHUTDOWN_DRAINED } };
	struct shutdown_facts f = { .now = 1 };

	for (; *event != '\0'; event++) {
		if (*event < 'a')
			shutdown_request(s, requests[(int)*event].reason, requests[(int)*event].code);
		f.idle |= *event == 'i';
		f.released |= *event == 'r';
		f.closed |= *event == 'c';
		f.flushed |= *event == 'f';
		f.now = *event == 'd' ? s->deadline : f.now;
		f.busy_until = *event == 'a' || f.busy_until > 0 ? f.now + 1 : 0;
		for (enum shutdown_stage last = s->stage; shutdown_advance(s, &f) != STEP_NONE; last = s->stage)
			assert_true(s->stage > last);
	}
}

static void
stages_and_statuses(void **state)
{
	(void)state;
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof *rows; r++) {
		struct shutdown s = { .grace_ms = 30000 };
		struct shutdown_summary summary = r->summary;
		struct shutdown_verdict v;

		play(&s, r->events);
		summary.counters = &r->counters;
		v = shutdown_verdict(&s, &summary);
		if (s.stage != r->stage || v.status != r->status || v.signal != r->signal)
			fail_msg("%s: stage %d, status %d, signal %d", r->events, s.stage, v.status, v.signal);
	}
}

/* The signal ends the wait for a retry's delay, for which the deadline had been postponed. */
static void
a_signal_takes_only_the_grace(void **state)
{
	struct shutdown s = { .grace_ms = 2000 };

	(void)state;
	shutdown_request(&s, SHUTDOWN_FINISHED, 0);
	shutdown_advance(&s, &(struct shutdown_facts){ .now = 1000 });
	shutdown_advance(&s, &(struct shutdown_facts){ .now = 4000, .busy_until = 60000 });
	assert_int_equal(shutdown_advance(&s, &(struct shutdown_facts){ .now = 9000, .busy_until = 60000 }), STEP_NONE);
	shutdown_request(&s, SHUTDOWN_SIGNAL, SIGTERM);
	assert_int_equal(shutdown_advance(&s, &(struct shutdown_facts){ .now = 10000 }), STEP_NONE);
	assert_int_equal(shutdown_advance(&s, &(struct shutdown_facts){ .now = 12000 }), STEP_TIMED_OUT);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(stages_and_statuses),
		cmocka_unit_test(a_signal_takes_only_the_grace),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
