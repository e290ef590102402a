/* SPDX-License-Identifier: MIT */
/* The line of progress, as a terminal gets it. */
#include <fcntl.h>
#include <poll.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>
#include <rmq.h>

#include "output/progress.h"

/* The end of a new terminal from which one reads what is written to standard error. */
static int
open_terminal(void)
{
	int screen = posix_openpt(O_RDWR | O_NOCTTY), fd;

	if (screen == -1 || grantpt(screen) == -1 || unlockpt(screen) == -1)
		skip();
	assert_int_not_equal(fd = open(ptsname(screen), O_WRONLY | O_NOCTTY), -1);
	dup2(fd, STDERR_FILENO);
	close(fd);
	return screen;
}

static void
tell_when_due(uint64_t at, uint64_t size)
{
	while (rmq_now() < progress_time())
		poll(NULL, 0, 10);
	progress_tell(&(struct progress_state){ .counts = { { at, "sent" } }, .at = at, .size = size });
}

static void
time_left_may_grow(void **state)
{
	int errors = dup(STDERR_FILENO), screen = open_terminal();
	char shown[1024] = "";
	size_t len = 0;
	ssize_t n;

	(void)state;
	progress_start(true);
	tell_when_due(1, 1);
	tell_when_due(1, 1000000);
	dup2(errors, STDERR_FILENO);
	while ((n = read(screen, shown + len, sizeof shown - 1 - len)) > 0)
		len += (size_t)n;
	assert_non_null(strstr(shown, ", 0 s left"));
	assert_non_null(strstr(shown, " h left"));
	close(screen);
	close(errors);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(time_left_may_grow),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
