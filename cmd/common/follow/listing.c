/* SPDX-License-Identifier: MIT */
/* See listing.h. */

#include <ctype.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "follow/listing.h"
#include "follow/pattern.h"

enum {
	DATE_DIGITS = 8,
	DATE_TIME_DIGITS = 12,
	TAI64N_DIGITS = 24,
	TIMESTAMP_GRANULARITY = 2,	/* seconds; the coarsest resolution of file times */
	MAX_LISTING_AGE = 60		/* seconds until a reread, as some directories keep their times */
};

static const char stamp_characters[] = "0123456789.-_:TZ";

const char *
listing_basename(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash != NULL ? slash + 1 : path;
}

static bool
is_archive(const char *name)
{
	static const char *const extensions[] = { ".gz", ".xz", ".zst", ".bz2", ".lz4", ".lzma", ".zip", ".Z", ".lz",
	    ".lzo", ".br" };
	const char *extension = strrchr(name, '.');

	for (size_t i = 0; extension != NULL && i < sizeof extensions / sizeof extensions[0]; i++)
		if (strcmp(extension, extensions[i]) == 0)
			return true;
	return false;
}

static size_t
stem_length(const char *name)
{
	const char *extension = strrchr(name, '.');

	return extension != NULL ? (size_t)(extension - name) : strlen(name);
}

size_t
listing_uncompressed_length(const char *name)
{
	return is_archive(name) ? stem_length(name) : strlen(name);
}

bool
listing_strip_temporary(const char *path, char stripped[static PATH_MAX])
{
	static const char *const extensions[] = { ".tmp", ".temp", ".part", ".partial" };
	size_t len = stem_length(path);

	for (size_t i = 0; i < sizeof extensions / sizeof extensions[0]; i++)
		if (strcmp(path + len, extensions[i]) == 0) {
			snprintf(stripped, PATH_MAX, "%.*s", (int)len, path);
			stripped[listing_uncompressed_length(stripped)] = '\0';
			return true;
		}
	return false;
}

/* Appends the digits in the text to *number, and skips other characters.  Returns the number of digits. */
static size_t
parse_digits(const char *text, size_t len, uint64_t *number)
{
	size_t digits = 0;

	for (size_t i = 0; i < len && *number < UINT64_MAX / 10; i++)
		if (isdigit((unsigned char)text[i])) {
			*number = *number * 10 + (uint64_t)(text[i] - '0');
			digits++;
		}
	return digits;
}

/* Parses a rotation suffix such as ".1", "-20260131", "_2026-01-31T10:00", or a date without a separator. */
static bool
parse_stamp(const char *text, size_t len, struct listing_entry *e)
{
	if (len < 2 || strspn(text, stamp_characters) < len || !isdigit((unsigned char)text[1]))
		return false;
	e->dated = parse_digits(text, len, &e->number) >= DATE_DIGITS;
	return strchr(".-_", text[0]) != NULL || e->dated;
}

/* Whether the suffix numbers an instance, not a rotation: beside the log "worker", "worker-2" is another process's. */
static bool
is_instance_suffix(const char *suffix)
{
	size_t digits = strspn(suffix + 1, "0123456789");

	return suffix[0] != '.' && digits < sizeof "2026" - 1 && suffix[1 + digits] != '-';
}

bool
listing_is_multilog(const char *base)
{
	return strcmp(base, "current") == 0;
}

/*
 * multilog names a rotated file "@STAMP.s" when it is finished, and "@STAMP.u" if it is unprocessed or left by a crash.
 * https://cr.yp.to/daemontools/multilog.html
 */
static bool
is_multilog_rotation(const char *name)
{
	return name[0] == '@' && strspn(name + 1, "0123456789abcdef") == TAI64N_DIGITS &&
	    (strcmp(name + 1 + TAI64N_DIGITS, ".s") == 0 || strcmp(name + 1 + TAI64N_DIGITS, ".u") == 0);
}

