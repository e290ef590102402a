/* SPDX-License-Identifier: MIT */
/* See listing.h. */

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "follow/listing.h"

enum { SMALLEST_DATE = 19700101 };	/* a smaller number in a name is a counter */

static enum listing_format
format_of(const char *name)
{
	static const char *const unsupported[] = { ".xz", ".zst", ".bz2", ".lz4", ".lzma", ".zip", ".Z" };
	const char *extension = strrchr(name, '.');

	if (extension == NULL)
		return LISTING_PLAIN;
	for (size_t i = 0; i < sizeof unsupported / sizeof unsupported[0]; i++)
		if (strcmp(extension, unsupported[i]) == 0)
			return LISTING_UNSUPPORTED;
	return strcmp(extension, ".gz") == 0 ? LISTING_GZIP : LISTING_PLAIN;
}

static size_t
stem_length(const char *name)
{
	const char *extension = strrchr(name, '.');

	return extension != NULL ? (size_t)(extension - name) : strlen(name);
}

/* ".1", "-20260131", "_2026-01-31T10:00", or a date without a separator. */
static bool
parse_stamp(const char *text, size_t len, uint64_t *number)
{
	*number = 0;
	if (len < 2 || strspn(text, "0123456789.-_:TZ") < len || !isdigit((unsigned char)text[1]))
		return false;
	for (size_t i = 0; i < len && *number < UINT64_MAX / 10; i++)
		if (isdigit((unsigned char)text[i]))
			*number = *number * 10 + (uint64_t)(text[i] - '0');
	return strchr(".-_", text[0]) != NULL || *number >= SMALLEST_DATE;
}

struct listing_entry
listing_classify(const char *base, const char *name)
{
	struct listing_entry e = { .kind = LISTING_UNRELATED };
	size_t base_len = strlen(base), stem = stem_length(base), len;

	if (strncmp(name, base, stem) != 0)
		return e;
	if (strcmp(name, base) == 0)
		return (struct listing_entry){ .kind = LISTING_LIVE };
	e.format = format_of(name);
	len = e.format == LISTING_PLAIN ? strlen(name) : stem_length(name);
	if (len < base_len)
		return e;
	if (strncmp(name, base, base_len) == 0)
		e.kind = parse_stamp(name + base_len, len - base_len, &e.number) ? LISTING_ROTATED : LISTING_SIMILAR;
	else if (strncmp(name + len - (base_len - stem), base + stem, base_len - stem) == 0 &&
	    parse_stamp(name + stem, len - base_len, &e.number))	/* app-2.log may be another instance's log */
		e.kind = e.number >= SMALLEST_DATE || name[stem] == '.' ? LISTING_ROTATED : LISTING_SIMILAR;
	return e;
}

static size_t
directory_length(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash != NULL ? (size_t)(slash + 1 - path) : 0;
}

static bool
append(struct listing *listing, struct listing_entry e, const char *log, const char *name)
{
	struct listing_entry *entries = reallocarray(listing->entries, listing->count + 1, sizeof e);

	if (entries == NULL)
		return false;
	listing->entries = entries;
	if (asprintf(&e.path, "%.*s%s", (int)directory_length(log), log, name) == -1)
		return false;
	entries[listing->count++] = e;
	return true;
}

/* Symbolic links are left out: a sibling is read without anybody having named it. */
static bool
consider(struct listing *listing, int directory, const char *log, const char *name, int64_t horizon_ns)
{
	struct listing_entry e = listing_classify(log + directory_length(log), name);
	struct stat st;

	if (e.kind == LISTING_UNRELATED)
		return true;
	if (fstatat(directory, name, &st, e.kind == LISTING_LIVE ? 0 : AT_SYMLINK_NOFOLLOW) == -1) {
		if (errno != ENOENT)
			return false;
		errno = EAGAIN;
		return e.kind == LISTING_LIVE;
	}
	e.info = logfile_info(&st);
	if (!S_ISREG(st.st_mode) || (e.kind != LISTING_LIVE && e.info.mtime_ns <= horizon_ns))
		return true;
	return append(listing, e, log, name);
}

static int
compare_entries(const void *left, const void *right)
{
	const struct listing_entry *a = left, *b = right;

	if (a->kind != b->kind)
		return a->kind < b->kind ? -1 : 1;
	if (a->kind == LISTING_ROTATED && a->info.mtime_ns != b->info.mtime_ns)
		return a->info.mtime_ns < b->info.mtime_ns ? -1 : 1;
	if (a->number == b->number)
		return strcmp(a->path, b->path);
	if (a->number < SMALLEST_DATE && b->number < SMALLEST_DATE)
		return a->number > b->number ? -1 : 1;
	return a->number < b->number ? -1 : 1;
}

/* A log that is a link into another directory is rotated there. */
static const char *
resolve(const char *path, char target[static PATH_MAX])
{
	ssize_t len = readlink(path, target, PATH_MAX);
	char parent[PATH_MAX], directory[PATH_MAX];

	if (len == -1 || realpath(path, target) == NULL)
		return path;
	snprintf(parent, sizeof parent, "%.*s.", (int)directory_length(path), path);
	if (realpath(parent, directory) != NULL && strlen(directory) + 1 == directory_length(target) &&
	    strncmp(directory, target, strlen(directory)) == 0)
		return path;
	return target;
}

bool
listing_read(struct listing *listing, const char *path, int64_t horizon_ns)
{
	char target[PATH_MAX];
	const char *log = resolve(path, target);
	const struct dirent *entry;
	DIR *directory;
	int error;

	*listing = (struct listing){ .count = 0 };
	snprintf(listing->directory, sizeof listing->directory, "%.*s.", (int)directory_length(log), log);
	if ((directory = opendir(listing->directory)) == NULL)
		return false;
	do {
		errno = 0;
		entry = readdir(directory);
	} while (entry != NULL && consider(listing, dirfd(directory), log, entry->d_name, horizon_ns));
	error = errno;
	closedir(directory);
	if (listing->count > 0)
		qsort(listing->entries, listing->count, sizeof listing->entries[0], compare_entries);
	errno = error;
	return error == 0;
}

bool
listing_same_files(const struct listing *a, const struct listing *b)
{
	if (a->count != b->count)
		return false;
	for (size_t i = 0; i < a->count; i++)
		if (strcmp(a->entries[i].path, b->entries[i].path) != 0 ||
		    !logfile_same_inode(&a->entries[i].info, &b->entries[i].info))
			return false;
	return true;
}

bool
listing_unchanged(const struct listing *a, const struct listing *b)
{
	if (!listing_same_files(a, b))
		return false;
	for (size_t i = 0; i < a->count && a->entries[i].kind == LISTING_ROTATED; i++)
		if (a->entries[i].info.size != b->entries[i].info.size ||
		    a->entries[i].info.ctime_ns != b->entries[i].info.ctime_ns)
			return false;
	return true;
}

void
listing_free(struct listing *listing)
{
	for (size_t i = 0; i < listing->count; i++)
		free(listing->entries[i].path);
	free(listing->entries);
	listing->entries = NULL;
	listing->count = 0;
}
