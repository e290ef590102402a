/* SPDX-License-Identifier: MIT */
/* Linux's prctl(2).  The system has no equivalent of these operations. */
#ifndef COMPAT_MACOS_SYS_PRCTL_H
#define COMPAT_MACOS_SYS_PRCTL_H

#include <errno.h>

enum { PR_SET_PDEATHSIG, PR_SET_DUMPABLE, PR_SET_NAME };

static inline int
prctl(int operation, ...)
{
	(void)operation;
	errno = ENOSYS;
	return -1;
}

#endif
