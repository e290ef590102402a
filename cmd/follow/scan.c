/* SPDX-License-Identifier: MIT */
/* See scan.h. */

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <rmq.h>

#include "follow/scan.h"
#include "follow/shred.h"

enum {
	MAGIC_BYTES = 2,		/* a file that was shorter when it was listed may yet prove to be gzip */
	MAX_FLUSH_DELAY = 2,		/* seconds from the removal of a compressor's input to its last write */
	MAX_TRUNCATE_DELAY = 60		/* seconds from the end of a copy to the truncation of its original */
};

/* The content decides the format: logrotate calls every compressor's output .gz, and svlogd none. */
static bool
open_file(const struct scan *scan, struct candidate *c)
{
	if (!logfile_open(&c->file, c->entry->path))
		return false;
	if (c->entry->kind == LISTING_LIVE && !scan->listing->is_glob)
		return true;
	if (!logfile_detect_format(&c->file))
		return false;
	errno = ENOTSUP;
	return c->file.compressed || !c->entry->archive;
}

static bool
open_candidate(const struct scan *scan, struct candidate *c)
{
	if (!open_file(scan, c) || !fingerprint_extend(&c->fingerprint, &c->file))
		c->error = errno;
	else if (!logfile_same_inode(&c->file.info, &c->entry->info))
		c->error = ENOENT;
	logfile_end_stream(&c->file);
	if (c->error != 0)
		logfile_close(&c->file);
	else if (c != scan->live && (size_t)(c - scan->candidates) + RECENT_FILES < scan->count)
		logfile_park(&c->file, c->entry->path);
	errno = c->error == ENOENT ? EAGAIN : c->error;
	return c->error == 0 || c->error == ENOTSUP || c->error == EACCES || c->error == EBADMSG;
}

static int
compare_inodes(const void *left, const void *right)
{
	const struct candidate *const *a = left, *const *b = right;

	return logfile_compare_inodes(&(*a)->entry->info, &(*b)->entry->info);
}

static int
compare_paths(const void *left, const void *right)
{
	const struct candidate *const *a = left, *const *b = right;

	return strcmp((*a)->entry->path, (*b)->entry->path);
}

typedef int comparison(const void *left, const void *right);

static struct candidate **
build_index(const struct scan *scan, comparison *compare)
{
	struct candidate **index = calloc(scan->count + 1, sizeof(struct candidate *));

	if (index == NULL)
		return NULL;
	for (size_t i = 0; i < scan->count; i++)
		index[i] = &scan->candidates[i];
	qsort(index, scan->count, sizeof(struct candidate *), compare);
	return index;
}

static struct candidate *
search_index(const struct scan *scan, struct candidate **index, comparison *compare, struct listing_entry wanted)
{
	const struct candidate *key = &(struct candidate){ .entry = &wanted };
	struct candidate **found = bsearch(&key, index, scan->count, sizeof(struct candidate *), compare);

	return found != NULL ? *found : NULL;
}

static struct candidate *
find_path(const struct scan *scan, char *path)
{
	return search_index(scan, scan->by_path, compare_paths, (struct listing_entry){ .path = path });
}

/* A compressor removes its input when the archive is complete.  An older archive may have the same name by chance. */
static void
ignore_if_unfinished(struct candidate *archive, const struct candidate *input)
{
	if (input == NULL || archive->entry->kind == LISTING_LIVE)
		return;
	if (archive->entry->info.size < MAGIC_BYTES || archive->fingerprint.head.len == 0 ||
	    input->fingerprint.head.len == 0 || fingerprint_heads_agree(&archive->fingerprint, &input->fingerprint)) {
		logfile_close(&archive->file);
		archive->error = 0;
	}
}

/* Logback renames its log to NAME<digits>.tmp, and compresses that to NAME.gz. */
static void
ignore_archive_of_temporary(const struct scan *scan, const struct candidate *input, const char *stem)
{
	char path[PATH_MAX + sizeof ".gz"];
	int len = (int)strlen(stem);

	do {
		struct candidate *archive;

		snprintf(path, sizeof path, "%.*s.gz", len, stem);
		archive = find_path(scan, path);
		if (archive != NULL && archive->entry->info.mtime_ns >= input->entry->info.mtime_ns)
			ignore_if_unfinished(archive, input);
	} while (len > 0 && isdigit((unsigned char)stem[--len]));
}

