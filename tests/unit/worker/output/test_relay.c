/* SPDX-License-Identifier: MIT */
/* What a resident handler's child writes after the handler's exit, beside a slow reader. */
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <unistd.h>

#include <cmocka.h>

#include "worker/output/relay.h"

enum { PIECE = 4096, MINUTE_MS = 60 * 1000 };

static struct printer printer;
static int reader, child, saved_stdout;

/* Until close_printer(), standard output is a pipe to `reader'. */
static void
open_printer(void)
{
	static struct shutdown shutdown;
	int fds[2];

	saved_stdout = dup(STDOUT_FILENO);
	assert_int_equal(pipe(fds), 0);
	assert_int_equal(dup2(fds[1], STDOUT_FILENO), STDOUT_FILENO);
	close(fds[1]);
	reader = fds[0];
	fcntl(reader, F_SETFL, O_NONBLOCK);
	printer_open(&printer, &(struct printer_config){ .mode = PRINT_HANDLERS, .shutdown = &shutdown });
	assert_non_null(pipe_open(&printer.pipes, &printer.out, NULL, &child));
}

static void
close_printer(void)
{
	printer_close(&printer);
	dup2(saved_stdout, STDOUT_FILENO);
	close(saved_stdout);
	close(reader);
}

static void
poll_printer(void)
{
	size_t nfds;
	struct pollfd *fds = printer_prepare(&printer, 0, &nfds);

	assert_true(poll(fds, nfds, 0) >= 0);
	printer_polled(&printer, 0);
}

static size_t
write_piece(void)
{
	static const char piece[PIECE];

	assert_int_equal(write(child, piece, sizeof piece), sizeof piece);
	poll_printer();
	return sizeof piece;
}

static size_t
read_all(void)
{
	char piece[PIECE];
	size_t total = 0;
	ssize_t n;

	while ((n = read(reader, piece, sizeof piece)) > 0)
		total += (size_t)n;
	poll_printer();
	return total;
}

static void
a_slow_reader_uses_none_of_a_writers_time(void **state)
{
	size_t written = 0, got = 0;
	struct relay relay;

	(void)state;
	open_printer();
	relay_begin(&relay, &printer, 0);
	while (!output_full(&printer.out))
		written += write_piece();
	written += write_piece();
	close(child);
	assert_true(relay_continues(&relay, 1));
	assert_true(relay_continues(&relay, MINUTE_MS));
	do
		got += read_all();
	while (relay_continues(&relay, MINUTE_MS));
	got += read_all();
	close_printer();
	assert_int_equal(got, written);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_slow_reader_uses_none_of_a_writers_time),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
