/* SPDX-License-Identifier: MIT */
/* The verdict on an empty queue, with several queues and with a broker that stalls. */
#include "peer.h"
#include "settle/empty.h"

static void
consumers_of_another_queue_explain_no_missing_message(void **state)
{
	const struct rmq_event alone = { .count = RMQ_COUNT_EXACT }, shared = { .count = RMQ_COUNT_EXACT, .others = 2 };
	const struct rmq_window owing = { .owed = 1, .may_owe = true };
	uint32_t others[2] = { 0 };
	struct empty e = { 0 };

	(void)state;
	assert_int_equal(empty_judge(&e, &others[1], &shared, (struct rmq_window){ 0 }, 0), EMPTY_YES);
	assert_int_equal(empty_judge(&e, &others[0], &alone, owing, 0), EMPTY_OWED);
	assert_int_equal(empty_judge(&e, &others[1], &shared, owing, 0), EMPTY_YES);
	assert_true(e.unshared);
}

static void
expect_verdict_after_stalls(const struct rmq_event *count, enum empty_verdict expected)
{
	enum empty_verdict verdict = EMPTY_NO;
	struct empty e = { 0 };
	uint32_t others = 0;
	struct peer p;
	int64_t active_at;

	peer_open(&p, &(struct rmq_config){ 0 });
	active_at = rmq_now();
	for (int answers = 0; answers < 110; answers++) {
		peer_wait(&p, answers < 2 ? 20000 : 100);
		verdict = empty_judge(&e, &others, count, (struct rmq_window){ 0 }, rmq_now() - active_at);
		if (answers < 4)
			assert_int_equal(verdict, EMPTY_NO);
	}
	assert_int_equal(verdict, expected);
	peer_close(&p);
}

static void
a_stall_is_no_quiet_time(void **state)
{
	(void)state;
	expect_verdict_after_stalls(&(struct rmq_event){ .count = RMQ_COUNT_NONE }, EMPTY_YES);
	expect_verdict_after_stalls(&(struct rmq_event){ .count = RMQ_COUNT_STREAM }, EMPTY_YES);
	expect_verdict_after_stalls(&(struct rmq_event){ .count = RMQ_COUNT_EXACT, .messages = 1 }, EMPTY_STALLED);
}

static int64_t
pause_after_finding(struct empty *e)
{
	empty_asked(e, 1);
	assert_false(empty_answered(e, false));
	return empty_time(e, 0) - rmq_now();
}

static void
pauses_between_rounds_begin_short_unless_a_message_was_requeued(void **state)
{
	static const int64_t pauses[] = { 2, 4, 8, 16, 32, 64, 100, 100 };
	struct empty e = { 0 }, requeued = { 0 };
	struct peer p;

	(void)state;
	peer_open(&p, &(struct rmq_config){ 0 });
	for (size_t i = 0; i < sizeof pauses / sizeof *pauses; i++)
		assert_int_equal(pause_after_finding(&e), pauses[i]);
	empty_gave_back(&requeued);
	assert_int_equal(pause_after_finding(&requeued), 100);
	peer_close(&p);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(consumers_of_another_queue_explain_no_missing_message),
		cmocka_unit_test(a_stall_is_no_quiet_time),
		cmocka_unit_test(pauses_between_rounds_begin_short_unless_a_message_was_requeued),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
