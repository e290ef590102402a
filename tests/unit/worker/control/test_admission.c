/* SPDX-License-Identifier: MIT */
/* The decisions of admission, as tables of facts. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "worker/control/admission.h"

enum { START = 5000, LONG_MS = 100 };

#define STALLED .busy_slots = 1, .replaceable = true, .prefetch = 1, .saturated = true
#define COUNTED(n) STALLED, .quorum = true, .counted = (n), .counted_since = START
#define PLAIN .classic = true, .survives_cancel = true

static const struct row {
	const char	*name;
	enum admission_state state;
	enum admission_requeue requeue;
	struct admission_facts facts;
	int64_t		 delay_ms;	/* before that requeue */
	struct counters	 counters;
	bool		 ordered, paused, lost;
} rows[] = {
	{ "idle", ADMISSION_OPEN, REQUEUE_MARKED },
	{ "stop", ADMISSION_CLOSED, REQUEUE_WAITING, { .stopping = true } },
	{ "--count", ADMISSION_CLOSED, REQUEUE_MARKED, .counters = { .max_taken = 9, .taken = 9 } },
	{ "--max-jobs", ADMISSION_CLOSED, REQUEUE_WAITING, .counters = { .max_started = 9, .started = 9 } },
	{ "pause", ADMISSION_CLOSED, REQUEUE_WAITING, { PLAIN }, .paused = true },
	{ "reconnect", ADMISSION_OPEN, REQUEUE_MARKED, .lost = true },
	{ "reconnect, busy", ADMISSION_BUSY, REQUEUE_MARKED, { .busy_slots = 1 }, .lost = true },

	{ "long job, no credit", ADMISSION_OPEN, REQUEUE_MARKED, { STALLED, PLAIN, .peers = PEERS_SOME } },
	{ "long job, credit", ADMISSION_YIELDING, REQUEUE_MARKED,
	    { .busy_slots = 1, .replaceable = true, PLAIN, .peers = PEERS_SOME } },
	{ "cancel in flight", ADMISSION_YIELDING, REQUEUE_MARKED,
	    { STALLED, PLAIN, .unstarted = 1, .peers = PEERS_SOME, .consuming = true } },
	{ "cancelled", ADMISSION_YIELDING, REQUEUE_UNSTARTED, { STALLED, PLAIN, .unstarted = 1, .peers = PEERS_SOME } },
	{ "only consumer", ADMISSION_OPEN, REQUEUE_MARKED, { STALLED, PLAIN, .unstarted = 1, .peers = PEERS_NONE } },
	{ "only consumer, surplus", ADMISSION_OPEN, REQUEUE_UNSTARTED, { STALLED, .unstarted = 2, .peers = PEERS_NONE } },
	{ "no count yet", ADMISSION_OPEN, REQUEUE_UNSTARTED, { STALLED, .unstarted = 2 }, 10000 },
	{ "no count", ADMISSION_OPEN, REQUEUE_UNSTARTED, { STALLED, PLAIN, .unstarted = 1, .peers = PEERS_UNKNOWN }, 500 },
	{ "auto-delete", ADMISSION_OPEN, REQUEUE_UNSTARTED,
	    { STALLED, .classic = true, .unstarted = 1, .peers = PEERS_SOME }, 500 },
	{ "unknown type", ADMISSION_OPEN, REQUEUE_MARKED, { STALLED, .unstarted = 1, .peers = PEERS_SOME } },
	{ "quorum, no limit", ADMISSION_YIELDING, REQUEUE_UNSTARTED,
	    { STALLED, .quorum = true, .reorders = true, .unstarted = 1, .peers = PEERS_UNKNOWN }, 10000 },
	{ "single active consumer", ADMISSION_OPEN, REQUEUE_MARKED,
	    { .busy_slots = 1, PLAIN, .unstarted = 1, .peers = PEERS_SOME } },

	{ "counted", ADMISSION_YIELDING, REQUEUE_COUNTED, { COUNTED(1), .peers = PEERS_SOME }, 10000 },
	{ "counted, backlog", ADMISSION_YIELDING, REQUEUE_MARKED,
	    { COUNTED(1), .peers = PEERS_SOME, .backlog = true } },
	{ "counted, only consumer", ADMISSION_OPEN, REQUEUE_MARKED, { COUNTED(1), .peers = PEERS_NONE } },
	{ "counted, surplus", ADMISSION_OPEN, REQUEUE_COUNTED, { COUNTED(2), .peers = PEERS_NONE }, 300000 },

	{ "ordered, pause", ADMISSION_OPEN, REQUEUE_MARKED, { PLAIN }, .ordered = true, .paused = true },
	{ "ordered, drain", ADMISSION_OPEN, REQUEUE_NOTHING, { .stopping = true, .in_progress = 1 }, .ordered = true },
	{ "ordered, drained", ADMISSION_OPEN, REQUEUE_HANDOVER, { .stopping = true }, .ordered = true },
	{ "ordered, near the limit", ADMISSION_CLOSED, REQUEUE_HANDOVER,
	    { .stopping = true, .handover_cancels = true }, .ordered = true },
	{ "ordered, last ack", ADMISSION_CLOSED, REQUEUE_HANDOVER,
	    { .stopping = true, .all_acked = true, .saturated = true }, .ordered = true,
	    .counters = { .max_started = 1, .started = 1 } },
};

static void
subscribe(struct admission *a, struct admission_config config)
{
	static const struct counters unlimited = { .max_taken = -1 };

	config.load = config.slots;
	config.counters = config.counters != NULL ? config.counters : &unlimited;
	admission_init(a, &config);
	admission_decide(a, &(struct admission_facts){ .now = 1 });
	assert_int_equal(a->state, ADMISSION_STARTING);
	admission_decide(a, &(struct admission_facts){ .now = 1, .ready = true });
	assert_int_equal(a->state, ADMISSION_OPEN);
}

