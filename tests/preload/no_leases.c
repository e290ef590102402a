/* SPDX-License-Identifier: MIT */
/* For LD_PRELOAD: every lease is refused with EAGAIN, as on NFS without a delegation. */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <string.h>

int
fcntl64(int fd, int cmd, ...)
{
	int (*real)(int, int, ...);
	void *address = dlsym(RTLD_NEXT, "fcntl64"), *argument;
	va_list arguments;

	va_start(arguments, cmd);
	argument = va_arg(arguments, void *);
	va_end(arguments);
	if (cmd == F_SETLEASE) {
		errno = EAGAIN;
		return -1;
	}
	memcpy(&real, &address, sizeof real);
	return real(fd, cmd, argument);
}
