/* SPDX-License-Identifier: MIT */
/* The shares of the memory limit. */
#include <sys/resource.h>

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tool/memory.h"

static void
shares_of_64_mib(void **state)
{
	static const size_t mib[] = {
		[MEMORY_READ_AHEAD] = 16, [MEMORY_PAGE] = 16, [MEMORY_BACKLOG] = 16, [MEMORY_UNDECIDED] = 32,
		[MEMORY_REPLIES] = 16, [MEMORY_WINDOW] = 8, [MEMORY_REJECTS] = 8, [MEMORY_LEDGER] = 8,
	};

	(void)state;
	assert_false(memory_is_full(MEMORY_WINDOW, 100000));	/* must not read and cache the limit */
	if (setrlimit(RLIMIT_RSS, &(struct rlimit){ 64 << 20, 64 << 20 }) != 0)
		skip();		/* on macOS, it limits the address space */
	for (enum memory_use use = 0; use <= MEMORY_LEDGER; use++) {
		assert_false(memory_is_full(use, (mib[use] << 20) - 1));
		assert_true(memory_is_full(use, mib[use] << 20));
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(shares_of_64_mib) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
