/* SPDX-License-Identifier: MIT */
/* Which movements of the link postpone which wait.  Each wait starts at time 0, with a limit of 30 s. */
#include "peer.h"

enum { LIMIT = 30000, MAX_STEPS = 5 };

enum action {
	END,
	DELIVERY, RETURN,	/* bytes of such a message are read */
	SAMPLE,			/* `value' bytes are in the send queue, and `behind' of them follow the awaited ones */
	HURRY,			/* the limit is shortened to 5 s, and movement may extend it to `value' in all */
	UNREAD, WAKE		/* poll() returns after a timeout that was to end at `value' */
};

struct event {
	enum action	 action;
	int64_t		 at, value, behind;
};

static const struct row {
	const char	*name;
	enum movement_wait wait;
	struct event	 events[MAX_STEPS];
	int64_t		 deadline;
} rows[] = {
	{ "a silent broker", WAIT_REPLY, { { END, 0, 0, 0 } }, LIMIT },
	{ "a reply behind a delivery", WAIT_REPLY, { { DELIVERY, 20000, 0, 0 } }, 50000 },
	{ "an inspection behind a delivery", WAIT_INSPECTION, { { DELIVERY, 29000, 0, 0 } }, 34000 },
	{ "a confirm beside deliveries", WAIT_CONFIRM, { { DELIVERY, 20000, 0, 0 } }, LIMIT },
	{ "a confirm behind a return", WAIT_CONFIRM, { { RETURN, 20000, 0, 0 } }, 50000 },
	{ "an alarm beside any traffic", WAIT_UNBLOCK,
	    { { RETURN, 100, 0, 0 }, { SAMPLE, 500, 900, 0 }, { SAMPLE, 1000, 800, 0 } }, LIMIT },
	{ "a set-up without a pending reply", WAIT_READY, { { DELIVERY, 20000, 0, 0 } }, LIMIT },
	{ "an upload that moves", WAIT_CONFIRM, { { SAMPLE, 500, 900, 0 }, { SAMPLE, 9000, 800, 0 } }, 39000 },
	{ "an upload that ends", WAIT_CONFIRM, { { SAMPLE, 500, 900, 0 }, { SAMPLE, 9000, 0, 0 } }, 39000 },
	{ "an upload that stands", WAIT_CONFIRM, { { SAMPLE, 500, 900, 0 }, { SAMPLE, 9000, 900, 0 } }, LIMIT },
	{ "an upload that was over at once", WAIT_CONFIRM, { { SAMPLE, 500, 0, 0 } }, LIMIT },
	{ "later messages that move", WAIT_CONFIRM, { { SAMPLE, 500, 900, 900 }, { SAMPLE, 9000, 500, 900 } }, LIMIT },
	{ "a heartbeat in the send queue", WAIT_CONFIRM,
	    { { SAMPLE, 500, 0, 0 }, { SAMPLE, 15000, 8, 0 }, { SAMPLE, 15500, 0, 0 } }, LIMIT },
	{ "a request behind an upload", WAIT_REPLY, { { SAMPLE, 500, 900, 0 }, { SAMPLE, 9000, 800, 0 } }, 39000 },
	{ "a request ahead of an upload", WAIT_REPLY, { { SAMPLE, 500, 900, 900 }, { SAMPLE, 9000, 5, 900 } }, LIMIT },
	{ "a hurried reply", WAIT_REPLY, { { HURRY, 1000, 10000, 0 } }, 6000 },
	{ "a hurried reply behind a delivery", WAIT_REPLY,
	    { { HURRY, 1000, 10000, 0 }, { DELIVERY, 4000, 0, 0 } }, 9000 },
	{ "a hurried reply behind endless deliveries", WAIT_REPLY,
	    { { HURRY, 1000, 10000, 0 }, { DELIVERY, 5000, 0, 0 }, { DELIVERY, 9000, 0, 0 } }, 11000 },
	{ "a hurried reply that awaits all deliveries", WAIT_REPLY,
	    { { HURRY, 1000, 0, 0 }, { DELIVERY, 5000, 0, 0 }, { DELIVERY, 9000, 0, 0 } }, 14000 },
	{ "a caller that wakes in time", WAIT_REPLY, { { WAKE, 20000, 20000, 0 } }, LIMIT },
	{ "a caller that was stopped", WAIT_REPLY, { { WAKE, 100000, LIMIT, 0 } }, 100000 + LIMIT },
	{ "a caller that leaves input unread", WAIT_CONFIRM, { { UNREAD, 20000, 20000, 0 } }, 50000 },
};

