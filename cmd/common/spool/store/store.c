/* SPDX-License-Identifier: MIT */
/* See store.h. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "spool/store/store.h"
#include "tool/save.h"
#include "tool/trust.h"

bool
store_path(char path[static PATH_MAX], const char *dir, const char *shelf, const char *name)
{
	if (snprintf(path, PATH_MAX, "%s/%s/%s", dir, shelf, name) < PATH_MAX)
		return true;
	errno = ENAMETOOLONG;
	return false;
}

/* Is it a folder, and nobody else's trap? */
static bool
is_sound(const char *dir)
{
	int fd = trust_open(dir, O_RDONLY | O_DIRECTORY, 0);

	return fd != -1 && close(fd) == 0;
}

bool
store_open(const char *dir, bool make)
{
	static const char *const shelves[] = { STORE_NEW, STORE_FAILED, STORE_BAD };
	char path[PATH_MAX];

	if ((make && !save_directory(dir)) || !is_sound(dir))
		return false;
	for (size_t i = 0; i < sizeof shelves / sizeof shelves[0]; i++)
		if (!store_path(path, dir, ".", shelves[i]) || !save_directory_for_owner(path) || !is_sound(path))
			return false;
	return true;
}

static bool
ends_with(const char *name, const char *end)
{
	size_t len = strlen(name), rest = strlen(end);

	return len >= rest && strcmp(name + len - rest, end) == 0;
}

bool
store_is_entry(const char *name)
{
	return *name != '.' && !ends_with(name, ".why");
}

bool
store_is_draft(const char *name)
{
	return ends_with(name, SAVE_DRAFT);
}

bool
store_waits(const char *dir)
{
	const struct dirent *file = NULL;
	char path[PATH_MAX];
	DIR *d = store_path(path, dir, STORE_NEW, "") ? opendir(path) : NULL;

	if (d == NULL)
		return false;
	do
		file = readdir(d);
	while (file != NULL && !store_is_entry(file->d_name));
	closedir(d);
	return file != NULL;
}

/* In the order of time, and nobody else's. */
static void
make_name(char *name, size_t size)
{
	struct timespec now;
	struct tm day;
	size_t len;

	clock_gettime(CLOCK_REALTIME, &now);
	gmtime_r(&now.tv_sec, &day);
	len = strftime(name, size, "%Y%m%dT%H%M%S", &day);
	snprintf(name + len, size - len, ".%06ld-%08x", now.tv_nsec / 1000, arc4random());
}

bool
store_put(const char *dir, const char *text)
{
	char name[64], path[PATH_MAX];

	make_name(name, sizeof name);
	return store_path(path, dir, STORE_NEW, name) && save_file_for_owner(path, text);
}
