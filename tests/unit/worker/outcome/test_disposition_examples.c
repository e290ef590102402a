/* SPDX-License-Identifier: MIT */
/* The exact decision in situations where the contract of test_disposition.c would permit more than one. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "worker/outcome/disposition.h"
#include "worker/retry/policy.h"

enum { BACKOFF_MS = 1000, SHORT_MS = 2000, LONG_MS = 60 * 1000, HOLD_MS = 5 * 60 * 1000 };

/* With retries, the first delay is spent in the worker.  Only LONG_DELAY has a retry queue, for the second one. */
enum setup { NO_RETRIES, SHORT_DELAY, LONG_DELAY, NATIVE, BROKER };

struct example {
	const char		*name;
	enum setup		 setup;
	struct disposition_facts facts;
	struct disposition	 expected;
};

static bool
is_same(struct disposition a, struct disposition b)
{
	return a.action == b.action && a.fate == b.fate && a.target == b.target && a.delay_ms == b.delay_ms &&
	    a.uses == b.uses && a.evades_limit == b.evades_limit && a.optional == b.optional;
}

/* Each message is in its first attempt, and the worker has its body. */
static void
check(const struct example *e)
{
	for (; e->name != NULL; e++) {
		struct disposition_facts f = e->facts;
		struct disposition d;

		policy_options = (struct policy_options){ .attempts = 3, .delays = { SHORT_MS, LONG_MS },
		    .ndelays = e->setup == LONG_DELAY ? 2 : 1, .hold = SHORT_MS,
		    .retry_type = e->setup == NATIVE ? RETRY_NATIVE : RETRY_DEFAULT,
		    .dead_letter = e->setup == BROKER ? DEAD_BROKER : DEAD_OWN_QUEUE };
		f.has_attempts = e->setup != NO_RETRIES;
		f.attempt = 1;
		f.kept = true;
		d = disposition_decide(&f);
		if (!is_same(d, e->expected))
			fail_msg("%s: action %d, fate %d, target %jd, delay %jd, uses %d, optional %d", e->name,
			    d.action, d.fate, (intmax_t)d.target, (intmax_t)d.delay_ms, d.uses, d.optional);
	}
}

static void
what_a_failure_uses(void **state)
{
	static const struct example examples[] = {
		{ "a failure", SHORT_DELAY, { EVENT_FAILED, ACTION_RETRY },
		    { DO_RETRY, .delay_ms = SHORT_MS, .uses = USES_ATTEMPT } },
		{ "a postponement", SHORT_DELAY, { EVENT_FAILED, ACTION_LATER },
		    { DO_RETRY, .delay_ms = SHORT_MS, .uses = USES_POSTPONEMENT } },
		{ "one postponement too many", SHORT_DELAY,
		    { EVENT_FAILED, ACTION_LATER, .postponements = POLICY_LATER_MAX },
		    { DO_RETRY, .delay_ms = SHORT_MS, .uses = USES_ATTEMPT } },
		{ "a postponed batch", SHORT_DELAY, { EVENT_BATCH_FAILED, ACTION_LATER }, { DO_NOTHING } },
		{ "a failed batch during a stop that no limit has caused", SHORT_DELAY,
		    { EVENT_BATCH_FAILED, ACTION_RETRY, .redelivered = true, .stopping = true, .max_wait_ms = HOLD_MS },
		    { DO_SPLIT } },
		{ "a postponement that the queue counts", NATIVE, { EVENT_FAILED, ACTION_LATER },
		    { DO_SETTLE, FATE_REQUEUE_DELAYED, .uses = USES_ATTEMPT } },
		{ "a queue that does not delay", NATIVE, { EVENT_FAILED, ACTION_RETRY, .native_fails = true },
		    { DO_RETRY, .delay_ms = SHORT_MS, .uses = USES_ATTEMPT } },
		{ "`later' in an outage", NO_RETRIES, { EVENT_FAILED, ACTION_LATER, .unhealthy = true },
		    { DO_RETRY, .uses = USES_EXCUSE } },
		{ "`dead' in an outage", NO_RETRIES, { EVENT_FAILED, ACTION_DEAD, .unhealthy = true },
		    { DO_RETRY, .uses = USES_EXCUSE } },
		{ "a requested delay that the breaker excuses", SHORT_DELAY,
		    { EVENT_FAILED, ACTION_RETRY, .excused = true, .requested_ms = SHORT_MS }, { DO_RETRY } },
		{ "an excused failure during a stop", NO_RETRIES,
		    { EVENT_FAILED, ACTION_RETRY, .excused = true, .stopping = true },
		    { DO_SETTLE, FATE_REQUEUE, .uses = USES_BACKOFF } },
		{ "a failure at a limit", NO_RETRIES, { EVENT_FAILED, ACTION_RETRY, .at_limit = true },
		    { DO_SETTLE, FATE_REQUEUE, .uses = USES_BACKOFF } },
		{ 0 }
	};

	(void)state;
	check(examples);
}

