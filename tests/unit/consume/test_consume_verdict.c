/* SPDX-License-Identifier: MIT */
/* How a receiver ends: its status, and the closing lines. */
#include <signal.h>

#include "consume/verdict.h"
#include "peer.h"

#define LINE(name)	(1u << LINE_##name)
#define BY_SIGINT	(-1)

/* Runs that have subscribed, and whose close the broker has confirmed. */
#define CLOSED		.subscribed = true, .closed = true
#define RUN(m, n)	.mode = MODE_##m, .count = (n), CLOSED
#define TAKE		RUN(TAKE, -1)
#define PEEK		RUN(PEEK, -1), .until_empty = true
#define UNTIL_DONE	.until_empty = true, .until_done = true
#define DONE(m)		.mode = MODE_##m, .count = -1, CLOSED, UNTIL_DONE, .drained = true
#define UNCLOSED(m)	.mode = MODE_##m, .count = -1, .subscribed = true
#define OUTAGE		.session_status = 69, .outage = true

static const struct row {
	int		 status;
	unsigned	 lines;
	struct consume_facts facts;
} rows[] = {
	/* Limits. */
	{ 0,  0, { TAKE, .timed_out = true } },
	{ 0,  0, { TAKE, .timed_out = true, .until_empty = true } },
	{ 0,  0, { RUN(TAKE, 3), .taken = 3 } },
	{ 1,  LINE(FEWER), { RUN(TAKE, 3), .taken = 2, .timed_out = true } },
	{ 69, LINE(UNSUBSCRIBED), { .closed = true, .count = 3, .timed_out = true } },
	{ 77, LINE(UNSUBSCRIBED), { .closed = true, .count = -1, .timed_out = true, .refusal_status = 77 } },
	{ 0,  0, { .closed = true, .count = -1, .timed_out = true, .taken = 1 } },

	/* Signals. */
	{ 0,  0, { .closed = true, .count = -1, .signal = SIGTERM } },
	{ 0,  0, { TAKE, .signal = SIGTERM } },
	{ 1,  LINE(CUT_SHORT), { TAKE, .signal = SIGTERM, .until_empty = true } },
	{ 1,  LINE(CUT_SHORT), { .closed = true, .count = -1, .signal = SIGHUP, .until_empty = true } },
	{ 0,  0, { TAKE, .signal = SIGTERM, .until_empty = true, .drained = true } },
	{ 0,  0, { TAKE, .signal = SIGTERM, .until_empty = true, .timed_out = true } },
	{ 0,  0, { RUN(TAKE, 3), .signal = SIGTERM, .until_empty = true, .taken = 3 } },
	{ 1,  LINE(PEEK) | LINE(CUT_SHORT), { PEEK, .signal = SIGTERM } },
	{ 0,  LINE(PEEK), { PEEK, .signal = SIGTERM, .drained = true } },
	{ 1,  LINE(PEEK) | LINE(CUT_SHORT), { PEEK, .signal = SIGTERM, .drained = true, .output_pending = true } },
	{ 1,  LINE(PEEK) | LINE(DISCONNECTED) | LINE(CUT_SHORT), { PEEK, .signal = SIGTERM, .disconnected = true } },
	{ 1,  LINE(FEWER), { RUN(TAKE, 3), .signal = SIGTERM } },
	{ BY_SIGINT, 0, { RUN(TAKE, 3), UNTIL_DONE, .signal = SIGINT, .command_status = 65 } },
	{ 75, LINE(LAST_ACKS), { TAKE, .signal = SIGINT, .acks_lost = true } },
	{ 75, 0, { TAKE, .signal = SIGINT, .copy_failed = true } },

	/* --until-done. */
	{ 0,  0, { DONE(TAKE) } },
	{ 1,  LINE(CUT_SHORT), { TAKE, UNTIL_DONE, .signal = SIGTERM } },
	{ 1,  LINE(CUT_SHORT), { RUN(TAKE, 3), UNTIL_DONE, .taken = 3 } },
	{ 1,  LINE(CUT_SHORT), { DONE(NO_ACK), .output_pending = true } },
	{ 1,  LINE(LEFT_OUT), { DONE(CHECKPOINT), .passed_over = true } },
	{ 0,  0, { TAKE, .drained = true, .passed_over = true, .owed = true } },
	{ 75, LINE(LAST_ACKS), { TAKE, UNTIL_DONE, .signal = SIGTERM, .acks_lost = true } },

	/* --until-done after a lost connection. */
	{ 0,  0, { DONE(TAKE), .was_lost = true, .taken = 5, .repeats = 2 } },
	{ 1,  LINE(LEFT_OUT), { DONE(TAKE), .was_lost = true, .owed = true } },
	{ 0,  0, { DONE(CHECKPOINT), .was_lost = true } },
	{ 0,  0, { DONE(NO_ACK) } },
	{ 1,  LINE(LEFT_OUT), { DONE(NO_ACK), .was_lost = true } },
	{ 0,  0, { DONE(TAP) } },
	{ 1,  LINE(LEFT_OUT), { DONE(TAP), .was_lost = true } },

	/* Other runs after a lost connection. */
	{ 75, LINE(REPEATS), { RUN(TAKE, 3), .taken = 3, .repeats = 1 } },
	{ 75, LINE(FEWER) | LINE(REPEATS), { RUN(TAKE, 3), .taken = 2, .repeats = 1 } },
	{ 0,  LINE(DISCONNECTED), { TAKE, .timed_out = true, .disconnected = true } },
	{ 1,  LINE(FEWER), { RUN(TAKE, 3), .timed_out = true, .disconnected = true } },
	{ 77, LINE(DISCONNECTED), { TAKE, .timed_out = true, .disconnected = true, .refusal_status = 77 } },
	{ 0,  LINE(DISCONNECTED), { TAKE, .signal = SIGTERM, .disconnected = true, .refusal_status = 77 } },

	/* A close that the broker has not confirmed. */
	{ 75, LINE(LAST_ACKS), { UNCLOSED(TAKE) } },
	{ 75, LINE(LAST_ACKS), { UNCLOSED(TAP) } },
	{ 0,  0, { UNCLOSED(NO_ACK) } },
	{ 0,  0, { UNCLOSED(CHECKPOINT) } },
	{ 0,  LINE(PEEK), { UNCLOSED(PEEK) } },
	{ 75, LINE(PEEK) | LINE(ABANDONED), { UNCLOSED(PEEK), .abandoned = true } },

	/* Peeks. */
	{ 0,  LINE(PEEK), { PEEK, .drained = true } },
	{ 1,  LINE(PEEK), { PEEK, .drained = true, .peek.unseen = true } },
	{ 0,  LINE(PEEK), { PEEK, .drained = true, .peek.unseen = true, .sample = true } },
	{ 1,  LINE(PEEK), { PEEK, .drained = true, .peek.unseen = true, .sample = true, .count_by = true } },
	{ 1,  LINE(PEEK), { DONE(PEEK), .peek.unseen = true, .sample = true } },
	{ 0,  LINE(PEEK), { RUN(PEEK, 3), .until_empty = true, .taken = 3 } },
	{ 1,  LINE(PEEK) | LINE(CUT_SHORT), { PEEK, .timed_out = true } },
	{ 1,  LINE(PEEK) | LINE(CUT_SHORT), { PEEK, .timed_out = true, .sample = true } },
	{ 1,  LINE(PEEK), { PEEK, .drained = true, .peek.stalled = true } },
	{ 1,  LINE(PEEK), { PEEK, .peek.alarmed = true } },
	{ 1,  LINE(PEEK), { PEEK, .timed_out = true, .count_by = true } },
	{ 0,  LINE(PEEK), { RUN(PEEK, 3), .taken = 3, .count_by = true } },
	{ 75, LINE(PEEK), { RUN(PEEK, 3), .peek.interrupted = true } },
	{ 65, LINE(PEEK), { PEEK, .command_status = 65, .peek.interrupted = true } },

	/* Errors. */
	{ 74, 0, { TAKE, .output_status = 74, .only_requeued = true, OUTAGE, .acks_lost = true } },
	{ 74, 0, { TAKE, .output_status = 74, .keeps_trying = true } },
	{ 78, LINE(RESTART_UNSAFE), { TAKE, .output_status = 74, .keeps_trying = true, .only_requeued = true } },
	{ 78, LINE(NOT_A_STREAM), { TAKE, .not_a_stream = true, .checkpoint_status = 74 } },
	{ 74, LINE(CHECKPOINT), { RUN(CHECKPOINT, -1), .checkpoint_status = 74, OUTAGE } },
	{ 69, LINE(SESSION), { UNCLOSED(TAKE), OUTAGE } },
	{ 75, LINE(SESSION), { UNCLOSED(TAKE), OUTAGE, .acks_lost = true } },
	{ 75, LINE(SESSION), { UNCLOSED(PEEK), OUTAGE, .copy_failed = true } },
	{ 69, LINE(SESSION), { UNCLOSED(PEEK), OUTAGE, .abandoned = true } },
	{ 75, LINE(SESSION) | LINE(ABANDONED), { UNCLOSED(PEEK), OUTAGE, .abandoned = true, .got_delivery = true } },
	{ 75, LINE(SESSION) | LINE(REPEATS), { RUN(TAKE, 3), OUTAGE, .taken = 2, .repeats = 1 } },
	{ 69, LINE(SESSION), { TAKE, OUTAGE, .taken = 2, .repeats = 1 } },
	{ 77, LINE(SESSION), { UNCLOSED(TAKE), .session_status = 77, .acks_lost = true } },
	{ 70, 0, { RUN(TAKE, 3), .command_status = 70 } },
	{ 75, LINE(LAST_ACKS), { TAKE, .command_status = 70, .acks_lost = true } },
};

static void
each_run_has_its_verdict(void **state)
{
	(void)state;
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof *rows; r++) {
		const struct consume_verdict v = consume_verdict_decide(&r->facts);
		int status = v.by_signal ? BY_SIGINT : v.status;
		unsigned lines = 0;

		for (unsigned line = 0; line < CONSUME_LINES; line++)
			if (v.prints[line])
				lines |= 1u << line;
		if (status != r->status || lines != r->lines)
			fail_msg("row %td: status %d, lines %#x", r - rows, status, lines);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(each_run_has_its_verdict) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
