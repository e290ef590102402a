/* SPDX-License-Identifier: MIT */
/* See memory.h. */
#include <sys/param.h>
#include <sys/resource.h>

#include <stdint.h>

#include "tool/cgroup.h"
#include "tool/memory.h"
#include "tool/tool.h"

const char *memory_remedy = ", or lower --prefetch";

size_t
memory_limit(void)
{
	static size_t limit;
	struct rlimit rss;

	if (limit > 0)
		return limit;
	limit = cgroup_memory_limit("/proc/self/cgroup", "/sys/fs/cgroup");
	if (getrlimit(RLIMIT_RSS, &rss) == 0 && rss.rlim_cur > 0)
		limit = (size_t)MIN(limit, (uint64_t)rss.rlim_cur);
	return limit;
}

void
memory_account(size_t freed, size_t allocated)
{
	static size_t held;
	static bool warned;

	held = held - freed + allocated;
	if (!warned && (warned = held > memory_limit() / 2))
		tool_warn("warning: messages take more than half of the memory limit of %zu MiB; raise the limit%s",
		    memory_limit() >> 20, memory_remedy);
}
