/* SPDX-License-Identifier: MIT */
/* See memory.h, and cgroups(7) for the files. */
#include <sys/param.h>
#include <sys/resource.h>

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tool/memory.h"
#include "tool/tool.h"

const char *memory_remedy = ", or lower --prefetch";

/* Missing directories are skipped, because a container can have its own cgroup mounted in place of the root. */
static size_t
lower_limit(size_t limit, const char *mount_point, const char *controller, char *group, const char *name)
{
	for (char *end = group + strcspn(group, "\n"); end != NULL; end = strrchr(group, '/')) {
		char path[PATH_MAX], text[32];
		unsigned long long bytes;
		FILE *file;

		*end = '\0';
		snprintf(path, sizeof path, "%s%s%s/%s", mount_point, controller, group, name);
		if ((file = fopen(path, "re")) == NULL)
			continue;
		if (fgets(text, sizeof text, file) != NULL && (bytes = strtoull(text, NULL, 10)) > 0)
			limit = (size_t)MIN(limit, bytes);
		fclose(file);
	}
	return limit;
}

size_t
memory_cgroup_limit(const char *membership, const char *mount_point)
{
	FILE *file = fopen(membership, "re");
	char line[PATH_MAX], *group;
	size_t limit = SIZE_MAX;

	if (file == NULL)
		return limit;
	while (fgets(line, sizeof line, file) != NULL && (group = strchr(line, '/')) != NULL)
		if (strncmp(line, "0::", 3) == 0)
			limit = lower_limit(limit, mount_point, "", group, "memory.max");
		else if (strstr(line, ":memory:/") != NULL)
			limit = lower_limit(limit, mount_point, "/memory", group, "memory.limit_in_bytes");
	fclose(file);
	return limit;
}

size_t
memory_limit(void)
{
	static size_t limit;
	struct rlimit rss;

	if (limit > 0)
		return limit;
	limit = memory_cgroup_limit("/proc/self/cgroup", "/sys/fs/cgroup");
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
