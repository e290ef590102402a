/* SPDX-License-Identifier: MIT */
/* See cgroup.h, and cgroups(7) for the files. */
#include <sys/param.h>

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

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
lower_limit(size_t limit, const char *root, int version, char *group)
{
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

/*
 * Finds where a hierarchy of version 1 is mounted, if the line's controllers include memory.  Controllers that are
 * mounted together, as "cpu,memory", share a directory of that name, and usually each has a link to it.
 */
static bool
find_memory_root(const char *line, const char *mount_point, char root[PATH_MAX])
{
	char controllers[256], enclosed[sizeof controllers + 2];

	if (sscanf(line, "%*[0-9]:%255[^:]", controllers) != 1)
		return false;
	snprintf(enclosed, sizeof enclosed, ",%s,", controllers);
	if (strstr(enclosed, ",memory,") == NULL)
		return false;
	snprintf(root, PATH_MAX, "%s/memory", mount_point);
	if (access(root, F_OK) == -1)
		snprintf(root, PATH_MAX, "%s/%s", mount_point, controllers);
	return true;
}

size_t
cgroup_memory_limit(const char *membership, const char *mount_point)
{
	FILE *file = fopen(membership, "re");
	char line[PATH_MAX], root[PATH_MAX], *group;
	size_t limit = SIZE_MAX;

	if (file == NULL)
		return limit;
	while (fgets(line, sizeof line, file) != NULL && (group = strchr(line, '/')) != NULL)
		if (strncmp(line, "0::", 3) == 0)
			limit = lower_limit(limit, mount_point, 2, group);
		else if (find_memory_root(line, mount_point, root))
			limit = lower_limit(limit, root, 1, group);
	fclose(file);
	return limit;
}
