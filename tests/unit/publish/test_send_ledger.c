/* SPDX-License-Identifier: MIT */
/* The totals of a sender's run, and where it can be resumed. */
#include <string.h>

#include "peer.h"
#include "publish/ledger.h"

/*
 * A run has a letter for each record of 10 bytes: c confirmed, r returned, n nacked, f refused by the broker, b bad,
 * e empty, d in doubt, u unsent, l too long and not read to its end, p only read from a pipe.
 */
static const struct row {
	const char	*run;
	enum { STOP, SKIP, WARN } mode;
	uint64_t	 done;
	struct totals	 totals;
} rows[] = {
	/* confirmed, returned, nacked, refused, in doubt, unsent; unroutable, failed, undelivered, attempted */
	{ "",       STOP, 0, { 0 } },
	{ "cec",    STOP, 3, { 2, 0, 0, 0, 0, 0,  0, 0, 0, 2 } },
	{ "cdcu",   STOP, 1, { 2, 0, 0, 0, 1, 1,  0, 0, 2, 4 } },
	{ "crcr",   STOP, 1, { 2, 2, 0, 0, 0, 0,  2, 2, 2, 4 } },
	{ "crcr",   WARN, 4, { 2, 2, 0, 0, 0, 0,  0, 0, 0, 4 } },
	{ "cn",     STOP, 1, { 1, 0, 1, 0, 0, 0,  0, 1, 1, 2 } },
	{ "ncb",    STOP, 0, { 1, 0, 1, 1, 0, 0,  0, 2, 2, 3 } },
	{ "cdb",    STOP, 1, { 1, 0, 0, 1, 1, 0,  0, 1, 2, 3 } },
	{ "ccbpp",  STOP, 2, { 2, 0, 0, 1, 0, 2,  0, 1, 3, 3 } },
	{ "cl",     STOP, 1, { 1, 0, 0, 1, 0, 0,  0, 1, 1, 2 } },
	{ "clp",    STOP, 1, { 1, 0, 0, 1, 0, 1,  0, 1, 2, 2 } },
	{ "brnfcd", SKIP, 5, { 1, 1, 1, 2, 1, 0,  1, 4, 5, 6 } },
};

static void
play(struct send_ledger *l, const struct row *row, char letter, uint64_t number)
{
	struct rmq_counts c = l->counts;

	if (letter == 'p')
		ledger_note_read(l, number);
	else if (letter != 'l')
		assert_true(ledger_add(l, (struct input_position){ 10 * number }, 0));
	if (letter == 'e')
		ledger_note_empty(l);
	if (letter == 'b' || letter == 'l')
		ledger_note_bad(l, number);
	if (letter == 'b' && row->mode != SKIP)
		ledger_note_failed(l, number);
	if (letter == 'r' && row->mode != WARN)
		ledger_note_returned(l, number);
	if (letter == 'n')
		ledger_note_given_up(l, number);
	c.confirmed += letter == 'c';
	c.returned += letter == 'r';
	c.nacked += letter == 'n';
	c.refused += letter == 'f';
	c.in_doubt += letter == 'd';
	c.unsettled += letter == 'd' || letter == 'u';
	c.accepted = c.confirmed + c.returned + c.nacked + c.refused + c.unsettled;
	if (c.unsettled == 0 && c.accepted > l->counts.accepted)
		c.settled_through = number;
	ledger_update(l, c);
}

static void
check_run(const struct row *row, uint64_t resumed)
{
	struct totals expected = row->totals, totals;
	uint64_t number = resumed;
	struct send_ledger l;

	assert_true(ledger_start(&l, row->mode != WARN, resumed, (struct input_position){ 10 * resumed }));
	for (const char *letter = row->run; *letter != '\0'; letter++)
		play(&l, row, *letter, ++number);
	while ((number = ledger_settle(&l)) != 0)
		if (row->mode != SKIP)
			ledger_note_failed(&l, number);
	totals = ledger_totals(&l);
	expected.next_offset = 10 * (resumed + row->done);
	if (memcmp(&totals, &expected, sizeof totals) != 0 || ledger_done(&l) != resumed + row->done)
		fail_msg("run \"%s\" after %ju records", row->run, (uintmax_t)resumed);
	records_free(&l.records);
}

static void
each_run_has_its_totals_also_after_a_checkpoint(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		check_run(&rows[i], 0);
		check_run(&rows[i], 62);
	}
}

static void
the_first_record_in_the_input_counts_whenever_its_outcome_arrives(void **state)
{
	struct send_ledger l;

	(void)state;
	assert_true(ledger_start(&l, true, 0, (struct input_position){ 0 }));
	for (uint64_t n = 1; n <= 3; n++)
		assert_true(ledger_add(&l, (struct input_position){ n }, 0));
	assert_true(ledger_note_returned(&l, 2) && ledger_note_returned(&l, 1) && !ledger_note_returned(&l, 3));
	assert_true(ledger_note_given_up(&l, 2) && !ledger_note_given_up(&l, 3));
	ledger_note_skipped(&l, 2, 65);
	ledger_note_skipped(&l, 1, 77);
	ledger_note_skipped(&l, 3, 67);
	assert_int_equal(l.skipped_status, 77);
	records_free(&l.records);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_run_has_its_totals_also_after_a_checkpoint),
		cmocka_unit_test(the_first_record_in_the_input_counts_whenever_its_outcome_arrives),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
