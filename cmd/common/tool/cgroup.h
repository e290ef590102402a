/* SPDX-License-Identifier: MIT */
/* cgroup - reads the memory limit of Linux control groups, versions 1 and 2 */
#ifndef TOOL_CGROUP_H
#define TOOL_CGROUP_H

#include <stddef.h>

/* The lowest limit of the cgroups that the file `membership' lists, and of their parents; SIZE_MAX: none is known. */
size_t	cgroup_memory_limit(const char *membership, const char *mount_point);

#endif
