/* SPDX-License-Identifier: MIT */
/* compat/macos/poll.h on top of a poll() that, like macOS's for a FIFO, reports a hangup only to a writer who asks. */

#include <poll.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <unistd.h>

int real_poll(struct pollfd *fds, nfds_t count, int timeout_ms) __asm__("__real_poll");
int fake_poll(struct pollfd *fds, nfds_t count, int timeout_ms) __asm__("__wrap_poll");

static int waited_ms;

int
fake_poll(struct pollfd *fds, nfds_t count, int timeout_ms)
{
	int ready = 0;

	assert_int_not_equal(real_poll(fds, count, 0), -1);
	for (nfds_t i = 0; i < count; i++) {
		if (!(fds[i].events & POLLOUT))
			fds[i].revents &= POLLIN;
		ready += fds[i].revents != 0;
	}
	if (ready == 0) {
		waited_ms += timeout_ms;
		assert_true(timeout_ms >= 0 && waited_ms < 10000);
	}
	return ready;
}

/* Watches one end of a pipe beside an unused entry, and returns its events after the other end is closed. */
static short
events_after_close(int watched, short events)
{
	struct pollfd fds[2] = { { .fd = -1, .events = POLLIN }, { .events = events } };
	int ends[2];

	assert_int_equal(pipe(ends), 0);
	fds[1].fd = ends[watched];
	waited_ms = 0;
	assert_int_equal(poll(fds, 2, 450), 0);
	assert_int_equal(waited_ms, 450);
	close(ends[!watched]);
	assert_int_equal(poll(fds, 2, -1), 1);
	close(ends[watched]);
	return fds[1].revents;
}

static void
reader_sees_the_end(void **state)
{
	(void)state;
	assert_int_equal(events_after_close(0, POLLIN), POLLIN);
}

static void
idle_writer_sees_the_hangup(void **state)
{
	(void)state;
	assert_int_equal(events_after_close(1, 0), POLLERR);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(reader_sees_the_end),
		cmocka_unit_test(idle_writer_sees_the_hangup),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
