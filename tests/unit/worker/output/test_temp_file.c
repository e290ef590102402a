/* SPDX-License-Identifier: MIT */
/* On which file systems an empty output file proves that its job has not tried to write. */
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
	assert_int_equal(temp_file_may_be_cut(&file), !untouched);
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

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_empty_file_is_untouched_where_a_failed_write_sets_its_time),
		cmocka_unit_test(elsewhere_an_empty_file_may_have_had_a_failed_write),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
