/* SPDX-License-Identifier: MIT */
/* See dirwatch.h. */

#include <stdio.h>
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
dirwatch_add(const struct dirwatch *watch, const char *path)
{
	return watch->fd != -1 && inotify_add_watch(watch->fd, path, IN_CREATE | IN_MOVE) != -1;
}

static bool
contains(const int files[static DIRWATCH_FILES], int wd)
{
	for (size_t i = 0; i < DIRWATCH_FILES; i++)
		if (files[i] == wd)
			return true;
	return false;
}

/*
 * Files are watched through /proc, since they may have been renamed or deleted.  A newly watched file counts as a
 * notification, because it may have changed just before.
 */
bool
dirwatch_set_files(struct dirwatch *watch, const int *fds, size_t count)
{
	int files[DIRWATCH_FILES] = { 0 };
	char path[32];

	if (watch->fd == -1)
		return false;
	for (size_t i = 0; i < count; i++) {
		snprintf(path, sizeof path, "/proc/self/fd/%d", fds[i]);
		files[i] = inotify_add_watch(watch->fd, path, IN_MODIFY | IN_ATTRIB);
		watch->notified = watch->notified || !contains(watch->files, files[i]);
	}
	for (size_t i = 0; i < DIRWATCH_FILES; i++)
		if (watch->files[i] > 0 && !contains(files, watch->files[i]))
			inotify_rm_watch(watch->fd, watch->files[i]);
	memcpy(watch->files, files, sizeof files);
	return !contains(files, -1);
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
dirwatch_add(const struct dirwatch *watch, const char *path)
{
	(void)watch;
	(void)path;
	return false;
}

bool
dirwatch_set_files(struct dirwatch *watch, const int *fds, size_t count)
{
	(void)watch;
	(void)fds;
	(void)count;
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
