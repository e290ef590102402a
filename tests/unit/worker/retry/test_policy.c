/* SPDX-License-Identifier: MIT */
/*
 * Failed messages: delays and their queues, exit statuses, the memory of failures.
 */
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "worker/job/exit_map.h"
#include "worker/retry/policy.h"

#define EXITED(status) ((struct result){ .kind = RESULT_EXITED, .code = (status) })
#define KILLED ((struct result){ .kind = RESULT_SIGNALED, .code = SIGKILL })

static struct opt
option(const char *name)
{
	const struct opt *o = opt_policy;

	while (o->name == NULL || strcmp(o->name, name) != 0)
		o++;
	return *o;
}

static const char *
set(const char *name, const char *value)
{
	const struct opt o = option(name);
	char *copy = strdup(value);
	const char *wrong = o.set(&o, copy);

	free(copy);
	return wrong;
}

static void
delays_follow_each_other(void **state)
{
	static const int64_t expected[] = { 1000, 3000, 5000, 30000, 300000, POLICY_DEAD, POLICY_DEAD };

	(void)state;
	for (unsigned i = 0; i < sizeof expected / sizeof *expected; i++)
		assert_int_equal(policy_delay(i + 1), expected[i]);
	assert_null(set("delays", "1s,2m"));
	assert_int_equal(policy_delay(1), 1000);
	assert_int_equal(policy_delay(2), 120000);
	assert_int_equal(policy_delay(5), 120000);
	assert_int_equal(policy_delay(6), POLICY_DEAD);
}

static void
only_longer_delays_have_queues(void **state)
{
	(void)state;
	assert_null(set("delays", "1s,60s,3s,1m,2h,10s"));
	assert_null(set("hold", "3"));
	assert_null(set("attempts", "6"));
	assert_int_equal(policy_queued_delay(0), 60000);
	assert_int_equal(policy_queued_delay(1), 7200000);
	assert_int_equal(policy_queued_delay(2), POLICY_DEAD);
	assert_null(set("attempts", "1"));
	assert_int_equal(policy_queued_delay(0), POLICY_DEAD);
	assert_int_equal(policy_delay(1), POLICY_DEAD);
	assert_false(policy_held(POLICY_DEAD));
}

/* It is put off for no pause that has no queue. */
static void
later_has_the_pauses_of_attempts(void **state)
{
	(void)state;
	assert_null(set("delays", "1s,60s,2h"));
	assert_null(set("hold", "3"));
	assert_null(set("attempts", "6"));
	assert_int_equal(policy_later(1), 1000);
	assert_int_equal(policy_later(3), 7200000);
	assert_int_equal(policy_later(POLICY_LATER_MAX), 7200000);
	assert_null(set("attempts", "3"));
	assert_int_equal(policy_later(3), 60000);
	assert_null(set("attempts", "1"));
	assert_int_equal(policy_later(3), 1000);
	assert_true(policy_held(policy_later(3)));
	assert_null(set("hold", "0"));
	assert_int_equal(policy_later(3), 1000);
	assert_true(policy_held(policy_later(3)));
}

static void
queues_have_names(void **state)
{
	char name[POLICY_NAME], longest[POLICY_NAME];

	(void)state;
	assert_true(retry_name("q", POLICY_DEAD, false, name));
	assert_string_equal(name, "q.dead");
	assert_true(retry_name("q", 300000, false, name));
	assert_string_equal(name, "q.retry.5m");
	assert_true(retry_name("q", 90000, false, name));
	assert_string_equal(name, "q.retry.90s");
	assert_true(retry_name("q", 1500, false, name));
	assert_string_equal(name, "q.retry.1500ms");
	assert_non_null(set("retry-type", "stream"));
	memset(longest, 'q', sizeof longest);
	longest[255 - strlen(".dead")] = '\0';
	assert_true(retry_name(longest, POLICY_DEAD, false, name));
	assert_false(retry_name(longest, 1000, false, name));
}

static void
a_queue_that_delays_needs_no_others(void **state)
{
	(void)state;
	assert_null(set("hold", "3"));
	assert_null(set("delays", "5s,1h"));
	assert_null(set("attempts", "3"));
	assert_int_equal(policy_queued_delay(0), 5000);
	assert_null(set("retry-type", "native"));
	assert_int_equal(policy_queued_delay(0), POLICY_DEAD);
	assert_false(policy_held(1));
	assert_null(set("retry-type", "quorum"));
	assert_true(policy_held(1));
}

static void
delays_are_checked(void **state)
{
	(void)state;
	assert_non_null(set("delays", ""));
	assert_non_null(set("delays", "1s,,2s"));
	assert_non_null(set("delays", "0"));
	assert_non_null(set("delays", "50d"));
	assert_non_null(set("delays", "1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1"));
}

