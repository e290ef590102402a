/* SPDX-License-Identifier: MIT */
/* See cgroup.h, and cgroups(7) for the files. */
#include <sys/param.h>

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tool/cgroup.h"

/* Returns the number after `key' in the first line that begins with it, or UINT64_MAX if there is none. */
static uint64_t
read_limit(const char *root, const char *group, const char *name, const char *key)
{
	char path[PATH_MAX], line[128];
	uint64_t bytes = 0;
	FILE *file;

	if (snprintf(path, sizeof path, "%s%s/%s", root, group, name) >= PATH_MAX || (file = fopen(path, "re")) == NULL)
		return UINT64_MAX;
	while (fgets(line, sizeof line, file) != NULL)
		if (strncmp(line, key, strlen(key)) == 0) {
			bytes = strtoull(line + strlen(key), NULL, 10);
			break;
		}
	fclose(file);
	return bytes > 0 ? bytes : UINT64_MAX;
}

/*
 * Missing directories are skipped, because a container can have its own cgroup mounted in place of the root.  The
 * hierarchical limit of version 1 covers all parents, including those that such a mount hides, as for an ECS task.
 */
static size_t
lower_limit(size_t limit, const char *mount_point, int version, char *group)
{
	char root[PATH_MAX];

	snprintf(root, sizeof root, "%s%s", mount_point, version == 1 ? "/memory" : "");
	for (char *end = group + strcspn(group, "\n"); end != NULL; end = strrchr(group, '/')) {
		uint64_t bytes;

		*end = '\0';
		bytes = read_limit(root, group, version == 1 ? "memory.limit_in_bytes" : "memory.max", "");
		limit = (size_t)MIN(limit, bytes);
		if (version == 1 &&
		    (bytes = read_limit(root, group, "memory.stat", "hierarchical_memory_limit ")) != UINT64_MAX)
			return (size_t)MIN(limit, bytes);
	}
	return limit;
}

size_t
cgroup_memory_limit(const char *membership, const char *mount_point)
{
	FILE *file = fopen(membership, "re");
	char line[PATH_MAX], *group;
	size_t limit = SIZE_MAX;

	if (file == NULL)
		return limit;
	while (fgets(line, sizeof line, file) != NULL && (group = strchr(line, '/')) != NULL)
		if (strncmp(line, "0::", 3) == 0)
			limit = lower_limit(limit, mount_point, 2, group);
		else if (strstr(line, ":memory:/") != NULL)
			limit = lower_limit(limit, mount_point, 1, group);
	fclose(file);
	return limit;
}
