/* SPDX-License-Identifier: MIT */
/* The memory limit in imitated cgroup hierarchies. */
#include <sys/stat.h>

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "tool/cgroup.h"

static char folder[] = "/tmp/test_cgroup.XXXXXX";

static const struct {
	const char *path, *text;	/* a directory has no text */
} tree[] = {
	{ "cgroup", "" },
	{ "pod", NULL }, { "pod/memory.max", "6000\n" },
	{ "pod/free", NULL }, { "pod/free/memory.max", "max\n" },
	{ "pod/low", NULL }, { "pod/low/memory.max", "2000\n" },
	{ "pod/high", NULL }, { "pod/high/memory.max", "9000\n" },
	{ "memory", NULL }, { "memory/memory.limit_in_bytes", "8000\n" },
	{ "memory/free", NULL }, { "memory/free/memory.limit_in_bytes", "9223372036854771712\n" },
	{ "memory/low", NULL }, { "memory/low/memory.limit_in_bytes", "3000\n" },
	{ "memory/low/memory.stat", "cache 10\n" },
	{ "task", NULL }, { "task/memory", NULL }, { "task/memory/memory.limit_in_bytes", "9223372036854771712\n" },
	{ "task/memory/memory.stat", "cache 10\nhierarchical_memory_limit 5000\nhierarchical_memsw_limit 7000\n" },
	{ "joint", NULL }, { "joint/cpu,memory", NULL }, { "joint/cpu,memory/memory.limit_in_bytes", "4000\n" },
};

static void
write_file(const char *path, const char *text)
{
	FILE *file = fopen(path, "w");

	assert_non_null(file);
	fputs(text, file);
	assert_int_equal(fclose(file), 0);
}

static void
the_lowest_limit_of_a_cgroup_and_its_parents_applies(void **state)
{
	static const struct {
		const char	*membership, *mount_point;
		size_t		 limit;
	} cases[] = {
		{ "0::/pod/low\n", ".", 2000 },
		{ "0::/pod/high\n", ".", 6000 },
		{ "0::/pod/free\n", ".", 6000 },
		{ "0::/\n", "pod/low", 2000 },
		{ "0::/\n", "pod/free", SIZE_MAX },
		{ "0::/\n", ".", SIZE_MAX },
		{ "5:cpu,cpuacct:/\n4:memory:/low\n0::/\n", ".", 3000 },
		{ "5:pids:/low\n4:memory:/free\n", ".", 8000 },
		{ "4:memory:/docker/not-mounted\n", ".", 8000 },
		{ "4:memory:/ecs/task/container\n", "task", 5000 },
		{ "4:cpu,memory:/low\n", ".", 3000 },
		{ "4:cpu,memory,pids:/low\n", ".", 3000 },
		{ "4:cpu,memory:/\n", "joint", 4000 },
		{ "4:name=memory:/low\n3:cpu:/a,memory,b\n", ".", SIZE_MAX },
		{ "nonsense", ".", SIZE_MAX },
	};

	(void)state;
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
		write_file("cgroup", cases[i].membership);
		assert_int_equal(cgroup_memory_limit("cgroup", cases[i].mount_point), cases[i].limit);
	}
	assert_int_equal(cgroup_memory_limit("missing", "."), SIZE_MAX);
}

static int
create_tree(void **state)
{
	(void)state;
	assert_non_null(mkdtemp(folder));
	assert_int_equal(chdir(folder), 0);
	for (size_t i = 0; i < sizeof tree / sizeof *tree; i++)
		if (tree[i].text != NULL)
			write_file(tree[i].path, tree[i].text);
		else
			assert_int_equal(mkdir(tree[i].path, 0700), 0);
	return 0;
}

static int
remove_tree(void **state)
{
	(void)state;
	for (size_t i = sizeof tree / sizeof *tree; i > 0; i--)
		assert_int_equal(remove(tree[i - 1].path), 0);
	return rmdir(folder);
}

int
main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(the_lowest_limit_of_a_cgroup_and_its_parents_applies) };

	return cmocka_run_group_tests(tests, create_tree, remove_tree);
}
