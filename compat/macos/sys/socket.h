/* SPDX-License-Identifier: MIT */
/* A send(2) that honours MSG_DONTWAIT, which the system ignores on a blocking socket. */
#ifndef COMPAT_MACOS_SYS_SOCKET_H
#define COMPAT_MACOS_SYS_SOCKET_H

#include_next <sys/socket.h>

#include <errno.h>
#include <limits.h>
#include <poll.h>

/* For stream sockets.  One that polls as writable has room for its low-water mark, by default more than PIPE_BUF. */
static inline ssize_t
compat_send(int fd, const void *data, size_t len, int flags)
{
	struct pollfd writable = { .fd = fd, .events = POLLOUT };

	if (!(flags & MSG_DONTWAIT))
		return send(fd, data, len, flags);
	if (poll(&writable, 1, 0) <= 0) {
		errno = EAGAIN;
		return -1;
	}
	return send(fd, data, len < PIPE_BUF ? len : PIPE_BUF, flags);
}
#define send(fd, data, len, flags) compat_send(fd, data, len, flags)

#endif
