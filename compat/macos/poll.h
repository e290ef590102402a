/* SPDX-License-Identifier: MIT */
/*
 * A poll(2) that reports the end of a named FIFO, and a hangup on a descriptor with no requested events.  The system's
 * wakes up for neither, so the wait is divided into intervals, and both conditions are checked after each.
 */
#ifndef COMPAT_MACOS_POLL_H
#define COMPAT_MACOS_POLL_H

#include_next <poll.h>

#include <sys/select.h>

#define COMPAT_POLL_INTERVAL_MS 200

/* Adds the events that the system omitted, and returns the number of descriptors that have any. */
static inline int
compat_poll_complete(struct pollfd *fds, nfds_t count)
{
	fd_set readable;
	int limit = 0, ready = 0;

	FD_ZERO(&readable);
	for (nfds_t i = 0; i < count; i++) {
		struct pollfd probe = { .fd = fds[i].fd, .events = POLLOUT };

		if (probe.fd < 0 || fds[i].revents != 0)
			continue;
		if (fds[i].events == 0 && poll(&probe, 1, 0) > 0)
			fds[i].revents = probe.revents & (POLLHUP | POLLERR);
		if ((fds[i].events & POLLIN) && probe.fd < FD_SETSIZE) {
			FD_SET(probe.fd, &readable);
			limit = probe.fd < limit ? limit : probe.fd + 1;
		}
	}
	if (limit > 0 && select(limit, &readable, 0, 0, &(struct timeval){ 0 }) <= 0)
		limit = 0;
	for (nfds_t i = 0; i < count; i++) {
		if (fds[i].fd >= 0 && fds[i].fd < limit && (fds[i].events & POLLIN) && FD_ISSET(fds[i].fd, &readable))
			fds[i].revents |= POLLIN;
		ready += fds[i].revents != 0;
	}
	return ready;
}

static inline int
compat_poll(struct pollfd *fds, nfds_t count, int timeout_ms)
{
	int interval_ms, ready;

	do {
		interval_ms = timeout_ms < 0 || timeout_ms > COMPAT_POLL_INTERVAL_MS ? COMPAT_POLL_INTERVAL_MS : timeout_ms;
		if (poll(fds, count, interval_ms) == -1)
			return -1;
		ready = compat_poll_complete(fds, count);
		if (timeout_ms > 0)
			timeout_ms -= interval_ms;
	} while (ready == 0 && timeout_ms != 0);
	return ready;
}
#define poll(...) compat_poll(__VA_ARGS__)

#endif
