/* SPDX-License-Identifier: MIT */
/*
 * For LD_PRELOAD: the Nth scandir() misses the files of the folder "missed.N", as it can miss any that are added while
 * it reads.  They are moved into the directory just before it returns.
 */
#include <dirent.h>
#include <dlfcn.h>
#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

typedef int filter_entry(const struct dirent64 *entry);
typedef int compare_entries(const struct dirent64 **a, const struct dirent64 **b);

static void
add_missed_files(const char *dir)
{
	static unsigned listings;
	char path[PATH_MAX];
	glob_t missed;

	snprintf(path, sizeof path, "missed.%u/*", ++listings);
	if (glob(path, 0, NULL, &missed) != 0)
		return;
	for (size_t i = 0; i < missed.gl_pathc; i++) {
		snprintf(path, sizeof path, "%s%s", dir, strchr(missed.gl_pathv[i], '/'));
		if (rename(missed.gl_pathv[i], path) == -1)
			perror(path);
	}
	globfree(&missed);
}

int
scandir64(const char *dir, struct dirent64 ***namelist, filter_entry *selector, compare_entries *cmp)
{
	int (*real)(const char *, struct dirent64 ***, filter_entry *, compare_entries *);
	void *address = dlsym(RTLD_NEXT, "scandir64");
	int count;

	memcpy(&real, &address, sizeof real);
	count = real(dir, namelist, selector, cmp);
	add_missed_files(dir);
	return count;
}
