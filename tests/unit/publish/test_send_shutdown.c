/* SPDX-License-Identifier: MIT */
/* The stages of a sender's end, and its deadlines. */
#include <signal.h>

#include "loop/link.h"
#include "peer.h"
#include "publish/shutdown.h"

#define UP .up = true, .was_up = true

static const struct send_plan lines = { .limit_ms = 100 }, endless = { .limit_ms = -1 },
    skipping = { .limit_ms = -1, .skip = true }, single = { .limit_ms = 100, .single = true, .spool = "dir" },
    by_default = { .limit_ms = 100, .single = true, .default_limit = true },
    follower = { .limit_ms = -1, .follow = true, .flushes = true };

static void
each_state_has_its_stage(void **state)
{
	static const struct row {
		const struct send_plan *plan;
		enum send_stage	 before;
		int		 signals;
		struct send_state state;
		enum send_stage	 after;
		bool		 over;
	} rows[] = {
		{ &lines,    SEND_READING,   0, { UP },                            SEND_READING,   false },
		{ &lines,    SEND_READING,   0, { .session_ended = true },         SEND_READING,   true },
		{ &lines,    SEND_READING,   0, { UP, .undeliverable = true },     SEND_DRAINING,  true },
		{ &skipping, SEND_READING,   0, { UP, .undeliverable = true },     SEND_READING,   false },
		{ &lines,    SEND_DRAINING,  0, { 0 },                             SEND_DRAINING,  false },
		{ &lines,    SEND_DRAINING,  0, { .failed = true },                SEND_DRAINING,  true },
		{ &lines,    SEND_DRAINING,  0, { .was_up = true },                SEND_DRAINING,  true },
		{ &lines,    SEND_READING,   1, { UP, .unsettled = 1 },            SEND_DRAINING,  false },
		{ &follower, SEND_READING,   1, { UP, .unsettled = 1 },            SEND_FLUSHING,  false },
		{ &follower, SEND_READING,   1, { UP },                            SEND_FLUSHING,  true },
		{ &follower, SEND_READING,   1, { UP, .undeliverable = true },     SEND_DRAINING,  true },
		{ &lines,    SEND_READING,   2, { UP, .unsettled = 1 },            SEND_ABANDONED, true },
		{ &lines,    SEND_READING,   1, { .was_up = true, .unsettled = 1 }, SEND_ABANDONED, true },
		{ &lines,    SEND_READING,   1, { .unsettled = 1, .in_doubt = 1 }, SEND_DRAINING,  false },
		{ &lines,    SEND_ABANDONED, 1, { UP, .unsettled = 1 },            SEND_ABANDONED, true },
	};
	struct send_shutdown s;

	(void)state;
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof *rows; r++) {
		shutdown_start(&s, r->plan, true);
		shutdown_enter(&s, r->before);
		for (int i = 0; i < r->signals; i++)
			assert_int_equal(shutdown_note_signal(&s, i == 0 ? SIGTERM : SIGINT, 0), i == 0);
		shutdown_observe(&s, &r->state, 0);
		if (s.stage != r->after || shutdown_is_over(&s, &r->state) != r->over)
			fail_msg("row %td", r - rows);
		assert_int_equal(s.interrupt.signal, r->signals > 0 ? SIGTERM : 0);
	}
}

/* Each run has a message in flight at time 0, and the state of its row at time 10. */
static void
a_deadline_runs_only_while_work_is_outstanding(void **state)
{
	static const struct row {
		const struct send_plan *plan;
		struct send_state state;
		int64_t		 due;
		int		 signal;
	} rows[] = {
		{ &lines,   { UP, .unsettled = 1, .settled = 5 },        100 },
		{ &lines,   { UP, .unsettled = 1, .settled = 6 },        110 },
		{ &lines,   { UP, .record_waits = true },                100 },
		{ &lines,   { UP },                                      -1 },
		{ &lines,   { 0 },                                       100 + LINK_LATE },
		{ &single,  { 0 },                                       -1 },
		{ &single,  { UP, .unsettled = 1, .input_ended = true }, 110 },
		{ &lines,   { UP, .unsettled = 1, .uploaded_at = 8 },    100 },
		{ &by_default, { UP, .unsettled = 1, .input_ended = true, .uploaded_at = 15 }, 115 },
		{ &endless, { UP, .unsettled = 1 },                      -1 },
		{ &endless, { UP, .unsettled = 1 },                      10 + LINK_GRACE, SIGTERM },
		{ &lines,   { UP, .unsettled = 1 },                      100, SIGTERM },
	};
	struct send_shutdown s;

	(void)state;
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof *rows; r++) {
		shutdown_start(&s, r->plan, true);
		shutdown_observe(&s, &(struct send_state){ UP, .unsettled = 1, .settled = 5 }, 0);
		if (r->signal != 0)
			shutdown_note_signal(&s, r->signal, 10);
		shutdown_observe(&s, &r->state, 10);
		if (shutdown_next_time(&s, r->state.was_up) != r->due ||
		    shutdown_check_time(&s, r->state.was_up, r->due < 0 ? INT64_MAX : r->due - 1) != SEND_IN_TIME)
			fail_msg("row %td", r - rows);
		if (r->due >= 0)
			assert_int_equal(shutdown_check_time(&s, r->state.was_up, r->due),
			    r->plan == &endless ? SEND_GRACE_EXPIRED : SEND_LIMIT_EXPIRED);
		assert_int_equal(s.stage == SEND_ABANDONED, r->due >= 0);
	}
}

static void
a_signal_spools_only_a_message_that_is_known_to_be_whole(void **state)
{
	static const struct row {
		const struct send_plan *plan;
		int		 signal, ended_ms_ago;
		bool		 has_writer, spools;
	} rows[] = {
		{ &single, SIGTERM, -1,  false, true },
		{ &single, SIGHUP,  0,   false, true },
		{ &single, SIGINT,  -1,  false, false },
		{ &lines,  SIGTERM, -1,  false, false },
		{ &single, SIGTERM, -1,  true,  false },
		{ &single, SIGTERM, 249, true,  false },
		{ &single, SIGTERM, 250, true,  true },
	};
	struct send_shutdown s;

	(void)state;
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof *rows; r++) {
		shutdown_start(&s, r->plan, r->has_writer);
		if (r->ended_ms_ago >= 0)
			shutdown_note_input_end(&s, 1000 - r->ended_ms_ago);
		shutdown_note_signal(&s, r->signal, 1000);
		if (s.spools_at_signal != r->spools)
			fail_msg("row %td", r - rows);
	}
}

static void
a_follower_flushes_for_two_seconds_and_then_awaits_its_confirms(void **state)
{
	struct send_shutdown s;

	(void)state;
	shutdown_start(&s, &follower, false);
	shutdown_note_signal(&s, SIGTERM, 0);
	assert_int_equal(shutdown_check_time(&s, true, 1999), SEND_IN_TIME);
	assert_int_equal(shutdown_check_time(&s, true, 2000), SEND_FLUSH_EXPIRED);
	assert_false(shutdown_is_over(&s, &(struct send_state){ UP, .unsettled = 1, .in_doubt = 1 }));
	assert_int_equal(shutdown_next_time(&s, true), LINK_GRACE);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_state_has_its_stage),
		cmocka_unit_test(a_deadline_runs_only_while_work_is_outstanding),
		cmocka_unit_test(a_signal_spools_only_a_message_that_is_known_to_be_whole),
		cmocka_unit_test(a_follower_flushes_for_two_seconds_and_then_awaits_its_confirms),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