static void
decisions(void **state)
{
	(void)state;
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof *rows; r++) {
		struct admission_facts f = r->facts;
		struct counters c = r->counters;
		struct admission_decision d;
		struct admission a;

		c.max_taken = c.max_taken > 0 ? c.max_taken : -1;
		subscribe(&a, (struct admission_config){ 1, 1, .prefetch = r->ordered, r->ordered, .counters = &c });
		if (r->paused)
			admission_toggle_pause(&a);
		if (r->lost)
			admission_lost(&a);
		f.now = START;
		admission_decide(&a, &f);
		d = admission_decide(&a, &f);
		if (r->delay_ms > 0 ? d.requeue >= r->requeue || d.deadline != START + r->delay_ms : d.deadline != -1)
			fail_msg("%s: requeue %d, deadline %ld", r->name, d.requeue, (long)d.deadline);
		f.now += r->delay_ms;
		d = admission_decide(&a, &f);
		if (a.state != r->state || d.requeue != r->requeue)
			fail_msg("%s: state %d, requeue %d", r->name, a.state, d.requeue);
	}
}

static void
a_long_job_lowers_only_an_automatic_prefetch(void **state)
{
	(void)state;
	for (size_t fixed = 0; fixed <= 10; fixed += 10) {
		struct admission_facts f = { .now = START, .busy_slots = 1 };
		struct admission a;

		subscribe(&a, (struct admission_config){ 1, 1, .prefetch = fixed });
		while (f.now < START + 200)
			admission_job_ended(&a, ++f.now);
		assert_int_equal(admission_decide(&a, &f).deadline, fixed > 0 ? -1 : f.now + LONG_MS);
		assert_int_equal(admission_prefetch(&a, 0), fixed > 0 ? fixed : 25);
		f.now += LONG_MS;
		admission_decide(&a, &f);
		assert_int_equal(admission_prefetch(&a, 0), fixed > 0 ? fixed : 1);
		assert_int_equal(admission_decide(&a, &f).deadline, -1);
	}
}

static void
the_prefetch_does_not_grow_while_an_outage_is_suspected(void **state)
{
	struct admission_facts f = { .now = START, .busy_slots = 1, .outage_suspected = true };
	struct admission a;

	(void)state;
	subscribe(&a, (struct admission_config){ 1, 1 });
	while (f.now < START + 200)
		admission_job_ended(&a, ++f.now);
	admission_decide(&a, &f);
	assert_int_equal(admission_prefetch(&a, 0), 1);
	f.outage_suspected = false;
	admission_decide(&a, &f);
	assert_int_equal(admission_prefetch(&a, 0), 25);
}

static void
several_slots_yield_only_without_a_backlog(void **state)
{
	struct admission_facts f = { .now = START, .busy_slots = 8, .replaceable = true, PLAIN, .peers = PEERS_SOME,
	    .unstarted = 7, .prefetch = 8, .backlog = true };
	struct admission a;

	(void)state;
	subscribe(&a, (struct admission_config){ 1, 8 });
	assert_int_equal(admission_decide(&a, &f).deadline, -1);
	assert_true(admission_decide(&a, &f).ask_peers);
	assert_int_equal(a.state, ADMISSION_OPEN);
	f.backlog = false;
	assert_int_equal(admission_decide(&a, &f).requeue, REQUEUE_UNSTARTED);
	f.backlog = true;	/* of what it has requeued */
	admission_decide(&a, &f);
	assert_int_equal(a.state, ADMISSION_YIELDING);
	f.busy_slots--;
	admission_job_ended(&a, f.now);
	admission_decide(&a, &f);
	assert_int_equal(a.state, ADMISSION_OPEN);
	assert_int_equal(admission_prefetch(&a, 0), 8);
}

static void
a_suspended_worker_is_subscribed_while_a_queue_needs_it(void **state)
{
	static const struct {
		enum admission_need need;
		bool		 open;
	} steps[] = { { NEED_PENDING, true }, { NEED_CONSUMER, true }, { NEED_NONE, false }, { NEED_PENDING, false },
	    { NEED_CONSUMER, true } };

	(void)state;
	for (int paused = 0; paused <= 1; paused++) {
		struct admission a;

		subscribe(&a, (struct admission_config){ 1, 1 });
		admission_set_unhealthy(&a, !paused);
		if (paused)
			admission_toggle_pause(&a);
		for (size_t i = 0; i < sizeof steps / sizeof *steps; i++) {
			struct admission_facts f = { .now = START * (int64_t)(i + 1), .need = steps[i].need };
			struct admission_decision d = admission_decide(&a, &f);

			assert_int_equal(a.state, steps[i].open ? ADMISSION_OPEN : ADMISSION_CLOSED);
			assert_int_equal(d.requeue, paused && !steps[i].open ? REQUEUE_WAITING : REQUEUE_MARKED);
			assert_int_equal(d.release, !paused && !steps[i].open);
			f.now += 1000;
			assert_int_equal(admission_decide(&a, &f).release, !paused || steps[i].open);
		}
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(decisions),
		cmocka_unit_test(a_long_job_lowers_only_an_automatic_prefetch),
		cmocka_unit_test(the_prefetch_does_not_grow_while_an_outage_is_suspected),
		cmocka_unit_test(a_suspended_worker_is_subscribed_while_a_queue_needs_it),
		cmocka_unit_test(several_slots_yield_only_without_a_backlog),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
