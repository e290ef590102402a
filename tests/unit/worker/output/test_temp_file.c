/* SPDX-License-Identifier: MIT */
/* On which file systems an empty output file proves that its job has not tried to write. */
#include <sys/stat.h>
#ifdef __linux__
#include <sys/vfs.h>
#endif

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <unistd.h>

#include <cmocka.h>

#include "worker/output/temp_file.h"

static uint32_t folder_type;	/* 0: it cannot be told */
static bool failure_sets_time;

/* Takes the place of the C library's function, so that each probe finds the folder full. */
ssize_t
pwrite(int fd, const void *data, size_t size, off_t offset)	/* NOLINT(readability-inconsistent-*) */
{
	(void)data, (void)size, (void)offset;
	if (failure_sets_time)
		assert_int_equal(futimens(fd, NULL), 0);
	errno = ENOSPC;
	return -1;
}

#ifdef __linux__
/* Takes the place of the C library's function. */
int
fstatfs(int fd, struct statfs *fs)	/* NOLINT(readability-inconsistent-declaration-parameter-name) */
{
	(void)fd;
	*fs = (struct statfs){ .f_type = folder_type };
	errno = ENOSYS;
	return folder_type != 0 ? 0 : -1;
}
#endif

static bool
is_untouched_on(uint32_t type)
{
	struct temp_file file;
	int writer;
	bool untouched;

	folder_type = type;
	assert_true(temp_file_open(&file, &writer));
	untouched = temp_file_is_untouched(&file);
	assert_int_equal(temp_file_may_be_cut(&file, &(struct temp_file_probe){ .block_error = ENOSPC }), !untouched);
	assert_int_equal(write(writer, "x", 1), 1);
	assert_false(temp_file_is_untouched(&file));
	close(writer);
	close(file.fd);
	return untouched;
}

static void
an_empty_file_is_untouched_where_a_failed_write_sets_its_time(void **state)
{
	(void)state;
#ifndef __linux__
	skip();
#endif
	assert_true(is_untouched_on(0x01021994));	/* tmpfs */
	assert_true(is_untouched_on(0xef53));		/* ext4 */
	assert_true(is_untouched_on(0x58465342));	/* XFS */
	assert_true(is_untouched_on(0x9123683e));	/* btrfs */
}

static void
elsewhere_an_empty_file_may_have_had_a_failed_write(void **state)
{
	(void)state;
	assert_false(is_untouched_on(0x2fc12fc1));	/* ZFS */
	assert_false(is_untouched_on(0x794c7630));	/* overlayfs */
	assert_false(is_untouched_on(0));
}

static void
elsewhere_the_probe_shows_whether_a_failed_write_sets_the_time(void **state)
{
	(void)state;
	folder_type = 0x794c7630;	/* overlayfs */
	for (int sets_time = 0; sets_time <= 1; sets_time++)
		for (int printed = 0; printed <= 1; printed++) {
			struct temp_file ended, running;
			struct temp_file_probe probe;
			int writers[2];

			failure_sets_time = sets_time;
			assert_true(temp_file_open(&ended, &writers[0]));
			assert_true(temp_file_open(&running, &writers[1]));
			if (printed)
				assert_int_equal(write(writers[0], "x", 1), 1);
			probe = temp_file_probe(&ended);
			assert_int_equal(probe.block_error, ENOSPC);
			assert_int_equal(probe.content_error, sets_time && !printed ? 0 : ENOSPC);
			assert_int_equal(temp_file_may_be_cut(&running, &probe), !sets_time);
			close(writers[0]);
			close(writers[1]);
			close(ended.fd);
			close(running.fd);
		}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_empty_file_is_untouched_where_a_failed_write_sets_its_time),
		cmocka_unit_test(elsewhere_an_empty_file_may_have_had_a_failed_write),
		cmocka_unit_test(elsewhere_the_probe_shows_whether_a_failed_write_sets_the_time),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
