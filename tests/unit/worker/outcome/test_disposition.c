/* SPDX-License-Identifier: MIT */
/* The contract for failed jobs, in every possible combination of the facts.  A number takes each side of its limits. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "sample.h"
#include "worker/outcome/disposition.h"
#include "worker/retry/policy.h"

enum { ATTEMPTS = 3, SHORT_MS = 2000, LONG_MS = 60 * 1000, HOLD_MS = 5 * 60 * 1000 };

/* Each function sets the i-th combination of some facts, and returns false if the earlier ones rule that out. */

static bool
set_policy(struct disposition_facts *f, int i)
{
	policy_options = (struct policy_options){ .attempts = ATTEMPTS, .delays = { SHORT_MS, LONG_MS },
	    .ndelays = i == 0 ? 1 : 2, .hold = i == 2 ? INT64_MAX : SHORT_MS,
	    .retry_type = i >= 3 ? RETRY_NATIVE : RETRY_DEFAULT };
	f->keyed = i == 2;
	f->native_fails = i == 4;
	return true;
}

static bool
set_attempt(struct disposition_facts *f, int i)
{
	f->kept = i > 0;
	f->has_attempts = i > 1;
	f->attempt = i > 1 ? (unsigned)(i + 1) / 2 : 1;
	f->unsaved = i > 2 && i % 2 == 0;
	return f->kept || !f->keyed;
}

static bool
set_event(struct disposition_facts *f, int i)
{
	f->event = i < EVENT_NONE ? (enum disposition_event)i : EVENT_NO_SLOT;
	f->remaining_ms = i < EVENT_NONE ? 0 : SHORT_MS;
	if (f->event == EVENT_UNDELAYED)
		return f->native_fails && f->has_attempts && f->attempt < ATTEMPTS;
	return f->kept || f->event == EVENT_FAILED || f->event == EVENT_REQUEUE;
}

static bool
set_action(struct disposition_facts *f, int i)
{
	f->action = i == ACTION_ACK ? ACTION_LATER : (enum exit_action)i;
	f->postponements = i == ACTION_ACK ? POLICY_LATER_MAX : 0;
	return f->event == EVENT_CHARGED ? i == ACTION_RETRY : f->action <= ACTION_LATER || f->event <= EVENT_REQUEUE;
}

static bool
set_request(struct disposition_facts *f, int i)
{
	f->requested_ms = i == 0 ? 0 : i == 1 ? SHORT_MS / 2 : 2 * HOLD_MS;
	return i == 0 || f->event != EVENT_BATCH_FAILED;
}

static bool
is_breakers(enum disposition_event event)
{
	return event == EVENT_RELEASED || event == EVENT_OFFERED || event == EVENT_CHARGED;
}

static bool
set_outage(struct disposition_facts *f, int i)
{
	f->breaker_open = i == 1 || i == 2;
	f->excused = i == 2;
	f->unhealthy = i >= 3;
	f->excuses = i == 4 ? POLICY_EXCUSES : POLICY_EXCUSES - 1;
	return (!f->excused || f->action == ACTION_RETRY) && !(f->unhealthy && is_breakers(f->event));
}

/*
 * A service, a limit before and during the stop, a signal after a limit, and a signal alone.  Then the three limits
 * again, for the last job that they allow and for a job beyond them.
 */
static bool
set_ending(struct disposition_facts *f, int i)
{
	f->last_allowed = i >= 5 && i < 8;
	f->beyond_limit = i >= 8;
	i = i < 5 ? i : 1 + (i - 5) % 3;
	f->at_limit = i >= 1 && i <= 3;
	f->stopping = i >= 2;
	f->max_wait_ms = i >= 3 || f->keyed ? 0 : INT64_MAX;
	return !f->stopping || !(is_breakers(f->event) || f->event == EVENT_SUSPENDED || f->event == EVENT_UNDELAYED);
}

static bool
set_wear(struct disposition_facts *f, int i)
{
	f->may_be_quorum = i >= 2;
	f->counted = i >= 4;
	f->worn = i >= 5;
	f->redelivered = i % 2 == 1 || f->counted;
	return f->kept || !f->counted;
}

