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

enum { DATE_DIGITS = 8, MAX_LINKS = 40 };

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
parse_stamp(const char *text, size_t len, struct listing_entry *e)
{
	size_t digits = 0;

	if (len < 2 || strspn(text, "0123456789.-_:TZ") < len || !isdigit((unsigned char)text[1]))
		return false;
	for (size_t i = 0; i < len && e->number < UINT64_MAX / 10; i++)
		if (isdigit((unsigned char)text[i])) {
			e->number = e->number * 10 + (uint64_t)(text[i] - '0');
			digits++;
		}
	e->dated = digits >= DATE_DIGITS;
	return strchr(".-_", text[0]) != NULL || e->dated;
}

/* Beside "worker", "worker-2" is another instance's log. */
static bool
is_instance_suffix(const char *suffix)
{
	size_t digits = strspn(suffix + 1, "0123456789");

	return suffix[0] != '.' && digits < sizeof "2026" - 1 && suffix[1 + digits] != '-';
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
		e.kind = parse_stamp(name + base_len, len - base_len, &e) &&
		    (stem < base_len || !is_instance_suffix(name + base_len)) ? LISTING_ROTATED : LISTING_SIMILAR;
	else if (strncmp(name + len - (base_len - stem), base + stem, base_len - stem) == 0 &&
	    parse_stamp(name + stem, len - base_len, &e))	/* app-2.log may be another instance's log */
		e.kind = e.dated || name[stem] == '.' ? LISTING_ROTATED : LISTING_SIMILAR;
	else if (strcmp(name + stem_length(name), ".tmp") == 0)	/* Logback's name for a file that it compresses */
		e.kind = LISTING_SIMILAR;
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

int
listing_compare_names(const struct listing_entry *a, const struct listing_entry *b)
{
	if (a->dated != b->dated)
		return a->dated ? 1 : -1;
	if (a->number == b->number)
		return strcmp(a->path, b->path);
	return (a->number < b->number) == a->dated ? -1 : 1;
}

static int
compare_entries(const void *left, const void *right)
{
	const struct listing_entry *a = left, *b = right;

	if (a->kind != b->kind)
		return a->kind < b->kind ? -1 : 1;
	if (a->kind == LISTING_ROTATED && a->info.mtime_ns != b->info.mtime_ns)
		return a->info.mtime_ns < b->info.mtime_ns ? -1 : 1;
	return listing_compare_names(a, b);
}

/* Replaces the path of a symbolic link by that of its target.  Unlike for realpath(3), the target may be missing. */
static bool
follow_link(char path[static PATH_MAX])
{
	char target[PATH_MAX];
	ssize_t len = readlink(path, target, sizeof target - 1);
	size_t kept;

	if (len <= 0)
		return false;
	target[len] = '\0';
	kept = target[0] == '/' ? 0 : directory_length(path);
	return strlcpy(path + kept, target, PATH_MAX - kept) < PATH_MAX - kept;
}

static const char *
directory_of(const char *path, char directory[static PATH_MAX])
{
	snprintf(directory, PATH_MAX, "%.*s.", (int)directory_length(path), path);
	return directory;
}

/* A log that is a link into another directory is rotated there. */
static const char *
resolve(const char *path, char target[static PATH_MAX])
{
	char directory[PATH_MAX];
	struct stat ours, theirs;
	int links = 0;

	strlcpy(target, path, PATH_MAX);
	while (links < MAX_LINKS && follow_link(target))
		links++;
	if (links == 0 || stat(directory_of(path, directory), &ours) == -1 ||
	    stat(directory_of(target, directory), &theirs) == -1)
		return target;
	return ours.st_dev == theirs.st_dev && ours.st_ino == theirs.st_ino ? path : target;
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
	if ((directory = opendir(directory_of(log, listing->directory))) == NULL)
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
