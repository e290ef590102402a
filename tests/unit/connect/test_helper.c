/* SPDX-License-Identifier: MIT */
/* A command that knows the password, and the end of a token. */

#include <sys/resource.h>

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "connect/helper.h"
#include "connect/token.h"
#include "peer.h"

/* What it says in the end; the error of the last one. */
static char *
ask(const char *command, struct rmq_error *e)
{
	char *password = NULL;

	*e = (struct rmq_error){ 0 };
	assert_true(helper_start(command, NULL, e));
	while (!helper_look(&password, e))
		poll(&(struct pollfd){ .fd = helper_fd(), .events = POLLIN }, 1, 10);
	assert_false(helper_runs());
	assert_int_equal(helper_fd(), -1);
	assert_int_equal(helper_time(), -1);
	return password;
}

static void
assert_password(const char *command, const char *expected)
{
	struct rmq_error e;
	char *password = ask(command, &e);

	assert_non_null(password);
	assert_string_equal(password, expected);
	free(password);
}

static void
assert_none(const char *command, const char *why)
{
	struct rmq_error e;

	assert_null(ask(command, &e));
	assert_string_equal(e.text, why);
}

static void
its_first_line_is_the_password(void **state)
{
	(void)state;
	assert_password("echo secret", "secret");
	assert_password("  printf   %s\\n	secret more ", "secret");
	assert_password("printf secret", "secret");
	assert_password("seq 100000", "1");
}

static void
no_password_has_a_reason(void **state)
{
	(void)state;
	assert_none("true", "cannot get a password from 'true': it is empty");
	assert_none("false", "cannot get a password from 'false': exit status 1");
	assert_none("head -c 70000 /dev/zero", "cannot get a password from 'head': it is longer than 65536 bytes");
}

static void
it_has_a_minute(void **state)
{
	struct rmq_error e = { 0 };
	char *password;

	(void)state;
	assert_true(helper_start("sleep 1000", NULL, &e));
	assert_false(helper_look(&password, &e));
	peer_wait(NULL, 61000);
	assert_true(helper_look(&password, &e));
	assert_null(password);
	assert_string_equal(e.text, "cannot get a password from 'sleep': it did not end within 60 s");
}

static void
without_descriptors_none_is_started(void **state)
{
	struct rlimit before, none;
	struct rmq_error e = { 0 };
	char expected[sizeof e.text];
	bool started;

	(void)state;
	assert_int_equal(getrlimit(RLIMIT_NOFILE, &before), 0);
	none = before;
	none.rlim_cur = 0;
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &none), 0);
	started = helper_start("echo secret", NULL, &e);
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &before), 0);
	assert_false(started);
	assert_false(helper_runs());
	snprintf(expected, sizeof expected, "cannot run the password command: %s; raise 'ulimit -n'", strerror(EMFILE));
	assert_string_equal(e.text, expected);
}

/* Their second parts are {"exp":...} with 1, 4102444800 (2100) and "soon", and [1]. */
static void
a_token_has_an_end(void **state)
{
	int64_t end = token_end("e30.eyJleHAiOjQxMDI0NDQ4MDB9.c2ln");

	(void)state;
	assert_true(end > rmq_now() && end < rmq_now() + INT64_C(80) * 365 * 86400 * 1000);
	end = token_end("e30.eyJleHAiOjF9.c2ln");
	assert_true(end >= 0 && end < rmq_now());
	assert_int_equal(token_end("e30.eyJleHAiOiJzb29uIn0.c2ln"), -1);
	assert_int_equal(token_end("e30.WzFd.c2ln"), -1);
	assert_int_equal(token_end("e30.e30.c2ln"), -1);
	assert_int_equal(token_end("secret"), -1);
	assert_int_equal(token_end("a.b"), -1);
	assert_int_equal(token_end("a..b"), -1);
	assert_int_equal(token_end("a.%%.b"), -1);
	assert_int_equal(token_end("e30.eyJleHAiOjF9.c2ln.more"), -1);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(its_first_line_is_the_password),
		cmocka_unit_test(no_password_has_a_reason),
		cmocka_unit_test(it_has_a_minute),
		cmocka_unit_test(without_descriptors_none_is_started),
		cmocka_unit_test(a_token_has_an_end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