static void
which_requeues_count_against_the_delivery_limit(void **state)
{
	static const struct example examples[] = {
		{ "nack-requeue", SHORT_DELAY, { EVENT_FAILED, ACTION_NACK_REQUEUE, .dead_route = PROBE_YES },
		    { DO_SETTLE, FATE_REQUEUE } },
		{ "stop", SHORT_DELAY, { EVENT_FAILED, ACTION_STOP, .dead_route = PROBE_YES },
		    { DO_SETTLE, FATE_REQUEUE } },
		{ "a postponement", SHORT_DELAY, { EVENT_REQUEUE, ACTION_LATER, .dead_route = PROBE_YES },
		    { DO_SETTLE, FATE_REQUEUE } },
		{ "a message with a key", SHORT_DELAY,
		    { EVENT_REQUEUE, ACTION_RETRY, .dead_route = PROBE_YES, .keyed = true, .stopping = true },
		    { DO_SETTLE, FATE_REQUEUE } },
		{ "retry with --attempts", SHORT_DELAY,
		    { EVENT_REQUEUE, ACTION_RETRY, .dead_route = PROBE_YES, .attempts_given = true },
		    { DO_SETTLE, FATE_REQUEUE_FAILED } },
		{ "reject-requeue", SHORT_DELAY, { EVENT_FAILED, ACTION_REJECT_REQUEUE, .dead_route = PROBE_YES },
		    { DO_SETTLE, FATE_REQUEUE_FAILED } },
		{ "reject-requeue without a route to QUEUE.dead", SHORT_DELAY,
		    { EVENT_FAILED, ACTION_REJECT_REQUEUE, .dead_route = PROBE_NO },
		    { DO_SETTLE, FATE_REQUEUE, .evades_limit = true } },
		{ 0 }
	};

	(void)state;
	check(examples);
}

static void
which_messages_stay_in_the_worker(void **state)
{
	static const struct example examples[] = {
		{ "a worn one", NO_RETRIES, { EVENT_FAILED, ACTION_RETRY, .worn = true },
		    { DO_RETRY, .delay_ms = BACKOFF_MS, .uses = USES_BACKOFF } },
		{ "a worn one before the consumer timeout", NO_RETRIES,
		    { EVENT_FAILED, ACTION_RETRY, .worn = true, .held_ms = HOLD_MS },
		    { DO_BACK_OFF, .delay_ms = BACKOFF_MS, .uses = USES_BACKOFF } },
		{ "one that fails while the breaker is open", NO_RETRIES,
		    { EVENT_FAILED, ACTION_RETRY, .breaker_open = true },
		    { DO_RETRY, .delay_ms = BACKOFF_MS, .uses = USES_BACKOFF } },
		{ "a due retry", SHORT_DELAY, { EVENT_DUE, .unsaved = true }, { DO_NOTHING } },
		{ "a due retry whose headers have its attempts", SHORT_DELAY, { EVENT_DUE, .at_limit = true },
		    { DO_NOTHING } },
		{ "a retry in an outage", LONG_DELAY, { EVENT_NO_SLOT, .unhealthy = true }, { DO_NOTHING } },
		{ "a worn one that the breaker releases", NO_RETRIES, { EVENT_RELEASED, .worn = true, .counted = true },
		    { DO_SETTLE, FATE_REQUEUE } },
		{ "a fresh one that is offered", NO_RETRIES, { EVENT_OFFERED }, { DO_SETTLE, FATE_REQUEUE } },
		{ "a pause on a classic queue", SHORT_DELAY, { EVENT_SUSPENDED }, { DO_SETTLE, FATE_REQUEUE } },
		{ "a pause that leaves a quorum queue", SHORT_DELAY, { EVENT_YIELDED, .may_be_quorum = true },
		    { DO_SETTLE, FATE_REQUEUE } },
		{ "a pause where a copy would reset the attempts", NATIVE, { EVENT_YIELDED, .unsaved = true },
		    { DO_SETTLE, FATE_REQUEUE } },
		{ 0 }
	};

	(void)state;
	check(examples);
}

