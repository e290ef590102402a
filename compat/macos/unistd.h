/* SPDX-License-Identifier: MIT */
/* An fsync(2) that survives a power failure, pipe2(2) and closefrom(2). */
#ifndef COMPAT_MACOS_UNISTD_H
#define COMPAT_MACOS_UNISTD_H

#include_next <unistd.h>

#include <errno.h>
#include <fcntl.h>

/*
 * The system's fsync() leaves the data in the drive's cache.  It is used only where F_FULLFSYNC is unsupported, as on
 * network file systems and pipes: after an I/O error it could report success for data that is lost.
 */
static inline int
compat_fsync(int fd)
{
	int result;

	do
		result = fcntl(fd, F_FULLFSYNC);
	while (result == -1 && errno == EINTR);
	if (result != -1)
		return 0;
	if (errno != ENOTSUP && errno != ENOTTY && errno != EINVAL && errno != ENODEV && errno != EBADF)
		return -1;
	if ((result = fsync(fd)) == -1 && errno == ENOTSUP)
		errno = EINVAL;		/* what POSIX specifies for a file that cannot be synced */
	return result;
}
#define fsync compat_fsync
#define fdatasync compat_fsync

/* Not atomic, which is safe because only the main thread starts processes. */
static inline int
compat_pipe2(int ends[2], int flags)
{
	if (pipe(ends) == -1)
		return -1;
	for (int i = 0; i < 2; i++) {
		if (flags & O_CLOEXEC)
			fcntl(ends[i], F_SETFD, FD_CLOEXEC);
		if (flags & O_NONBLOCK)
			fcntl(ends[i], F_SETFL, O_NONBLOCK);
	}
	return 0;
}
#define pipe2 compat_pipe2

static inline void
compat_closefrom(int lowest)
{
	for (int fd = getdtablesize() - 1; fd >= lowest; fd--)
		close(fd);
}
#define closefrom compat_closefrom

/* vfork() is deprecated, and has been a fork() since macOS 12. */
#undef vfork
#define vfork fork

#endif