static bool
set_route(struct disposition_facts *f, int i)
{
	f->dead_route = (enum probe_answer)(i / 2);
	f->limit_stated = i % 2;
	return true;
}

static bool
set_rest(struct disposition_facts *f, int i)
{
	f->cannot_publish = i & 1;
	f->cannot_replace = i & 2;
	f->attempts_given = i & 4;
	f->held_ms = i & 8 ? HOLD_MS : 0;
	f->timed_out = i & 16;
	return !f->timed_out || f->event == EVENT_SUSPENDED;
}

static const struct {
	bool	(*set)(struct disposition_facts *f, int i);
	int	 count;
} dimensions[] = { { set_policy, 5 }, { set_attempt, 2 * ATTEMPTS + 1 }, { set_event, EVENT_NONE + 1 },
    { set_action, ACTION_STOP + 1 }, { set_request, 3 }, { set_outage, 5 }, { set_ending, 11 }, { set_wear, 6 },
    { set_route, 8 }, { set_rest, 24 } };

enum { DIMENSIONS = sizeof dimensions / sizeof *dimensions };

static int chosen[DIMENSIONS];
static unsigned actions_seen;

static void
broken(const char *rule)
{
	for (size_t i = 0; i < DIMENSIONS; i++)
		print_error("%d ", chosen[i]);
	fail_msg("%s", rule);
}

#define IMPLIES(condition, result) ((condition) && !(result) ? broken(#condition " => " #result) : (void)0)
#define SETTLES(how) (d->action == DO_SETTLE && d->fate == (how))

static void
check_nothing_is_lost(const struct disposition_facts *f, const struct disposition *d)
{
	bool safe_limit = f->limit_stated || f->dead_route == PROBE_YES;
	bool asked = f->event == EVENT_FAILED && (f->action == ACTION_REJECT || f->action == ACTION_NACK);

	IMPLIES(d->action == DO_SETTLE && !asked, d->fate >= FATE_REQUEUE);
	IMPLIES(asked, SETTLES(f->action == ACTION_REJECT ? FATE_REJECT : FATE_NACK));
	IMPLIES(SETTLES(FATE_REQUEUE_FAILED), safe_limit);
	IMPLIES(SETTLES(FATE_REQUEUE_COUNTED), f->dead_route == PROBE_YES && !f->limit_stated);
	IMPLIES(SETTLES(FATE_REPLACE), f->kept && !f->cannot_replace && !policy_native());
	IMPLIES(SETTLES(FATE_REQUEUE) && f->counted && f->has_attempts && !safe_limit,
	    f->stopping || f->at_limit || is_breakers(f->event));
	IMPLIES(d->action == DO_COPY, f->has_attempts);
	IMPLIES(d->optional && !f->beyond_limit,
	    d->target != POLICY_DEAD && (!f->last_allowed || f->event == EVENT_BATCH_FAILED));
	IMPLIES(f->beyond_limit && f->event == EVENT_FAILED && d->action == DO_COPY, d->optional);
	IMPLIES(d->action == DO_RETRY || d->action == DO_DEFER, f->kept || d->uses == USES_EXCUSE);
	IMPLIES(f->keyed && d->action == DO_COPY, d->target == POLICY_DEAD);
	IMPLIES(f->keyed && !asked && (d->action == DO_SETTLE || d->action == DO_BACK_OFF), f->stopping);
}

