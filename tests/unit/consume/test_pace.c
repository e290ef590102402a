/* SPDX-License-Identifier: MIT */
/* The prefetch that a receiver asks for, after a number of deliveries that came at once. */
#include "consume/pace.h"
#include "peer.h"

enum { NARROW = 256000, SMALL = 20, LARGE = 100000 };

enum situation { PLAIN, SLOW, BLOCKED, LOST, TIMED_OUT };

static const struct row {
	const char	*name;
	uint64_t	 in_effect, came, size;
	uint64_t	 capacity, remaining;	/* 0: no limit */
	enum situation	 situation;
	uint16_t	 asked;
} rows[] = {
	{ "small messages restore a lowered prefetch", 4, 4, SMALL, 0, 0, PLAIN, 64 },
	{ "so they do on a narrow link", 4, 4, SMALL, NARROW, 0, PLAIN, 64 },
	{ "so they do with a blocked output", 4, 4, SMALL, 0, 0, BLOCKED, 64 },
	{ "large ones on a fast link restore it", 4, 4, LARGE, 0, 0, PLAIN, 64 },
	{ "large ones on a narrow link keep it low", 4, 4, LARGE, NARROW, 0, PLAIN, 0 },
	{ "medium ones raise it to the link's capacity", 4, 4, 9999, NARROW, 0, PLAIN, 25 },
	{ "both subscriptions together stay within --count", 4, 4, SMALL, 0, 66, PLAIN, 62 },
	{ "a small --count gets its rest at once", 4, 4, SMALL, 0, 10, PLAIN, 6 },
	{ "a prefetch that is not used up stays", 64, 63, SMALL, 0, 0, PLAIN, 0 },
	{ "one that is used up quickly grows", 64, 64, SMALL, 0, 0, PLAIN, 512 },
	{ "one that is used up slowly stays", 64, 64, SMALL, 0, 0, SLOW, 0 },
	{ "it does not grow beyond the link's capacity", 64, 64, 1000, NARROW, 0, PLAIN, 0 },
	{ "it does not grow beyond 8 MiB", 64, 64, LARGE, 0, 0, PLAIN, 0 },
	{ "it does not grow near --count", 64, 64, SMALL, 0, 2000, PLAIN, 0 },
	{ "it returns when the reader is behind", 512, 1, SMALL, 0, 0, BLOCKED, 64 },
	{ "an open connection keeps it on a narrow link", 64, 5, LARGE, NARROW, 0, SLOW, 0 },
	{ "a loss on a narrow link lowers it", 64, 5, LARGE, NARROW, 0, LOST, 2 },
	{ "but never below one message", 64, 1, 1000000, NARROW, 0, LOST, 1 },
	{ "a loss on a fast link returns it", 512, 5, LARGE, 0, 0, LOST, 64 },
	{ "a consumer timeout shrinks it", 64, 5, SMALL, 0, 0, TIMED_OUT, 16 },
};

static uint16_t
ask(struct pace *p, const struct row *r)
{
	struct pace_facts f = { .in_effect = r->in_effect, .capacity = r->capacity > 0 ? r->capacity : INT64_MAX,
	    .remaining = r->remaining > 0 ? r->remaining : UINT64_MAX, .blocked = r->situation == BLOCKED };

	pace_decide(p, &f);
	for (uint64_t i = 0; i < r->came; i++)
		pace_delivered(p, r->size);
	f.now = p->since + (r->situation == PLAIN ? 0 : 1000);
	return r->situation >= LOST ? pace_lost(p, &f, r->situation == TIMED_OUT) : pace_decide(p, &f);
}

static void
prefetch_follows_the_table(void **state)
{
	(void)state;
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof *rows; r++) {
		struct pace automatic = pace_new(500, false, 0), fixed = pace_new(r->in_effect, true, 0);
		uint16_t asked = ask(&automatic, r);

		if (asked != r->asked)
			fail_msg("%s: %u", r->name, asked);
		assert_int_equal(ask(&fixed, r), 0);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(prefetch_follows_the_table),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
