/* SPDX-License-Identifier: MIT */
/* What becomes of a message whose job's failure is blamed on a closed terminal. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "worker/outcome/disposition.h"
#include "worker/retry/policy.h"

/* Decides on the last attempt of a message, in a queue that dead-letters to QUEUE.dead. */
static struct disposition
decide(enum exit_action action, struct disposition_facts f)
{
	policy_options.attempts = f.attempt = 1;
	f.action = action;
	f.closed_terminal = f.kept = f.attempts_given = true;
	f.dead_route = PROBE_YES;
	return disposition_decide(&f);
}

static void
check_requeued(struct disposition d)
{
	assert_int_equal(d.action, DO_SETTLE);
	assert_int_equal(d.fate, FATE_REQUEUE);
	assert_int_not_equal(d.uses, USES_ATTEMPT);
}

static void
check_action(enum exit_action action)
{
	struct disposition d = decide(action, (struct disposition_facts){ .has_attempts = true });

	assert_int_equal(d.action, DO_COPY);
	assert_int_equal(d.target, POLICY_NO_DELAY);
	assert_int_equal(d.uses, USES_NOTHING);

	d = decide(action, (struct disposition_facts){ .has_attempts = false });
	assert_int_equal(d.action, DO_BACK_OFF);
	d = decide(action, (struct disposition_facts){ .has_attempts = true, .keyed = true });
	assert_int_equal(d.action, DO_RETRY);
	assert_int_equal(d.uses, USES_BACKOFF);

	check_requeued(decide(action, (struct disposition_facts){ .has_attempts = true, .stopping = true }));
	check_requeued(decide(action, (struct disposition_facts){ .has_attempts = true, .stopping = true,
	    .counted = true }));
}

static void
no_action_drops_the_message_or_uses_an_attempt(void **state)
{
	static const enum exit_action actions[] = { ACTION_RETRY, ACTION_REJECT, ACTION_REJECT_REQUEUE, ACTION_NACK,
	    ACTION_NACK_REQUEUE };

	(void)state;
	for (size_t i = 0; i < sizeof actions / sizeof *actions; i++)
		check_action(actions[i]);
}

static void
a_queue_that_counts_the_attempts_gets_a_requeue_that_does_not_count(void **state)
{
	struct disposition_facts f = { .has_attempts = true };

	(void)state;
	policy_options.retry_type = RETRY_NATIVE;
	assert_int_equal(decide(ACTION_RETRY, f).action, DO_BACK_OFF);
	f.event = EVENT_REQUEUE;
	check_requeued(decide(ACTION_RETRY, f));
	policy_options.retry_type = RETRY_DEFAULT;
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(no_action_drops_the_message_or_uses_an_attempt),
		cmocka_unit_test(a_queue_that_counts_the_attempts_gets_a_requeue_that_does_not_count),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
