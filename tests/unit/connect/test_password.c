/* SPDX-License-Identifier: MIT */
#include <sys/types.h>
#include <sys/stat.h>

#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "connect/password.h"

enum { SHORT = 50, LONG = 10 * 1000 };	/* ms */

static void
assert_none(const char *path, int64_t ms, const char *why)
{
	struct rmq_error e = { 0 };

	assert_null(password_from_file(path, ms, &e));
	assert_int_equal(e.status, RMQ_CONFIG);
	assert_non_null(strstr(e.text, why));
}

static void
nobody_is_waited_for_without_end(void **state)
{
	char path[] = "/tmp/test_password.XXXXXX";

	(void)state;
	assert_non_null(mkdtemp(path));
	assert_int_equal(rmdir(path), 0);
	assert_int_equal(mkfifo(path, 0600), 0);
	assert_none(path, SHORT, "timed out");
	assert_int_equal(unlink(path), 0);
}

static void
a_pipe_is_read_to_its_end(void **state)
{
	char name[32], *password;
	int fds[2];

	(void)state;
	assert_int_equal(pipe(fds), 0);
	snprintf(name, sizeof name, "/dev/fd/%d", fds[0]);
	assert_int_equal(write(fds[1], "sec", 3), 3);
	assert_none(name, SHORT, "timed out");
	assert_int_equal(write(fds[1], "secret\n", 7), 7);
	assert_int_equal(close(fds[1]), 0);
	password = password_from_file(name, LONG, NULL);
	assert_string_equal(password, "secret");
	free(password);
	assert_none(name, LONG, "it is empty");	/* nothing is left */
	close(fds[0]);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(nobody_is_waited_for_without_end),
		cmocka_unit_test(a_pipe_is_read_to_its_end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
