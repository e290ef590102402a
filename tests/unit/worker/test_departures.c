/* SPDX-License-Identifier: MIT */
/* When a retry that has left the worker is due. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "worker/retry/departures.h"

/* The delay may have begun at any time between the publish and its confirm. */
static void
late_confirm(void **state)
{
	int64_t now = rmq_now();
	struct task t = { .failure = { .delay = 500, .sent_at = now - 300 } };
	struct departures d = { .alone = true };

	(void)state;
	departures_add(&d, &t, FATE_COPIED);
	assert_int_equal(departures_delayed(&d, now + 199), 1);
	assert_int_equal(departures_delayed(&d, now + 200), 0);
	assert_true(d.due_at >= now + 500);
	departures_forget(&d);
}

int
main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(late_confirm) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
