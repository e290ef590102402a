/* SPDX-License-Identifier: MIT */
/* A setrlimit(2) that can raise the limit on descriptors: the system refuses its own hard limit, RLIM_INFINITY. */
#ifndef COMPAT_MACOS_SYS_RESOURCE_H
#define COMPAT_MACOS_SYS_RESOURCE_H

#include_next <sys/resource.h>

#include <limits.h>

static inline int
compat_setrlimit(int resource, const struct rlimit *limit)
{
	struct rlimit current;

	if (setrlimit(resource, limit) == 0)
		return 0;
	if (resource != RLIMIT_NOFILE || getrlimit(resource, &current) == -1 || current.rlim_cur >= OPEN_MAX ||
	    limit->rlim_cur <= OPEN_MAX)
		return -1;
	return setrlimit(resource, &(struct rlimit){ .rlim_cur = OPEN_MAX, .rlim_max = limit->rlim_max });
}
#define setrlimit compat_setrlimit

#endif
