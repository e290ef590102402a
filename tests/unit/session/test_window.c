/* SPDX-License-Identifier: MIT */
/* The limit on unconfirmed bytes after each sequence of writes, confirms and restarts. */
#include "peer.h"
#include "session/window.h"

enum action { END, WRITE, CONFIRM, CONFIRM_100, LOSE, REFUSE };
enum { INITIAL = WINDOW_INITIAL_BYTES };

/* 20,000 bytes are confirmed within 10 ms, which raises the limit to 320,000. */
#define FAST { WRITE, 20000, 0 }, { CONFIRM, 20000, 10 }

static const struct row {
	const char	*name;
	uint64_t	 limit;
	struct event {
		enum action	 action;
		size_t		 bytes;
		int64_t		 at_ms;
	}		 events[7];
} rows[] = {
	{ "nothing is confirmed", INITIAL, { { WRITE, 20000, 0 } } },
	{ "a fast link raises it by the gain", 320000, { FAST } },
	{ "no time has passed", 320000, { { WRITE, 20000, 5 }, { CONFIRM, 20000, 5 } } },
	{ "a slow link raises it to its rate", 40000, { { WRITE, 20000, 0 }, { CONFIRM, 20000, 2000 } } },
	{ "a part of a flight proves no rate", INITIAL, { { WRITE, 20000, 0 }, { CONFIRM, 19000, 1 } } },
	{ "several writes are one flight", 320000,
	    { { WRITE, 5000, 0 }, { WRITE, 15000, 1 }, { CONFIRM, 5000, 9 }, { CONFIRM, 15000, 10 } } },
	{ "a write after a confirm is not", 320000,
	    { { WRITE, 20000, 0 }, { CONFIRM, 5000, 9 }, { WRITE, 5000, 9 }, { CONFIRM, 15000, 10 } } },
	{ "confirms that arrive together are one sample", 35000,
	    { { WRITE, 20000, 0 }, { CONFIRM, 10000, 1000 }, { WRITE, 10000, 1000 }, { CONFIRM, 10000, 2000 },
	      { CONFIRM, 10000, 2000 } } },
	{ "a small flight does not lower it", 320000, { FAST, { WRITE, 100, 20 }, { CONFIRM, 100, 2000 } } },
	{ "idle time does not count", 1600000, { FAST, { WRITE, 100000, 60000 }, { CONFIRM, 100000, 60010 } } },
	{ "a link that slows down lowers it early", 24000,
	    { FAST, { WRITE, 160000, 1000 }, { CONFIRM, 32000, 5000 } } },
	{ "a stall lowers it to the initial limit", INITIAL, { FAST, { WRITE, 160000, 10 }, { CONFIRM, 100, 9000 } } },
	{ "confirms that always take 3 s double it each time", 79333,
	    { { WRITE, 20000, 0 }, { CONFIRM_100, 20000, 3000 }, { WRITE, 40000, 3000 }, { CONFIRM_100, 40000, 6000 } } },
	{ "a large message's transfer is no latency", 24000, { { WRITE, 80000, 0 }, { CONFIRM, 80000, 10000 } } },
	{ "a late confirm admits a second large message", 73387, { { WRITE, 50000, 0 }, { CONFIRM, 50000, 3100 } } },
	{ "and a third if both take no longer", 146774,
	    { { WRITE, 100000, 0 }, { CONFIRM, 50000, 3100 }, { CONFIRM, 50000, 3100 } } },
	{ "but not if they take twice as long", 73387,
	    { { WRITE, 100000, 0 }, { CONFIRM, 50000, 3100 }, { CONFIRM, 50000, 6200 } } },
	{ "a new connection starts small", INITIAL, { FAST, { WRITE, 160000, 10 }, { LOSE } } },
	{ "and grows to a quarter of what it confirms", 25000,
	    { FAST, { WRITE, 160000, 10 }, { LOSE }, { WRITE, 100000, 20 }, { CONFIRM, 100000, 30 } } },
	{ "unless nothing was in flight", 320000, { { LOSE }, FAST } },
	{ "or the loss was long ago", 320000,
	    { { WRITE, 100, 0 }, { LOSE }, { WRITE, 20000, 15000 }, { CONFIRM, 20000, 15010 } } },
	{ "each loss without a confirm halves it", INITIAL / 4,
	    { { WRITE, 20000, 0 }, { LOSE }, { WRITE, 9000, 10 }, { LOSE } } },
	{ "a confirm undoes that", INITIAL,
	    { { WRITE, 20000, 0 }, { LOSE }, { WRITE, 9000, 10 }, { CONFIRM, 100, 20 }, { LOSE } } },
	{ "a failed attempt to connect does not halve it", INITIAL, { { LOSE } } },
	{ "nor does a refused declaration", INITIAL, { { WRITE, 20000, 0 }, { REFUSE } } },
};

static void
each_history_has_its_limit(void **state)
{
	struct window w;

	(void)state;
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof *rows; r++) {
		window_init(&w);
		for (const struct event *e = r->events; e->action != END; e++)
			if (e->action == WRITE)
				window_written(&w, e->bytes, e->at_ms);
			else if (e->action == CONFIRM || e->action == CONFIRM_100)
				window_confirmed(&w, e->action == CONFIRM ? 1 : 100, e->bytes, e->at_ms);
			else
				window_restart(&w, e->action == REFUSE, e->at_ms);
		if (w.limit != r->limit)
			fail_msg("%s: the limit is %ju", r->name, (uintmax_t)w.limit);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(each_history_has_its_limit) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
