/* SPDX-License-Identifier: MIT */
/* How a move ends: its status, the causes that get a line, and the messages in doubt. */
#include <signal.h>

#include "move/verdict.h"
#include "peer.h"

#define LINE(cause)	(1u << MOVE_##cause)
#define STAYED(reason)	(1u << (MOVE_STAYED + (int)STAY_##reason))
#define ONE(reason)	.totals.stayed[STAY_##reason] = 1
#define DONE		.closed = true, .drained = true
#define TERM		.closed = true, .signal = SIGTERM
#define MOVED		.totals.selected = 5, .totals.moved = 5
#define UNCONFIRMED	.publishes = true, .totals.in_flight = 3

static const struct row {
	int		 status;
	unsigned	 lines;
	struct move_facts facts;
	uint64_t	 in_doubt;
} rows[] = {
	{ 0,  0, { DONE, MOVED, ONE(UNMATCHED), ONE(REPEATED), .left_out = true } },
	{ 0,  0, { DONE, MOVED, .until_done = true, ONE(UNMATCHED) } },
	{ 1,  LINE(LEFT_OUT), { DONE, MOVED, .until_done = true, ONE(REPEATED) } },
	{ 1,  LINE(LEFT_OUT), { DONE, MOVED, .until_done = true, .left_out = true } },
	{ 1,  LINE(CUT_SHORT), { .closed = true, MOVED, .until_done = true, .count = 5 } },
	{ 1,  LINE(FEWER), { DONE, MOVED, .count = 6 } },
	{ 1,  LINE(PREFETCH_FULL), { .closed = true, .prefetch_full = true, .count = 6 } },
	{ 0,  0, { .closed = true, .prefetch_full = true, ONE(REPEATED) } },

	/* Signals. */
	{ 1,  LINE(CUT_SHORT), { TERM, MOVED } },
	{ 0,  0, { TERM, MOVED, .drained = true } },
	{ 0,  0, { TERM, MOVED, .count = 5 } },
	{ 1,  LINE(CUT_SHORT), { TERM, MOVED, .until_done = true } },
	{ 1,  LINE(FEWER), { TERM, MOVED, .count = 6 } },
	{ 0,  0, { .closed = true, .signal = SIGINT, .count = 6, .until_done = true } },
	{ 65, STAYED(NOWHERE), { .closed = true, .signal = SIGINT, ONE(NOWHERE) } },
	{ 67, STAYED(RETURNED) | LINE(CUT_SHORT), { TERM, ONE(RETURNED) } },

	/* Several causes. */
	{ 1,  LINE(RUN) | STAYED(RETURNED), { .closed = true, .run_status = 1, ONE(RETURNED) } },
	{ 75, LINE(RUN) | STAYED(NACKED), { .closed = true, .run_status = 1, ONE(NACKED) } },
	{ 67, STAYED(RETURNED) | STAYED(NACKED), { .closed = true, ONE(RETURNED), ONE(NACKED), .until_done = true } },
	{ 77, STAYED(REFUSED) | STAYED(UNTRANSFORMED),
	    { DONE, ONE(REFUSED), .refused_status = 77, ONE(UNTRANSFORMED) } },
	{ 65, STAYED(UNTRANSFORMED) | LINE(FEWER), { DONE, ONE(UNTRANSFORMED), .count = 1 } },
	{ 65, STAYED(NOWHERE) | LINE(PREFETCH_FULL), { .closed = true, ONE(NOWHERE), .prefetch_full = true } },
	{ 75, LINE(GREW), { .closed = true, .grew = true } },
	{ 75, STAYED(NACKED), { .closed = true, .grew = true, ONE(NACKED) } },
	{ 75, LINE(RUN) | LINE(GREW), { .closed = true, .run_status = 1, .grew = true } },
	{ 67, LINE(TARGET), { .target_status = 67, .count = 5 } },
	{ 67, LINE(TARGET) | LINE(SOURCE), { .target_status = 67, .source_status = 77 } },
	{ 75, LINE(TARGET), { .target_status = 69, .source_status = 75, .same_error = true } },
	{ 67, LINE(RUN), { .run_status = 67, .source_status = 67, MOVED } },

	/* A stop that leaves copies refused or unconfirmed. */
	{ 75, STAYED(RETURNED) | STAYED(NACKED),
	    { .closed = true, .retries_ended = true, ONE(RETURNED), ONE(NACKED) } },
	{ 67, STAYED(RETURNED), { .closed = true, .retries_ended = true, ONE(RETURNED) } },
	{ 75, LINE(RUN) | LINE(UNCONFIRMED), { .run_status = 126, UNCONFIRMED, MOVED }, 3 },
	{ 75, LINE(UNCONFIRMED) | LINE(UNVERIFIED), { UNCONFIRMED, MOVED, .unverified_acks = 2, .resent = 4 }, 6 },
	{ 77, LINE(TARGET), { .closed = true, .target_status = 77, UNCONFIRMED }, 3 },
	{ 77, LINE(TARGET) | LINE(UNCONFIRMED), { .target_status = 77, UNCONFIRMED, .lost_acks = 1 }, 4 },

	/* Lost acks and other duplicates. */
	{ 75, LINE(LAST_ACKS), { MOVED } },
	{ 75, LINE(LAST_ACKS), { DONE, MOVED, .lost_at_end = true, .lost_acks = 5 }, 5 },
	{ 75, STAYED(NOWHERE) | LINE(LAST_ACKS), { DONE, MOVED, ONE(NOWHERE), .lost_at_end = true } },
	{ 75, STAYED(RETURNED) | LINE(UNVERIFIED), { MOVED, ONE(RETURNED), .unverified_acks = 5 }, 5 },
	{ 74, LINE(TARGET) | LINE(LAST_ACKS), { .closed = true, MOVED, .target_status = 74, .lost_at_end = true } },
	{ 0,  0, { DONE, MOVED, .totals.again = 1, .lost_acks = 2, .redelivered = 4, .resent = 8,
	    .rerouted = 16 }, 31 },
	{ 0,  0, { DONE, MOVED, .unverified_acks = 5 } },
	{ 65, STAYED(NOWHERE), { DONE, MOVED, ONE(NOWHERE), .lost_acks = 2 }, 2 },
	{ 75, LINE(RUN), { .closed = true, .run_status = 1, .lost_acks = 2 }, 2 },
	{ 75, LINE(RUN), { .closed = true, .run_status = 69, .totals.again = 2 }, 2 },
	{ 75, LINE(RUN) | LINE(UNVERIFIED), { .closed = true, .run_status = 1, .unverified_acks = 2 }, 2 },
	{ 0,  0, { DONE, MOVED, .until_done = true, .lost_acks = 2 }, 2 },
	{ 75, LINE(CUT_SHORT), { TERM, MOVED, .lost_acks = 2 }, 2 },
	{ 75, LINE(CUT_SHORT), { TERM, MOVED, .until_done = true, .lost_acks = 2 }, 2 },
	{ 75, LINE(CUT_SHORT) | LINE(UNVERIFIED), { TERM, MOVED, .until_done = true, .unverified_acks = 2 }, 2 },
	{ 75, LINE(LEFT_OUT), { DONE, MOVED, .until_done = true, .left_out = true, .totals.again = 2 }, 2 },
	{ 75, LINE(LEFT_OUT), { DONE, MOVED, .until_done = true, ONE(REPEATED), .lost_acks = 2 }, 2 },
	{ 1,  LINE(CUT_SHORT), { TERM, MOVED, .until_done = true, .resent = 2 }, 2 },

	/* Held messages that a quorum queue may drop. */
	{ 75, LINE(ABANDONED), { .abandoned = true } },
	{ 75, LINE(LAST_ACKS), { .abandoned = true, MOVED } },
	{ 69, LINE(SOURCE), { .source_status = 69, .abandoned = true } },
	{ 75, LINE(SOURCE) | LINE(ABANDONED), { .source_status = 69, .abandoned = true, ONE(UNMATCHED) } },
	{ 65, STAYED(NOWHERE) | LINE(ABANDONED), { .abandoned = true, ONE(NOWHERE) } },
	{ 75, 0, { DONE, .copy_failed = true } },
	{ 65, STAYED(NOWHERE), { DONE, .copy_failed = true, ONE(NOWHERE) } },
	{ 75, LINE(DROPPED), { DONE, .dropped = true } },
	{ 65, STAYED(NOWHERE) | LINE(DROPPED), { DONE, .dropped = true, ONE(NOWHERE) } },
};

static void
each_move_has_its_verdict(void **state)
{
	(void)state;
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof *rows; r++) {
		const struct move_verdict v = move_verdict_decide(&r->facts);
		unsigned lines = 0;

		for (unsigned cause = 0; cause < MOVE_CAUSES; cause++)
			lines |= v.reports[cause] ? 1u << cause : 0;
		if (v.status != r->status || lines != r->lines || v.in_doubt != r->in_doubt ||
		    v.by_signal != (r->status == 0 && r->facts.signal == SIGINT))
			fail_msg("row %td: status %d, lines %#x, %ju in doubt", r - rows, v.status, lines,
			    (uintmax_t)v.in_doubt);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(each_move_has_its_verdict) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