/* An unconfirmed copy gives status 75 unless it is optional. */
static void
which_copies_are_optional(void **state)
{
	static const struct example examples[] = {
		{ "at a limit", LONG_DELAY, { EVENT_NO_SLOT, .unsaved = true, .at_limit = true },
		    { DO_COPY, .target = LONG_MS } },
		{ "during the stop", LONG_DELAY, { EVENT_NO_SLOT, .unsaved = true, .at_limit = true, .stopping = true },
		    { DO_COPY, .target = LONG_MS, .optional = true } },
		{ "in a pause", LONG_DELAY, { EVENT_SUSPENDED, .unsaved = true },
		    { DO_COPY, .target = LONG_MS, .optional = true } },
		{ "in a pause that leaves the queue", LONG_DELAY, { EVENT_YIELDED, .unsaved = true },
		    { DO_COPY, .target = LONG_MS, .optional = true } },
		{ "after the breaker has held it for too long", SHORT_DELAY, { EVENT_CHARGED, ACTION_RETRY },
		    { DO_COPY, .target = POLICY_NO_DELAY, .uses = USES_ATTEMPT } },
		{ "postponed at a limit, after a failure", SHORT_DELAY,
		    { EVENT_FAILED, ACTION_LATER, .unsaved = true, .at_limit = true },
		    { DO_COPY, .target = POLICY_NO_DELAY, .uses = USES_POSTPONEMENT, .optional = true } },
		{ 0 }
	};

	(void)state;
	check(examples);
}

static void
dead_letters_of_the_broker_need_no_copy(void **state)
{
	static const struct example examples[] = {
		{ "a hopeless job", BROKER, { EVENT_FAILED, ACTION_DEAD },
		    { DO_SETTLE, FATE_REJECT, .uses = USES_ATTEMPT } },
		{ "a retry, however long it was held", BROKER, { EVENT_FAILED, ACTION_RETRY, .held_ms = HOLD_MS },
		    { DO_RETRY, .delay_ms = SHORT_MS, .uses = USES_ATTEMPT } },
		{ "a postponement before the consumer timeout", BROKER, { EVENT_FAILED, ACTION_LATER, .held_ms = HOLD_MS },
		    { DO_BACK_OFF, .delay_ms = SHORT_MS, .uses = USES_POSTPONEMENT } },
		{ "an outage before the consumer timeout", BROKER, { EVENT_CHARGED, ACTION_RETRY, .held_ms = HOLD_MS },
		    { DO_BACK_OFF, .delay_ms = SHORT_MS, .uses = USES_ATTEMPT } },
		{ "a pause", BROKER, { EVENT_YIELDED, .unsaved = true }, { DO_SETTLE, FATE_REQUEUE } },
		{ "a time limit", BROKER,
		    { EVENT_NO_SLOT, .unsaved = true, .at_limit = true, .stopping = true, .dead_route = PROBE_YES },
		    { DO_SETTLE, FATE_REQUEUE_FAILED } },
		{ 0 }
	};

	(void)state;
	check(examples);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(what_a_failure_uses),
		cmocka_unit_test(which_requeues_count_against_the_delivery_limit),
		cmocka_unit_test(which_messages_stay_in_the_worker),
		cmocka_unit_test(which_copies_are_optional),
		cmocka_unit_test(dead_letters_of_the_broker_need_no_copy),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