static void
check_attempts(const struct disposition_facts *f, const struct disposition *d)
{
	bool dead = d->action == DO_COPY && d->target == POLICY_DEAD, used = d->uses == USES_ATTEMPT;
	bool failed = f->event == EVENT_FAILED, outage = f->excused || (f->unhealthy && f->excuses < POLICY_EXCUSES);
	bool signalled = f->stopping && f->max_wait_ms == 0, evicted = f->event == EVENT_NO_SLOT || f->event == EVENT_DUE;
	bool portable = f->has_attempts && !f->keyed && !policy_native() && !signalled;
	int64_t wait_ms = d->delay_ms + (d->action == DO_COPY ? d->target : 0);

	IMPLIES(failed && f->has_attempts && f->action == ACTION_RETRY && !outage, used);
	IMPLIES(failed && f->has_attempts && f->action == ACTION_DEAD, dead);
	IMPLIES(used, f->has_attempts && (failed || f->event == EVENT_CHARGED || f->event == EVENT_UNDELAYED));
	IMPLIES(used && f->attempt == ATTEMPTS, dead);
	IMPLIES(dead, used && (f->attempt == ATTEMPTS || f->action == ACTION_DEAD));
	IMPLIES(portable && used, d->action == DO_COPY || (d->action == DO_RETRY && !f->at_limit));
	IMPLIES(portable && f->unsaved && (evicted || f->event == EVENT_YIELDED || f->event == EVENT_SUSPENDED),
	    d->action == DO_COPY || d->action == DO_NOTHING);
	IMPLIES(portable && f->unsaved && evicted && f->at_limit && f->remaining_ms == 0, d->action == DO_COPY);
	IMPLIES(portable && evicted && d->action == DO_COPY, wait_ms >= f->remaining_ms);
	IMPLIES(failed && used && !dead && f->requested_ms == 0 && (portable || d->action == DO_RETRY),
	    wait_ms >= policy_delay(f->attempt));
	IMPLIES(used && !dead && policy_native() && !f->native_fails, SETTLES(FATE_REQUEUE_DELAYED));
	IMPLIES(f->event == EVENT_BATCH_FAILED && f->action <= ACTION_DEAD && !outage,
	    d->action == (portable && f->stopping && f->redelivered ? DO_COPY : DO_SPLIT));
}

static void
check_waits(const struct disposition_facts *f, const struct disposition *d)
{
	bool excusable = f->unhealthy && f->excuses < POLICY_EXCUSES && f->event <= EVENT_BATCH_FAILED;

	IMPLIES(true, d->delay_ms >= 0 && d->delay_ms <= HOLD_MS);
	IMPLIES(f->event == EVENT_FAILED || f->event == EVENT_REQUEUE || f->event == EVENT_COPY_FAILED,
	    d->action != DO_NOTHING);
	IMPLIES(f->stopping && d->delay_ms > 0, d->action == DO_COPY && d->delay_ms <= f->max_wait_ms);
	IMPLIES(f->stopping && f->max_wait_ms == 0 && f->event == EVENT_NO_SLOT, d->action != DO_NOTHING);
	IMPLIES(d->action == DO_COPY && d->delay_ms > 0, d->uses == USES_ATTEMPT && d->target == POLICY_NO_DELAY);
	IMPLIES(d->action == DO_PROBE, f->dead_route == PROBE_PENDING && !f->stopping && !f->limit_stated);
	IMPLIES(excusable && f->action == ACTION_RETRY, d->uses == USES_EXCUSE && d->action == DO_RETRY);
	IMPLIES(d->uses == USES_EXCUSE, excusable && f->action <= ACTION_LATER);
	IMPLIES(f->event == EVENT_SUSPENDED && f->may_be_quorum && d->action != DO_NOTHING,
	    (f->held_ms >= HOLD_MS || f->timed_out) && (d->action == DO_COPY || SETTLES(FATE_REPLACE)));
	IMPLIES(f->event == EVENT_YIELDED && f->counted, !SETTLES(FATE_REQUEUE));
	IMPLIES((f->event == EVENT_SUSPENDED || f->event == EVENT_YIELDED) && (f->held_ms >= HOLD_MS || f->timed_out),
	    d->action != DO_NOTHING || f->keyed || f->cannot_replace || policy_native());
}

static void
walk(struct disposition_facts *f, size_t depth)
{
	struct disposition d;

	if (dimensions[depth].set == set_route && !sample_one_in(100))
		return;
	for (int i = 0; i < dimensions[depth].count; i++) {
		if (!dimensions[depth].set(f, chosen[depth] = i))
			continue;
		if (depth + 1 < DIMENSIONS) {
			walk(f, depth + 1);
			continue;
		}
		d = disposition_decide(f);
		actions_seen |= 1U << d.action;
		check_nothing_is_lost(f, &d);
		check_attempts(f, &d);
		check_waits(f, &d);
	}
}

static void
the_contract_holds(void **state)
{
	(void)state;
	walk(&(struct disposition_facts){ 0 }, 0);
	assert_int_equal(actions_seen, (2U << DO_SETTLE) - 1);
}

int
main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_contract_holds),
	};

	sample_init(argc, argv);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