static void
play(struct movement *p, const struct event *e)
{
	if (e->action == DELIVERY || e->action == RETURN) {
		movement_received(p, e->at, e->action == RETURN);
	} else if (e->action == SAMPLE) {
		movement_written(p, e->at, 1, (size_t)e->behind);
		movement_sample(p, e->at, &(struct movement_upload){ .queued = e->value, .to_oldest_end = -e->behind });
	} else if (e->action == HURRY) {
		movement_hurry(p, e->at, e->value);
		movement_shorten(p, WAIT_REPLY, e->at, 5000);
	} else {
		movement_sleep(p, 0, e->value);
		movement_wake(p, e->at, e->action == UNREAD, 0);
	}
}

static void
deadlines_follow_the_table(void **state)
{
	(void)state;
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof *rows; r++) {
		struct movement p;

		movement_init(&p, 0);
		movement_start(&p, r->wait, 0, LIMIT);
		for (const struct event *e = r->events; e->action != END; e++)
			play(&p, e);
		if (movement_is_overdue(&p, r->wait, r->deadline - 1) || !movement_is_overdue(&p, r->wait, r->deadline))
			fail_msg("%s: overdue at %lld", r->name, (long long)movement_deadline(&p, r->wait));
	}
}

static void
upload(struct movement *p, int64_t at, int64_t from, int64_t to)
{
	movement_start(p, WAIT_CONFIRM, at, LIMIT);
	movement_sample(p, at + 500, &(struct movement_upload){ .queued = from });
	movement_sample(p, at + 1000, &(struct movement_upload){ .queued = to });
}

static void
starting_over_is_no_progress(void **state)
{
	struct movement p;

	(void)state;
	movement_init(&p, 0);
	upload(&p, 0, 900, 500);
	assert_int_equal(p.uploaded_at, 1000);
	movement_disconnected(&p);
	upload(&p, 10000, 900, 500);
	assert_int_equal(p.uploaded_at, 1000);
	upload(&p, 20000, 900, 499);
	assert_int_equal(p.uploaded_at, 21000);
	movement_confirmed(&p);
	upload(&p, 30000, 900, 800);
	assert_int_equal(p.uploaded_at, 31000);
}

static void
only_sleep_within_a_message_is_transfer_time(void **state)
{
	struct movement p;

	(void)state;
	movement_init(&p, 0);
	movement_sleep(&p, 0, LIMIT);
	movement_wake(&p, 1000, false, 100);
	assert_int_equal(movement_capacity(&p, 0), INT64_MAX);
	movement_caught_up(&p, 1000, true);
	movement_sleep(&p, 1500, LIMIT);
	movement_wake(&p, 1700, false, 900);
	movement_caught_up(&p, 1700, true);
	movement_sleep(&p, 1700, LIMIT);
	movement_wake(&p, LIMIT, false, 0);
	assert_int_equal(movement_capacity(&p, 0), 10000);
	assert_int_equal(movement_message_ended(&p), 200);
	assert_int_equal(movement_message_ended(&p), 0);
}

/* Returns the time beyond the limit after two samples with so many bytes in the send queue. */
static int64_t
allowance(size_t message_size, int64_t queued)
{
	struct movement m;

	movement_init(&m, 0);
	movement_start(&m, WAIT_CONFIRM, 0, LIMIT);
	for (int64_t at = 500; at <= 1000; at += 500) {
		movement_sample(&m, at, &(struct movement_upload){ .queued = queued });
		movement_allow(&m, message_size, 3600000);
	}
	return movement_deadline(&m, WAIT_CONFIRM) - LIMIT;
}

static void
allowance_grows_with_the_size_up_to_a_cap(void **state)
{
	(void)state;
	assert_int_equal(allowance(7999, 0), 0);
	assert_int_equal(allowance(3000000, 0), 375000);
	assert_int_equal(allowance(100000000, 0), 600000);
	assert_int_equal(allowance(3000000, 1), 0);
}

static void
allowance_ends_when_a_heartbeat_is_overdue(void **state)
{
	static const struct {
		int64_t heartbeat_ms, heard_at, deadline;
	} cases[] = {
		{ 10000, 1000, 30000 }, { 30000, 1000, 36000 }, { 30000, 15000, 50000 }, { 30000, 30000, 55000 },
	};
	struct movement m;

	(void)state;
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
		movement_init(&m, 0);
		movement_start(&m, WAIT_CONFIRM, 0, 30000);
		movement_sample(&m, 500, &(struct movement_upload){ 0 });
		movement_allow(&m, 200000, cases[i].heartbeat_ms);
		movement_sleep(&m, 500, cases[i].heard_at);
		movement_wake(&m, cases[i].heard_at, false, 8);
		assert_int_equal(movement_deadline(&m, WAIT_CONFIRM), cases[i].deadline);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(deadlines_follow_the_table),
		cmocka_unit_test(starting_over_is_no_progress),
		cmocka_unit_test(only_sleep_within_a_message_is_transfer_time),
		cmocka_unit_test(allowance_grows_with_the_size_up_to_a_cap),
		cmocka_unit_test(allowance_ends_when_a_heartbeat_is_overdue),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