struct listing_entry
listing_classify(const char *base, const char *name)
{
	struct listing_entry e = { .kind = LISTING_UNRELATED };
	size_t base_len = strlen(base), stem = stem_length(base), len;

	if (listing_is_multilog(base) && is_multilog_rotation(name))
		return (struct listing_entry){ .kind = LISTING_ROTATED, .dated = true };
	/* multilog keeps a rotated file under the name "previous" while a processor, such as gzip, reads it. */
	if (listing_is_multilog(base) && strcmp(name, "previous") == 0)
		return (struct listing_entry){ .kind = LISTING_SIMILAR };
	if (strncmp(name, base, stem) != 0)
		return e;
	if (strcmp(name, base) == 0)
		return (struct listing_entry){ .kind = LISTING_LIVE };
	e.archive = is_archive(name);
	len = listing_uncompressed_length(name);
	if (len < base_len)
		return e;
	if (strncmp(name, base, base_len) == 0)
		e.kind = parse_stamp(name + base_len, len - base_len, &e) &&
		    (stem < base_len || !is_instance_suffix(name + base_len)) ? LISTING_ROTATED : LISTING_SIMILAR;
	else if (strncmp(name + len - (base_len - stem), base + stem, base_len - stem) == 0 &&
	    parse_stamp(name + stem, len - base_len, &e))	/* app-2.log may be another instance's log */
		e.kind = e.dated || name[stem] == '.' ? LISTING_ROTATED : LISTING_SIMILAR;
	else if (strcmp(name + stem_length(name), ".tmp") == 0 &&	/* Logback's name while it compresses */
	    !pattern_is_glob(base + stem))	/* a glob such as "app.log*" is no literal log name */
		e.kind = LISTING_SIMILAR;
	return e;
}

struct listing_entry
listing_classify_member(const char *name)
{
	bool is_backup = fnmatch("*~", name, 0) == 0;
	struct listing_entry e = { .kind = is_backup ? LISTING_SIMILAR : LISTING_ROTATED, .archive = is_archive(name),
	    .dated = true };

	if (!is_multilog_rotation(name))
		parse_digits(name, listing_uncompressed_length(name), &e.number);
	return e;
}

static bool
starts_with_date(const char *text)
{
	return text[0] == '2' && (fnmatch("2[0-9][0-9][0-9][01][0-9][0-3][0-9]*", text, 0) == 0 ||
	    fnmatch("2[0-9][0-9][0-9][._-][01][0-9][._-][0-3][0-9]*", text, 0) == 0);
}

/* Returns the length of a leading date with any time or counter after it; 0 if the text does not start with a date. */
static size_t
date_length(const char *text)
{
	size_t len = starts_with_date(text) ? strspn(text, stamp_characters) : 0;

	while (len > 0 && !isdigit((unsigned char)text[len - 1]))
		len--;
	return len;
}

/* Finds the offset at which both names have a date after the same prefix. */
static bool
find_dates(const char *a, const char *b, size_t *at)
{
	for (*at = 0; a[*at] != '\0' && a[*at] == b[*at]; ++*at)
		if (starts_with_date(a + *at))
			return starts_with_date(b + *at);
	return false;
}

/*
 * Compares the dates and times in two file names; 0 if undecided.  A counter after a date is ignored, as it may count
 * up or down.
 */
static int
compare_dates(const char *a, const char *b)
{
	uint64_t number = 0;
	size_t at, len;

	if (!find_dates(a, b, &at))
		return 0;
	len = date_length(a + at);
	if (len != date_length(b + at) || parse_digits(a + at, len, &number) < DATE_TIME_DIGITS)
		len = isdigit((unsigned char)a[at + strlen("2026")]) ? DATE_DIGITS : strlen("2026-01-31");
	return strncmp(a + at, b + at, len);
}

bool
listing_differs_in_date(const char *dated_name, const char *name)
{
	size_t at, len = listing_uncompressed_length(name), end;
	const char *suffix;

	if (!find_dates(dated_name, name, &at))
		return false;
	suffix = dated_name + at + date_length(dated_name + at);
	end = at + date_length(name + at);
	return end + strlen(suffix) == len && strncmp(name + end, suffix, len - end) == 0;
}

bool
listing_differs_in_digits(const char *a, const char *b)
{
	const char *a_end = a + listing_uncompressed_length(a), *b_end = b + listing_uncompressed_length(b);

	while (a < a_end && b < b_end)
		if (isdigit((unsigned char)*a) && isdigit((unsigned char)*b)) {
			a += strspn(a, "0123456789");
			b += strspn(b, "0123456789");
		} else if (*a++ != *b++) {
			return false;
		}
	return a == a_end && b == b_end;
}

