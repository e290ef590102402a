/* SPDX-License-Identifier: MIT */
/* See hidden.h. */

#include <sys/stat.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "bundle/hidden.h"

static bool
is_program(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 && S_ISREG(st.st_mode) && access(path, X_OK) == 0;
}

/* With lstat() as `get', compares the links themselves, and with stat() their targets. */
static bool
is_same(int (*get)(const char *path, struct stat *st), const char *one, const char *other)
{
	struct stat a, b;

	if (get(one, &a) == -1 || get(other, &b) == -1)
		return false;
	return a.st_dev == b.st_dev && a.st_ino == b.st_ino;
}

/* Finds the next program of that name in the rest of PATH, and advances `*rest', which is NULL at the end. */
static bool
next_program(const char **rest, const char *name, char found[PATH_MAX])
{
	while (*rest != NULL) {
		const char *folder = *rest;
		int len = (int)strcspn(folder, ":");
		const char *separator = len > 0 ? "/" : "./";	/* an empty entry is the working directory */

		*rest = folder[len] == ':' ? folder + len + 1 : NULL;
		if (snprintf(found, PATH_MAX, "%.*s%s%s", len, folder, separator, name) < PATH_MAX && is_program(found))
			return true;
	}
	return false;
}

bool
hidden_find(const char *link, char hidden[PATH_MAX])
{
	const char *name = strrchr(link, '/') + 1, *rest = getenv("PATH");
	char first[PATH_MAX];

	if (!next_program(&rest, name, first) || !is_same(lstat, first, link))
		return false;
	while (next_program(&rest, name, hidden))
		if (!is_same(stat, hidden, link))
			return true;
	return false;
}
