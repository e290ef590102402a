/* SPDX-License-Identifier: MIT */
/* See dirwatch.h. */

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
dirwatch_add(int fd, const char *directory)
{
	return fd != -1 && inotify_add_watch(fd, directory, IN_MODIFY | IN_ATTRIB | IN_CREATE | IN_MOVE) != -1;
}

#else

int
dirwatch_open(void)
{
	return -1;
}

bool
dirwatch_add(int fd, const char *directory)
{
	(void)fd;
	(void)directory;
	return false;
}

#endif

/* What the events say is not needed: the files are looked at in any case. */
void
dirwatch_drain(int fd)
{
	char events[8192];

	while (read(fd, events, sizeof events) > (ssize_t)sizeof events / 2)
		continue;
}
