/* SPDX-License-Identifier: MIT */
/* What happens to a delivery in each mode, for each kind of source. */
#include "consume/mode.h"
#include "peer.h"

static const struct row {
	enum mode	 mode;
	enum source_kind kind;
	struct mode_rule rule;
} rows[] = {
	/* mode            kind            printed      skipped   failed    guarded */
	{ MODE_TAKE,       KIND_UNKNOWN, { ACK_WRITTEN, ACK_STOP, ACK_STOP, false } },
	{ MODE_TAKE,       KIND_QUEUE,   { ACK_WRITTEN, ACK_STOP, ACK_STOP, true } },
	{ MODE_TAKE,       KIND_STREAM,  { ACK_WRITTEN, ACK_NOW,  ACK_NOW,  false } },
	{ MODE_PEEK,       KIND_UNKNOWN, { ACK_HOLD,    ACK_HOLD, ACK_HOLD, true } },
	{ MODE_PEEK,       KIND_QUEUE,   { ACK_HOLD,    ACK_HOLD, ACK_HOLD, true } },
	{ MODE_PEEK,       KIND_STREAM,  { ACK_CREDIT,  ACK_NOW,  ACK_NOW,  false } },
	{ MODE_CHECKPOINT, KIND_UNKNOWN, { ACK_STOP,    ACK_STOP, ACK_STOP, false } },
	{ MODE_CHECKPOINT, KIND_QUEUE,   { ACK_STOP,    ACK_STOP, ACK_STOP, true } },
	{ MODE_CHECKPOINT, KIND_STREAM,  { ACK_NOW,     ACK_NOW,  ACK_STOP, false } },
	{ MODE_TAP,        KIND_UNKNOWN, { ACK_WRITTEN, ACK_NOW,  ACK_NOW,  false } },
	{ MODE_TAP,        KIND_QUEUE,   { ACK_WRITTEN, ACK_NOW,  ACK_NOW,  false } },
	{ MODE_TAP,        KIND_STREAM,  { ACK_WRITTEN, ACK_NOW,  ACK_NOW,  false } },
	{ MODE_NO_ACK,     KIND_UNKNOWN, { ACK_NONE,    ACK_NONE, ACK_NONE, false } },
	{ MODE_NO_ACK,     KIND_QUEUE,   { ACK_NONE,    ACK_NONE, ACK_NONE, false } },
	{ MODE_NO_ACK,     KIND_STREAM,  { ACK_NONE,    ACK_NONE, ACK_NONE, false } },
};

static void
each_mode_and_kind_has_its_rule(void **state)
{
	(void)state;
	assert_int_equal(sizeof rows / sizeof *rows, MODES * KINDS);
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		struct mode_rule rule = mode_rule(rows[i].mode, rows[i].kind), expected = rows[i].rule;

		if (rule.printed != expected.printed || rule.skipped != expected.skipped ||
		    rule.failed != expected.failed || rule.guarded != expected.guarded)
			fail_msg("mode %d, kind %d", rows[i].mode, rows[i].kind);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(each_mode_and_kind_has_its_rule) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
