/* SPDX-License-Identifier: MIT */
/* Whether counted messages that have not arrived are late or gone. */
#include "consumer/shortfall.h"
#include "peer.h"

static enum shortfall_step
count(struct shortfall *s, int64_t now, uint32_t messages, uint32_t consumers)
{
	return shortfall_counted(s, &(struct shortfall_count){ .now = now, .in_flight_ms = 100, .messages = messages,
	    .consumers = consumers, .may_replace = true });
}

/* Two messages are missing, and the subscription was replaced at the time 1000. */
static struct shortfall
replaced(void)
{
	struct shortfall s = { 0 };

	shortfall_expect(&s, 2);
	assert_int_equal(count(&s, 999, 0, 1), SHORTFALL_ANSWER);
	assert_int_equal(count(&s, 1000, 0, 1), SHORTFALL_REPLACE);
	return s;
}

static void
assert_believed(struct shortfall *s, uint32_t consumers)
{
	for (int64_t now = 9000; now < 9003; now++)
		assert_int_equal(count(s, now, 0, consumers), SHORTFALL_ANSWER);
	assert_int_equal(s->since, 0);
}

static void
nothing_is_replaced_if_all_have_arrived(void **state)
{
	struct shortfall s = { 0 };

	(void)state;
	shortfall_delivered(&s);
	shortfall_expect(&s, 1);
	assert_believed(&s, 1);
}

static void
other_consumers_prevent_the_test_until_they_leave(void **state)
{
	struct shortfall s = { 0 };

	(void)state;
	assert_int_equal(count(&s, 1, 5, 2), SHORTFALL_ANSWER);
	assert_believed(&s, 2);
	assert_int_equal(count(&s, 9500, 0, 1), SHORTFALL_REPLACE);
}

static void
messages_that_are_gone_cost_one_replacement(void **state)
{
	struct shortfall s = replaced();

	(void)state;
	assert_int_equal(count(&s, 1001, 0, 1), SHORTFALL_RECOUNT);
	shortfall_expect(&s, 2);
	assert_believed(&s, 1);
}

static void
late_messages_are_awaited_until_they_arrive(void **state)
{
	struct shortfall s = replaced();

	(void)state;
	assert_int_equal(count(&s, 1001, 0, 2), SHORTFALL_ANSWER);
	assert_int_equal(s.since, 1000);
	shortfall_delivered(&s);
	shortfall_delivered(&s);
	assert_believed(&s, 1);
}

static void
requeued_messages_get_time_to_pass_the_replica_again(void **state)
{
	struct shortfall s = replaced();

	(void)state;
	assert_int_equal(count(&s, 1001, 0, 2), SHORTFALL_ANSWER);
	assert_int_equal(count(&s, 2000, 0, 1), SHORTFALL_ANSWER);
	assert_int_equal(count(&s, 4099, 0, 1), SHORTFALL_ANSWER);
	assert_int_equal(count(&s, 4100, 0, 1), SHORTFALL_REPLACE);
	assert_int_equal(s.since, 1000);
}

static void
a_new_connection_expects_only_what_was_missing(void **state)
{
	struct shortfall s = replaced();

	(void)state;
	shortfall_delivered(&s);
	shortfall_reset(&s, true);
	assert_int_equal(count(&s, 2000, 0, 1), SHORTFALL_ANSWER);
	assert_int_equal(count(&s, 2001, 0, 1), SHORTFALL_REPLACE);
	shortfall_delivered(&s);
	assert_believed(&s, 1);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(nothing_is_replaced_if_all_have_arrived),
		cmocka_unit_test(other_consumers_prevent_the_test_until_they_leave),
		cmocka_unit_test(messages_that_are_gone_cost_one_replacement),
		cmocka_unit_test(late_messages_are_awaited_until_they_arrive),
		cmocka_unit_test(requeued_messages_get_time_to_pass_the_replica_again),
		cmocka_unit_test(a_new_connection_expects_only_what_was_missing),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