static void
exits_have_meanings(void **state)
{
	(void)state;
	assert_int_equal(exit_map_action(EXITED(0)), ACTION_ACK);
	assert_int_equal(exit_map_action(EXITED(65)), ACTION_DEAD);
	assert_int_equal(exit_map_action(EXITED(100)), ACTION_DEAD);
	assert_int_equal(exit_map_action(EXITED(75)), ACTION_LATER);
	assert_int_equal(exit_map_action(EXITED(3)), ACTION_RETRY);
	assert_int_equal(exit_map_action(KILLED), ACTION_RETRY);
	assert_null(set("exit-map", "3=reject,65=retry"));
	assert_int_equal(exit_map_action(EXITED(3)), ACTION_REJECT);
	assert_int_equal(exit_map_action(EXITED(65)), ACTION_RETRY);
	assert_null(set("exit-map", "strict,9=ack"));
	assert_int_equal(exit_map_action(EXITED(0)), ACTION_ACK);
	assert_int_equal(exit_map_action(EXITED(1)), ACTION_STOP);
	assert_int_equal(exit_map_action(EXITED(4)), ACTION_REJECT_REQUEUE);
	assert_int_equal(exit_map_action(EXITED(5)), ACTION_NACK);
	assert_int_equal(exit_map_action(EXITED(6)), ACTION_NACK_REQUEUE);
	assert_int_equal(exit_map_action(EXITED(9)), ACTION_ACK);
	assert_int_equal(exit_map_action(KILLED), ACTION_STOP);
	assert_non_null(set("exit-map", "1"));
	assert_non_null(set("exit-map", "256=ack"));
	assert_non_null(set("exit-map", "1=maybe"));
}

static void
pauses_grow_and_end(void **state)
{
	static const int64_t expected[] = { 1000, 2000, 4000, 8000, 16000, 32000, 60000, 60000 };
	static struct policy policy;

	(void)state;
	for (size_t i = 0; i < sizeof expected / sizeof *expected; i++)
		assert_int_equal(policy_backoff(policy_note(&policy, 7)->backoffs++), expected[i]);
	assert_int_equal(policy_backoff(policy_note(&policy, 8)->backoffs++), 1000);
	policy_succeeded(&policy, 7);
	assert_int_equal(policy_backoff(policy_note(&policy, 7)->backoffs++), 1000);
	for (int i = 0; i < 100; i++)
		assert_true(policy_backoff(policy_note(&policy, 7)->backoffs++) <= 60000);
}

static void
only_the_oldest_failures_are_forgotten(void **state)
{
	static struct policy policy;

	(void)state;
	for (int64_t i = 1; i <= POLICY_REMEMBERED + 100; i++)
		policy_note(&policy, (uint64_t)i << 32)->failed_at = i;
	for (int64_t i = 1; i <= POLICY_REMEMBERED + 100; i++)
		assert_int_equal(policy_recall(&policy, (uint64_t)i << 32).failed_at, i > 100 ? i : 0);
	policy_succeeded(&policy, UINT64_C(101) << 32);
	assert_int_equal(policy_recall(&policy, UINT64_C(101) << 32).failed_at, 0);
}

static void
messages_are_known_again(void **state)
{
	struct rmq_delivery delivery = { .body = rmq_bytes("resize 17.jpg") };
	struct rmq_properties properties = { 0 };
	uint64_t by_body, by_id;

	(void)state;
	by_body = policy_name(&delivery, &properties);
	delivery.tag = 99;
	delivery.redelivered = true;
	assert_true(policy_name(&delivery, &properties) == by_body);
	delivery.body = rmq_bytes("resize 18.jpg");
	assert_true(policy_name(&delivery, &properties) != by_body);
	properties.message_id = rmq_bytes("id-1");
	by_id = policy_name(&delivery, &properties);
	delivery.body = rmq_bytes("anything");
	assert_true(policy_name(&delivery, &properties) == by_id);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(delays_follow_each_other),
		cmocka_unit_test(only_longer_delays_have_queues),
		cmocka_unit_test(later_has_the_pauses_of_attempts),
		cmocka_unit_test(queues_have_names),
		cmocka_unit_test(a_queue_that_delays_needs_no_others),
		cmocka_unit_test(delays_are_checked),
		cmocka_unit_test(exits_have_meanings),
		cmocka_unit_test(pauses_grow_and_end),
		cmocka_unit_test(only_the_oldest_failures_are_forgotten),
		cmocka_unit_test(messages_are_known_again),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
