/* SPDX-License-Identifier: MIT */
/* See dirwatch.h. */

#include <string.h>
#include <unistd.h>

#include "follow/dirwatch.h"

#ifdef __linux__
#include <sys/inotify.h>

int
dirwatch_open(void)
{
	return inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
}

bool
dirwatch_add(const struct dirwatch *watch, const char *directory)
{
	return watch->fd != -1 &&
	    inotify_add_watch(watch->fd, directory, IN_MODIFY | IN_ATTRIB | IN_CREATE | IN_MOVE) != -1;
}

void
dirwatch_read(struct dirwatch *watch, const char *name, const char *other_name)
{
	char events[8192];
	struct inotify_event event;
	ssize_t len = sizeof events;

	while (watch->fd != -1 && len > (ssize_t)sizeof events / 2) {
		len = read(watch->fd, events, sizeof events);
		for (ssize_t at = 0; at < len; at += (ssize_t)(sizeof event + event.len)) {
			const char *created = events + at + sizeof event;

			memcpy(&event, events + at, sizeof event);
			watch->notified = true;
			watch->overflowed = watch->overflowed || (event.mask & IN_Q_OVERFLOW) != 0;
			if ((event.mask & (IN_CREATE | IN_MOVED_TO)) != 0 &&
			    (strcmp(created, name) == 0 || strcmp(created, other_name) == 0))
				watch->creations++;
		}
	}
}

#else

int
dirwatch_open(void)
{
	return -1;
}

bool
dirwatch_add(const struct dirwatch *watch, const char *directory)
{
	(void)watch;
	(void)directory;
	return false;
}

void
dirwatch_read(struct dirwatch *watch, const char *name, const char *other_name)
{
	(void)watch;
	(void)name;
	(void)other_name;
}

#endif