/* The content tells whether a temporary file is a compressor's output; with plain text, it stays a part of the log. */
static void
ignore_unfinished_archives(struct scan *scan)
{
	char path[PATH_MAX];

	for (struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++) {
		bool is_plain = c->error == 0 && !c->file.compressed && c->entry->info.size >= MAGIC_BYTES;
		bool is_temporary = listing_strip_temporary(c->entry->path, path);

		if (is_temporary ? !is_plain : listing_input_of(c->entry, path))
			ignore_if_unfinished(c, find_path(scan, path));
		else if (is_temporary && c->entry->kind == LISTING_ROTATED)
			ignore_archive_of_temporary(scan, c, path);
	}
}

/* The live file comes first: if it is found truncated, the copy that is opened after it is complete. */
bool
scan_open(struct scan *scan, const struct listing *listing)
{
	*scan = (struct scan){ .listing = listing };
	if ((scan->candidates = calloc(listing->count + 1, sizeof scan->candidates[0])) == NULL)
		return false;
	scan->count = listing->count;
	for (size_t i = 0; i < listing->count; i++) {
		scan->candidates[i].entry = &listing->entries[i];
		if (listing->entries[i].kind == LISTING_LIVE)
			scan->live = &scan->candidates[i];
	}
	if ((scan->by_inode = build_index(scan, compare_inodes)) == NULL ||
	    (scan->by_path = build_index(scan, compare_paths)) == NULL)
		return false;
	if (scan->live != NULL && !open_candidate(scan, scan->live))
		return false;
	for (struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++)
		if (c != scan->live && !open_candidate(scan, c))
			return false;
	ignore_unfinished_archives(scan);
	return true;
}

static bool
has_same_size(const struct segment *s, const struct candidate *c)
{
	return (uint32_t)s->seen.size == (uint32_t)c->file.info.size;
}

/* An archive of the same size that was not written later is trusted without decompressing all of it. */
static bool
has_content(const struct segment *s, struct candidate *c)
{
	bool matches;

	if (!fingerprint_heads_agree(&s->fingerprint, &c->fingerprint))
		return false;
	if (c->file.compressed && has_same_size(s, c) && c->file.info.mtime_ns <= s->seen.mtime_ns)
		return true;
	matches = fingerprint_matches(&s->fingerprint, &c->file);
	logfile_end_stream(&c->file);
	return matches;
}

/*
 * While its own file exists, even in another directory, a segment is in no other.  A file that took the name of an
 * open one is left to rewrite_detect().
 */
static bool
may_have_moved(const struct segment *s, const struct candidate *c)
{
	if (!s->file.open || s->file.compressed)
		return true;
	return s->file.info.deleted && !(s->live && strcmp(s->path, c->entry->path) == 0);
}

/*
 * An inode that is not held open may have been reused for the new live file.  But the newest segment can also become
 * live again: the kubelet undoes its rename if the container's runtime cannot reopen the log.
 */
static bool
is_same_file(const struct segment *s, struct candidate *c)
{
	bool may_be_live = s->live || s->file.open ||
	    (TAILQ_NEXT(s, link) == NULL && fingerprint_end(&s->fingerprint) > MAX_BANNER_BYTES);

	return (c->entry->kind != LISTING_LIVE || may_be_live) && has_content(s, c);
}

static bool
is_unmodified_copy(const struct segment *s, struct candidate *c)
{
	return may_have_moved(s, c) && has_same_size(s, c) && s->seen.mtime_ns == c->file.info.mtime_ns &&
	    has_content(s, c);
}

static bool
is_full_copy(const struct segment *s, struct candidate *c)
{
	return may_have_moved(s, c) &&
	    (c->entry->kind != LISTING_LIVE || (s->live && c->file.info.size >= s->seen.size)) && has_content(s, c);
}

