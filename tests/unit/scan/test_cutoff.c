/* SPDX-License-Identifier: MIT */
/* Scans of a simulated classic queue, with random priorities, arrivals and counts. */
#include "peer.h"
#include "scan/cutoff.h"
#include "seeded.h"

enum { MAX_OLD = 60, MAX_MESSAGES = 200, ROUNDS = 3000 };

struct queue {
	struct cutoff_delivery messages[MAX_MESSAGES];
	bool		 taken[MAX_MESSAGES];
	int		 published, ready;
	int		 max_priority;		/* x-max-priority */
	int		 base, spread;		/* of the publisher's priorities */
};

static void
publish(struct queue *q, bool redelivered)
{
	int priority = q->base + (int)seeded_below((uint64_t)q->spread);

	q->messages[q->published++] = (struct cutoff_delivery){ .min_priority = priority, .max_priority = priority,
	    .redelivered = redelivered };
	q->ready++;
}

static int
level(const struct queue *q, int i)
{
	return q->messages[i].max_priority < q->max_priority ? q->messages[i].max_priority : q->max_priority;
}

static int
take(struct queue *q)
{
	int next = -1;

	for (int i = 0; i < q->published; i++)
		if (!q->taken[i] && (next < 0 || level(q, i) > level(q, next)))
			next = i;
	q->taken[next] = true;
	q->ready--;
	return next;
}

static void
expire(struct queue *q, int old, int *found)
{
	int i = (int)seeded_below((uint64_t)old);

	if (q->taken[i])
		return;
	q->taken[i] = true;
	q->ready--;
	++*found;
}

/* Checks that every old message is examined, unless it expired.  Returns how many arrivals were examined too. */
static int
scan(int spread, bool peeks, bool expires)
{
	struct queue q = { .max_priority = (int)seeded_below(5), .base = (int)seeded_below(3), .spread = spread };
	int old = 1 + (int)seeded_below(MAX_OLD), peeked = (int)seeded_below(MAX_OLD), found = 0, arrivals = 0;
	uint64_t interval = 2 + (uint64_t)seeded_below(8);
	struct cutoff c;

	while (q.published < old)
		publish(&q, q.published < peeked);
	for (cutoff_init(&c, peeks); !cutoff_reached(&c);) {
		int i = take(&q);

		assert_true(cutoff_page_limit(&c) > 0);
		*(i < old ? &found : &arrivals) += cutoff_delivered(&c, q.messages[i]);
		while (c.length >= 0 && q.published < MAX_MESSAGES && seeded_below(interval) == 0)
			publish(&q, false);
		if (expires && seeded_below(4) == 0)
			expire(&q, old, &found);
		if (c.length < 0 || q.ready == 0 || seeded_below(10) == 0)
			cutoff_counted(&c, (struct cutoff_count){ .ready = q.ready, .classic = true });
	}
	assert_true(c.complete);
	assert_int_equal(found, old);
	return arrivals;
}

static void
every_old_message_is_examined(void **state)
{
	(void)state;
	for (int i = 0; i < ROUNDS; i++)
		scan(2 + i % 4, i % 3 == 0, false);
}

static void
expiry_hides_no_old_message_from_a_peek(void **state)
{
	(void)state;
	for (int i = 0; i < ROUNDS; i++)
		scan(1 + i % 4, true, true);
}

/* Two messages are ready, the first of them peeked before.  A holder returns a third one after the first count. */
static void
a_returned_message_hides_no_old_one_from_a_peek(void **state)
{
	const struct cutoff_delivery again = { .redelivered = true }, first = { 0 };
	struct cutoff c;

	(void)state;
	cutoff_init(&c, true);
	cutoff_counted(&c, (struct cutoff_count){ .ready = 2, .classic = true });
	assert_true(cutoff_delivered(&c, again));
	assert_true(cutoff_delivered(&c, again));
	assert_true(cutoff_delivered(&c, first));
}

static void
a_move_examines_no_arrival_if_priorities_are_equal(void **state)
{
	(void)state;
	for (int i = 0; i < ROUNDS; i++)
		assert_int_equal(scan(1, false, false), 0);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_old_message_is_examined),
		cmocka_unit_test(expiry_hides_no_old_message_from_a_peek),
		cmocka_unit_test(a_returned_message_hides_no_old_one_from_a_peek),
		cmocka_unit_test(a_move_examines_no_arrival_if_priorities_are_equal),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
