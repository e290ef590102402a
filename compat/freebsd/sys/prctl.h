/* SPDX-License-Identifier: MIT */
/* Linux's prctl(2), as far as procctl(2) has an equivalent; otherwise ENOSYS. */
#ifndef COMPAT_FREEBSD_SYS_PRCTL_H
#define COMPAT_FREEBSD_SYS_PRCTL_H

#include <sys/types.h>
#include <sys/procctl.h>
#include <sys/wait.h>

#include <errno.h>
#include <stdarg.h>
#include <unistd.h>

enum { PR_SET_PDEATHSIG, PR_SET_DUMPABLE, PR_SET_NAME };

static inline int
prctl(int operation, ...)
{
	va_list arguments;
	int value;

	if (operation == PR_SET_NAME) {
		errno = ENOSYS;
		return -1;
	}
	va_start(arguments, operation);
	value = va_arg(arguments, int);
	va_end(arguments);
	if (operation == PR_SET_PDEATHSIG)
		return procctl(P_PID, getpid(), PROC_PDEATHSIG_CTL, &value);
	value = value ? PROC_TRACE_CTL_ENABLE : PROC_TRACE_CTL_DISABLE;
	return procctl(P_PID, getpid(), PROC_TRACE_CTL, &value);
}

#endif
