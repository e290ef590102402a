/* SPDX-License-Identifier: MIT */
/* How much is sent ahead to a resident handler, and how it is taken back. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <unistd.h>

#include "worker/runner/depth.h"
#include "worker/runner/duplex.h"

static void
depth_follows_recent_answers(void **state)
{
	struct depth depth = { 0 };

	(void)state;
	assert_int_equal(depth_limit(&depth, 5000), 1);
	depth_answered(&depth, 900, 5000);
	depth_answered(&depth, 0, 5000);
	assert_int_equal(depth_limit(&depth, 5000), 2);
	for (int i = 0; i < 2 * DEPTH_MAX; i++)
		depth_answered(&depth, 0, 5001);
	assert_int_equal(depth_limit(&depth, 5011), DEPTH_MAX);
	assert_int_equal(depth_limit(&depth, 5100), 1);
	depth_answered(&depth, DEPTH_SLOW_MS, 5200);
	depth_answered(&depth, 0, 5200);
	assert_int_equal(depth_limit(&depth, 5200), 1);
}

static void
a_half_read_request_is_completed_and_the_rest_withdrawn(void **state)
{
	char got[16] = "";
	struct duplex d;

	(void)state;
	if (access("/proc/self/fd", F_OK) != 0)
		skip();
	assert_int_equal(close(duplex_open(&d)), 0);
	assert_true(rmq_buffer_add(&d.out, "one\ntwo\nsix\n", 12));
	duplex_write(&d);
	assert_int_equal(read(d.stdin_fd, got, 6), 6);
	assert_int_equal(duplex_consumed(&d), 6);
	assert_int_equal(duplex_unsend(&d), 6);
	duplex_truncate(&d, 8);
	duplex_write(&d);
	duplex_shutdown(&d);
	assert_int_equal(read(d.stdin_fd, got + 6, 9), 2);
	assert_string_equal(got, "one\ntwo\n");
	duplex_close(&d);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(depth_follows_recent_answers),
		cmocka_unit_test(a_half_read_request_is_completed_and_the_rest_withdrawn),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