bool
listing_input_of(const struct listing_entry *output, char path[static PATH_MAX])
{
	if (!output->archive && !is_multilog_rotation(listing_basename(output->path)))
		return false;
	snprintf(path, PATH_MAX, "%.*s%s", (int)stem_length(output->path), output->path, output->archive ? "" : ".u");
	return strcmp(path, output->path) != 0;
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

/*
 * Whether the names show that `a' is the earlier rotation, although it was modified later.  NAME.DATE precedes NAME.  A
 * compressed file may have the time of its compression, so a date in its name decides.  Other numbers, which may wrap
 * or count either way, only place it before a file that is not compressed yet.
 */
static bool
precedes_by_name(const struct listing_entry *a, const struct listing_entry *b)
{
	size_t len = strlen(b->path);
	int order;

	if (strncmp(a->path, b->path, len) == 0 && a->path[len] != '\0' && starts_with_date(a->path + len + 1))
		return true;
	if (!a->archive || !listing_differs_in_digits(a->path, b->path))
		return false;
	order = compare_dates(listing_basename(a->path), listing_basename(b->path));
	return order != 0 ? order < 0 : !b->archive && listing_compare_names(a, b) < 0;
}

/*
 * Sorts by modification time, and then corrects that by name in an insertion pass, because the names give only a
 * partial order, which qsort(3) cannot use.
 */
void
listing_sort(struct listing *listing)
{
	struct listing_entry *entries = listing->entries;

	if (listing->count > 0)
		qsort(entries, listing->count, sizeof entries[0], compare_entries);
	for (size_t i = 1; i < listing->count && entries[i].kind == LISTING_ROTATED; i++) {
		struct listing_entry moved = entries[i];
		size_t at = i;

		for (; at > 0 && precedes_by_name(&moved, &entries[at - 1]); at--)
			entries[at] = entries[at - 1];
		entries[at] = moved;
	}
}

bool
listing_add(struct listing *listing, struct listing_entry entry, const char *path)
{
	if (listing->count == listing->capacity) {
		size_t capacity = 2 * listing->capacity + 1;
		struct listing_entry *entries = reallocarray(listing->entries, capacity, sizeof entry);

		if (entries == NULL)
			return false;
		listing->entries = entries;
		listing->capacity = capacity;
	}
	if ((entry.path = strdup(path)) == NULL)
		return false;
	entry.order = listing->count;
	listing->entries[listing->count++] = entry;
	return true;
}

static int
compare_inodes(const void *left, const void *right)
{
	const struct listing_entry *a = left, *b = right;
	int order = logfile_compare_inodes(&a->info, &b->info);

	return order != 0 ? order : (a->order > b->order) - (a->order < b->order);
}

void
listing_remove_duplicates(struct listing *listing)
{
	struct listing_entry *entries = listing->entries;
	size_t kept = 1;

	if (listing->count == 0)
		return;
	qsort(entries, listing->count, sizeof entries[0], compare_inodes);
	for (size_t i = 1; i < listing->count; i++)
		if (logfile_same_inode(&entries[kept - 1].info, &entries[i].info))
			free(entries[i].path);
		else
			entries[kept++] = entries[i];
	listing->count = kept;
}

static struct file_info
info_of(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 ? logfile_info(&st) : (struct file_info){ .inode = 0 };
}

bool
listing_add_directory(struct listing *listing, const char *path)
{
	struct listing_directory d = { .info = info_of(path) };
	struct listing_directory *all = reallocarray(listing->directories, listing->directory_count + 1, sizeof d);

	if (all == NULL)
		return false;
	listing->directories = all;
	if ((d.path = strdup(path)) == NULL)
		return false;
	all[listing->directory_count++] = d;
	return true;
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

static bool
is_unchanged(const struct file_info *a, struct file_info b)
{
	return logfile_same_inode(a, &b) && a->size == b.size && a->ctime_ns == b.ctime_ns;
}

bool
listing_unchanged(const struct listing *a, const struct listing *b)
{
	if (!listing_same_files(a, b))
		return false;
	for (size_t i = 0; i < a->count && a->entries[i].kind == LISTING_ROTATED; i++)
		if (!is_unchanged(&a->entries[i].info, b->entries[i].info))
			return false;
	return true;
}

/* A directory that changed just before it was read is not trusted: a second change may have left its time the same. */
bool
listing_is_current(const struct listing *listing)
{
	if (llabs(time(NULL) - listing->read_ns / NS_PER_SECOND) >= MAX_LISTING_AGE)
		return false;
	for (size_t i = 0; i < listing->directory_count; i++) {
		const struct listing_directory *d = &listing->directories[i];

		if (llabs(listing->read_ns - d->info.ctime_ns) < TIMESTAMP_GRANULARITY * NS_PER_SECOND ||
		    !is_unchanged(&d->info, info_of(d->path)))
			return false;
	}
	for (size_t i = 0; i < listing->count && listing->entries[i].kind == LISTING_ROTATED; i++)
		if (!is_unchanged(&listing->entries[i].info, info_of(listing->entries[i].path)))
			return false;
	return true;
}

void
listing_free(struct listing *listing)
{
	for (size_t i = 0; i < listing->count; i++)
		free(listing->entries[i].path);
	for (size_t i = 0; i < listing->directory_count; i++)
		free(listing->directories[i].path);
	free(listing->entries);
	free(listing->directories);
	*listing = (struct listing){ .count = 0 };
}