/* Lines were written, and read here, after the copy was made and before the original was truncated or deleted. */
static bool
is_short_copy(const struct segment *s, struct candidate *c)
{
	return may_have_moved(s, c) && c->entry->kind == LISTING_ROTATED &&
	    fingerprint_heads_agree(&s->fingerprint, &c->fingerprint) &&
	    c->file.info.size < fingerprint_end(&s->fingerprint) &&
	    c->file.info.mtime_ns - (s->live ? NS_PER_SECOND : 0) <= s->seen.mtime_ns;
}

/* Nothing of an empty segment was sent, so among the log's own files a reused inode does no harm. */
static bool
was_empty(const struct segment *s, struct candidate *c)
{
	if (s->file.open)
		return c->fingerprint.head.len == 0 || s->fingerprint.head.len == 0;
	return s->fingerprint.head.len == 0 && s->live && c->entry->kind == LISTING_LIVE;
}

/* Such a file is newer than `s` only because it was compressed or written late.  It may not be matched yet. */
static bool
holds_earlier_segment(const struct candidate *c, const struct segment *s)
{
	bool is_distinct = c->segment == NULL && !fingerprint_heads_agree(&s->fingerprint, &c->fingerprint);

	while ((s = TAILQ_PREV(s, segments, link)) != NULL)
		if (c->segment == s || (is_distinct && fingerprint_heads_agree(&s->fingerprint, &c->fingerprint)))
			return true;
	return false;
}

/*
 * A short segment may have expired, and a later one begin with the same text.  It is not in a file that was rotated
 * after another one that is already newer than the segment.
 */
static bool
is_later_rotation(const struct scan *scan, const struct segment *s, const struct candidate *c)
{
	if (s->live || !may_have_moved(s, c) || fingerprint_end(&s->fingerprint) > MAX_BANNER_BYTES ||
	    c->entry->kind != LISTING_ROTATED)
		return false;
	for (const struct candidate *older = c; older > scan->candidates &&
	    (--older)->entry->info.mtime_ns > s->seen.mtime_ns;)
		if (older->file.open && listing_compare_names(older->entry, c->entry) < 0 &&
		    !holds_earlier_segment(older, s))
			return true;
	return false;
}

struct match_rule {
	bool		(*holds)(const struct segment *s, struct candidate *c);
	bool		 same_inode;	/* it is tried only on the file in which the segment was last seen */
};

static struct candidate *
find_inode(const struct scan *scan, const struct segment *s)
{
	return search_index(scan, scan->by_inode, compare_inodes, (struct listing_entry){ .info = s->seen });
}

static void
match_segment(struct scan *scan, struct segment *s, const struct match_rule *rule)
{
	struct candidate *c;

	if (s->gone || scan_find(scan, s) != NULL)
		return;
	if ((c = rule->same_inode ? find_inode(scan, s) : scan->candidates) == NULL)
		return;
	for (size_t left = rule->same_inode ? 1 : scan->count; left > 0; left--, c++)
		if (c->segment == NULL && c->file.open && rule->holds(s, c) && !is_later_rotation(scan, s, c)) {
			scan_assign(scan, c, s);
			return;
		}
}

/* If the original was written after the copy and has not grown, it was truncated and got the same text again. */
static bool
is_copy_of(struct candidate *c, struct candidate *original)
{
	const struct file_info *ours = &c->file.info, *theirs = &original->file.info;

	if (ours->size == theirs->size && theirs->mtime_ns > ours->mtime_ns)
		return false;
	return fingerprint_matches(&c->fingerprint, &original->file) &&
	    logfile_is_prefix(&c->file, &original->file, c->fingerprint.head.offset);
}

/*
 * If the live file has only content that was never seen, a rotated file that equals its beginning is an earlier
 * segment, unless it was written a moment ago and has not been renamed since.
 */
static bool
may_be_copy_of_live(const struct candidate *c, const struct candidate *live)
{
	const struct file_info *info = &c->file.info;

	return (live->segment != NULL && live->segment->fingerprint.head.len > 0) ||
	    (info->ctime_ns == info->mtime_ns && time(NULL) - info->mtime_ns / NS_PER_SECOND < MAX_TRUNCATE_DELAY);
}

