/* SPDX-License-Identifier: MIT */
/* The headers of compat/macos on top of this system's, with a simulated F_FULLFSYNC. */

#include <errno.h>
#include <fcntl.h>
#include <limits.h>

#ifndef __APPLE__
#define F_FULLFSYNC (-1)
#define OPEN_MAX 200
#endif

static int full_sync_error, full_syncs;

static int
fake_fcntl(int fd, int command, int argument)
{
	if (command != F_FULLFSYNC)
		return fcntl(fd, command, argument);
	full_syncs++;
	errno = full_sync_error;
	if (full_sync_error == EINTR)
		full_sync_error = 0;
	return errno == 0 ? 0 : -1;
}
#define FIRST_THREE(a, b, c, ...) a, b, c
#define fcntl(...) fake_fcntl(FIRST_THREE(__VA_ARGS__, 0, 0))

#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/tree.h>

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "seeded.h"

struct item {
	RB_ENTRY(item)	 node;
	bool		 in_tree;
};

static int
compare(const struct item *a, const struct item *b)
{
	return (a > b) - (a < b);
}

RB_HEAD(items, item);
RB_GENERATE_INTERNAL(items, item, node, compare, static)

static int
sync_with(int error, int fd)
{
	full_sync_error = error;
	full_syncs = 0;
	return fdatasync(fd);
}

static void
sync_falls_back_only_where_unsupported(void **state)
{
	FILE *file = tmpfile();

	(void)state;
	assert_non_null(file);
	assert_int_equal(sync_with(EINTR, fileno(file)), 0);
	assert_int_equal(full_syncs, 2);
	assert_int_equal(sync_with(ENOTSUP, fileno(file)), 0);
	assert_int_equal(sync_with(ENOTSUP, -1), -1);
	assert_int_equal(errno, EBADF);
	assert_int_equal(sync_with(EIO, fileno(file)), -1);
	assert_int_equal(errno, EIO);
	assert_int_equal(sync_with(ENOSPC, fileno(file)), -1);
	fclose(file);
}

static void
pipes_get_their_flags_and_are_closed(void **state)
{
	int ends[2];

	(void)state;
	assert_int_equal(pipe2(ends, O_CLOEXEC | O_NONBLOCK), 0);
	for (int i = 0; i < 2; i++)
		assert_true(fcntl(ends[i], F_GETFD) == FD_CLOEXEC && (fcntl(ends[i], F_GETFL) & O_NONBLOCK));
	closefrom(ends[1]);
	assert_int_equal(close(ends[1]), -1);
	assert_int_equal(close(ends[0]), 0);
}

static void
send_takes_no_more_than_surely_fits(void **state)
{
	static const char data[4 * PIPE_BUF];
	int ends[2];
	ssize_t n;

	(void)state;
	assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, ends), 0);
	while ((n = send(ends[0], data, sizeof data, MSG_DONTWAIT)) != -1)
		assert_int_equal(n, PIPE_BUF);
	assert_int_equal(errno, EAGAIN);
	close(ends[0]);
	close(ends[1]);
}

static void
refused_descriptor_limit_becomes_open_max(void **state)
{
	struct rlimit limit = { OPEN_MAX / 2, OPEN_MAX };

	(void)state;
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &limit), 0);
	limit.rlim_cur = RLIM_INFINITY;
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &limit), 0);
	assert_int_equal(getrlimit(RLIMIT_NOFILE, &limit), 0);
	assert_int_equal(limit.rlim_cur, OPEN_MAX);
}

static void
memory_is_bounded_and_erased(void **state)
{
	char *secret = reallocarray(NULL, 2, 3);

	(void)state;
	assert_non_null(secret);
	memset(secret, 'x', 6);
	explicit_bzero(secret, 5);
	assert_memory_equal(secret, "\0\0\0\0\0x", 6);
	free(secret);
	assert_null(reallocarray(NULL, SIZE_MAX / 2 + 2, 2));
}

static void
tree_stays_in_order(void **state)
{
	struct item all[100] = { 0 }, *item;
	struct items tree = { 0 };

	(void)state;
	for (int round = 0; round < 5000; round++) {
		item = &PICK(all);
		if (item->in_tree)
			RB_REMOVE(items, &tree, item);
		else
			RB_INSERT(items, &tree, item);
		item->in_tree = !item->in_tree;
		item = RB_MIN(items, &tree);
		for (size_t i = 0; i < COUNT(all); i++)
			if (all[i].in_tree) {
				assert_ptr_equal(item, &all[i]);
				item = RB_NEXT(items, &tree, &all[i]);
			}
		assert_null(item);
	}
	for (size_t i = 0; i < COUNT(all); i++)
		assert_ptr_equal(RB_FIND(items, &tree, &all[i]), all[i].in_tree ? &all[i] : NULL);
	RB_FOREACH(item, items, &tree)
		item->in_tree = false;
	for (size_t i = 0; i < COUNT(all); i++)
		assert_false(all[i].in_tree);
}

static void
tree_stays_shallow_with_ascending_keys(void **state)
{
	static struct item all[65536];
	struct items tree = { 0 };

	(void)state;
	for (size_t i = 0; i < COUNT(all); i++)
		RB_INSERT(items, &tree, &all[i]);
	for (size_t i = 0; i < COUNT(all); i++) {
		int depth = 0;

		for (const struct tree_node *node = &all[i].node; node != NULL; node = node->parent)
			depth++;
		assert_true(depth <= 3 * 16);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(sync_falls_back_only_where_unsupported),
		cmocka_unit_test(send_takes_no_more_than_surely_fits),
		cmocka_unit_test(refused_descriptor_limit_becomes_open_max),
		cmocka_unit_test(pipes_get_their_flags_and_are_closed),
		cmocka_unit_test(memory_is_bounded_and_erased),
		cmocka_unit_test(tree_stays_in_order),
		cmocka_unit_test(tree_stays_shallow_with_ascending_keys),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
