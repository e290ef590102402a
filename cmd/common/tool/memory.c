/* SPDX-License-Identifier: MIT */
/* See memory.h. */
#include <sys/param.h>
#include <sys/resource.h>

#include <stdint.h>

#include "tool/cgroup.h"
#include "tool/memory.h"
#include "tool/tool.h"

enum { SMALL_BYTES = 256 << 10, MAX_BYTES = 64 << 20 };

static const struct {
	size_t	divisor, max_bytes;	/* SIZE_MAX: the buffer's owner has a maximum of its own */
} shares[] = {
	[MEMORY_READ_AHEAD] = { 4, SIZE_MAX },
	[MEMORY_PAGE] = { 4, MAX_BYTES },
	[MEMORY_BACKLOG] = { 4, MAX_BYTES },
	[MEMORY_UNDECIDED] = { 2, MAX_BYTES },
	[MEMORY_REPLIES] = { 4, 16 << 20 },
	[MEMORY_WINDOW] = { 8, SIZE_MAX },
	[MEMORY_REJECTS] = { 8, MAX_BYTES },
	[MEMORY_LEDGER] = { 8, SIZE_MAX },
};

const char *memory_remedy = ", or lower --prefetch";

/* Returns the lower of the cgroups' limit and ulimit -m, in bytes, or SIZE_MAX if none is known. */
static size_t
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

size_t
memory_share(enum memory_use use)
{
	size_t share = memory_limit() / shares[use].divisor;

	return MIN(share, shares[use].max_bytes);
}

bool
memory_is_full(enum memory_use use, size_t bytes)
{
	return bytes >= SMALL_BYTES && bytes >= memory_share(use);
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