/* Until its original is truncated or deleted, a copy is not a segment of its own. */
static bool
is_pending_copy(const struct scan *scan, struct candidate *c)
{
	for (size_t i = scan->count; i > 0 && scan->candidates[i - 1].entry->kind != LISTING_ROTATED; i--) {
		struct candidate *other = &scan->candidates[i - 1];
		bool is_source = other == scan->live ? may_be_copy_of_live(c, other) :
		    other->entry->kind == LISTING_SIMILAR && other->segment != NULL;

		if (is_source && other->file.open && is_copy_of(c, other))
			return true;
	}
	return false;
}

/* Files that are all named by date or number are written in turn, and a late write does not change the turn. */
static struct candidate *
newest_generation(const struct scan *scan, const struct segments *segments)
{
	const struct segment *last = segment_newest(segments);
	struct candidate *newest = last != NULL ? scan_find(scan, last) : NULL;

	for (struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++)
		if (c->is_new)
			newest = c;
	return newest != NULL && newest->entry->kind == LISTING_ROTATED && !newest->file.compressed ? newest : NULL;
}

/* The strongest evidence first, since several files may have the same content. */
void
scan_match(struct scan *scan, struct segments *segments)
{
	static const struct match_rule rules[] = { { is_same_file, true }, { is_unmodified_copy, false },
	    { is_full_copy, false }, { is_short_copy, false }, { was_empty, true } };
	struct segment *s;

	TAILQ_FOREACH(s, segments, link) {
		if (s->file.parked_path != NULL) {	/* it may be anywhere by now, as at the start of a run */
			logfile_close(&s->file);
			s->listed = false;
		}
		segment_refresh(s);
	}
	for (size_t i = 0; i < sizeof rules / sizeof rules[0]; i++)
		TAILQ_FOREACH_REVERSE(s, segments, segments, link)
			match_segment(scan, s, &rules[i]);
	for (struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++)
		if (c->segment == NULL && c->file.open && c->entry->kind != LISTING_SIMILAR)
			c->is_new = c == scan->live || (c->fingerprint.head.len > 0 && !is_pending_copy(scan, c));
	shred_exclude(scan, segments);
	if (scan->live == NULL && scan->listing->is_glob)
		scan->live = newest_generation(scan, segments);
}

/* Older kubelets remove the input before they write the end of the archive. */
bool
scan_awaits_archive(const struct scan *scan, const struct segments *segments, int64_t deferred_at)
{
	const struct segment *s;

	if (deferred_at != 0 && (rmq_now() - deferred_at) / 1000 >= MAX_FLUSH_DELAY)
		return false;
	for (const struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++) {
		if (!c->is_new || !c->file.compressed)
			continue;
		TAILQ_FOREACH(s, segments, link)
			if (!s->gone && scan_find(scan, s) == NULL &&
			    fingerprint_heads_agree(&s->fingerprint, &c->fingerprint) &&
			    time(NULL) - c->file.info.mtime_ns / NS_PER_SECOND < MAX_FLUSH_DELAY)
				return true;
	}
	return false;
}

bool
scan_is_consistent(struct scan *scan, const struct listing *after)
{
	struct candidate *live = scan->live;
	uint64_t size;

	if (!listing_same_files(scan->listing, after))
		return false;
	if (live == NULL || !live->file.open)
		return true;
	size = live->file.info.size;
	return logfile_stat(&live->file) && live->file.info.size >= size &&
	    fingerprint_matches(&live->fingerprint, &live->file);
}

void
scan_assign(const struct scan *scan, struct candidate *candidate, struct segment *segment)
{
	candidate->segment = segment;
	segment->candidate = (size_t)(candidate - scan->candidates);
}

struct candidate *
scan_find(const struct scan *scan, const struct segment *segment)
{
	size_t i = segment->candidate;

	return i < scan->count && scan->candidates[i].segment == segment ? &scan->candidates[i] : NULL;
}

void
scan_close(struct scan *scan)
{
	for (size_t i = 0; i < scan->count; i++)
		logfile_close(&scan->candidates[i].file);
	free(scan->candidates);
	free(scan->by_inode);
	free(scan->by_path);
}
