/* SPDX-License-Identifier: MIT */
/* See dirscan.h. */

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <rmq.h>

#include "follow/dirscan.h"
#include "follow/shred.h"
#include "tool/compression.h"

enum {
	MAX_FLUSH_DELAY = 2,		/* most seconds that a compressor writes after deleting its input */
	MAX_TRUNCATE_DELAY = 60		/* most seconds between the copy and the truncation of copytruncate */
};

/* The format is detected from the content: logrotate names any compressor's output .gz, and svlogd adds no suffix. */
static bool
open_file(const struct dirscan *scan, struct candidate *c)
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
open_candidate(struct dirscan *scan, struct candidate *c)
{
	if (!open_file(scan, c) || !fingerprint_extend(&c->fingerprint, &c->file))
		c->error = errno;
	else if (!logfile_same_inode(&c->file.info, &c->entry->info))
		c->error = ENOENT;
	logfile_end_stream(&c->file);
	if (c->error != 0)
		logfile_close(&c->file);
	else if (c != scan->live && (size_t)(c - scan->candidates) + RECENT_FILES < scan->count)
		logfile_drop_fd(&c->file, c->entry->path);
	errno = c->error == ENOENT ? EAGAIN : c->error;
	if (c->error == 0 || c->error == ENOTSUP || c->error == EACCES || c->error == EBADMSG)
		return true;
	scan->failed_path = c->entry->path;
	return false;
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
build_index(const struct dirscan *scan, comparison *compare)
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
search_index(const struct dirscan *scan, struct candidate **index, comparison *compare, struct listing_entry wanted)
{
	const struct candidate *key = &(struct candidate){ .entry = &wanted };
	struct candidate **found = bsearch(&key, index, scan->count, sizeof(struct candidate *), compare);

	return found != NULL ? *found : NULL;
}

static struct candidate *
find_path(const struct dirscan *scan, char *path)
{
	return search_index(scan, scan->by_path, compare_paths, (struct listing_entry){ .path = path });
}

/*
 * Ignores an archive whose uncompressed input still exists, since a compressor deletes that when it has finished.  An
 * archive with other content is kept: it is an older one with the same name.
 */
static void
ignore_if_unfinished(struct candidate *archive, const struct candidate *input)
{
	if (input == NULL || archive->entry->kind == LISTING_LIVE)
		return;
	if (archive->entry->info.size < COMPRESSION_GZIP_MAGIC_LEN || archive->fingerprint.head.len == 0 ||
	    input->fingerprint.head.len == 0 || fingerprint_heads_agree(&archive->fingerprint, &input->fingerprint)) {
		logfile_close(&archive->file);
		archive->error = 0;
	}
}

/* Logback renames its log to NAME<digits>.tmp, and compresses that to NAME.gz. */
static void
ignore_archive_of_temporary(const struct dirscan *scan, const struct candidate *input, const char *stem)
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

/* Ignores archives that are still being written.  A temporary file with plain text is not one, and stays in the log. */
static void
ignore_unfinished_archives(struct dirscan *scan)
{
	char path[PATH_MAX];

	for (struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++) {
		bool may_become_gzip = c->entry->info.size < COMPRESSION_GZIP_MAGIC_LEN;
		bool is_plain = c->error == 0 && !c->file.compressed && !may_become_gzip;
		bool is_temporary = listing_strip_temporary(c->entry->path, path);

		if (is_temporary ? !is_plain : listing_input_of(c->entry, path))
			ignore_if_unfinished(c, find_path(scan, path));
		else if (is_temporary && c->entry->kind == LISTING_ROTATED)
			ignore_archive_of_temporary(scan, c, path);
	}
}

/* The active log file is opened first: if copytruncate has already truncated it, its copy is then complete. */
bool
dirscan_open(struct dirscan *scan, const struct listing *listing)
{
	*scan = (struct dirscan){ .listing = listing };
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
has_same_size(const struct generation *g, const struct candidate *c)
{
	return (uint32_t)g->seen.size == (uint32_t)c->file.info.size;
}

/*
 * Whether the file has this log generation's content.  To save decompressing, an archive that begins alike is trusted
 * if it has the same size and no later mtime.
 */
static bool
has_content(const struct generation *g, struct candidate *c)
{
	bool matches;

	if (!fingerprint_heads_agree(&g->fingerprint, &c->fingerprint))
		return false;
	if (c->file.compressed && has_same_size(g, c) && c->file.info.mtime_ns <= g->seen.mtime_ns)
		return true;
	matches = fingerprint_matches(&g->fingerprint, &c->file);
	logfile_end_stream(&c->file);
	return matches;
}

/*
 * Whether a log generation can have moved into another file.  It cannot while its own file exists, even in another
 * directory.  A file that took the name of the open, active file is left to rewrite_detect().
 */
static bool
may_have_moved(const struct generation *g, const struct candidate *c)
{
	if (!g->file.open || g->file.compressed)
		return true;
	return g->file.info.deleted && !(g->live && strcmp(g->path, c->entry->path) == 0);
}

/*
 * Whether the file with a generation's inode still holds it.  An inode that we do not hold open may have been reused
 * for the new active file.  But the newest generation can also become active again: the kubelet undoes its rename if
 * the container runtime cannot reopen the log.
 */
static bool
is_same_file(const struct generation *g, struct candidate *c)
{
	bool may_be_live = g->live || g->file.open ||
	    (TAILQ_NEXT(g, link) == NULL && fingerprint_end(&g->fingerprint) > MAX_BANNER_BYTES);

	return (c->entry->kind != LISTING_LIVE || may_be_live) && has_content(g, c);
}

static bool
is_unmodified_copy(const struct generation *g, struct candidate *c)
{
	return may_have_moved(g, c) && has_same_size(g, c) && g->seen.mtime_ns == c->file.info.mtime_ns &&
	    has_content(g, c);
}

static bool
is_full_copy(const struct generation *g, struct candidate *c)
{
	return may_have_moved(g, c) &&
	    (c->entry->kind != LISTING_LIVE || (g->live && c->file.info.size >= g->seen.size)) && has_content(g, c);
}

/*
 * Whether the file is a copy that lacks the last lines that we read.  Those were written after the copy was made, and
 * before the original was truncated or deleted.
 */
static bool
is_short_copy(const struct generation *g, struct candidate *c)
{
	return may_have_moved(g, c) && c->entry->kind == LISTING_ROTATED &&
	    fingerprint_heads_agree(&g->fingerprint, &c->fingerprint) &&
	    c->file.info.size < fingerprint_end(&g->fingerprint) &&
	    c->file.info.mtime_ns - (g->live ? NS_PER_SECOND : 0) <= g->seen.mtime_ns;
}

/* Matches an empty log file by its inode alone.  Nothing of it was sent, so a reused inode does no harm. */
static bool
was_empty(const struct generation *g, struct candidate *c)
{
	if (g->file.open)
		return c->fingerprint.head.len == 0 || g->fingerprint.head.len == 0;
	return g->fingerprint.head.len == 0 && g->live && c->entry->kind == LISTING_LIVE;
}

/*
 * Whether the file holds, or begins like, a log generation older than `g'.  Its mtime can still be newer, if it was
 * compressed or written late.
 */
static bool
holds_earlier_generation(const struct candidate *c, const struct generation *g)
{
	bool is_distinct = c->generation == NULL && !fingerprint_heads_agree(&g->fingerprint, &c->fingerprint);

	while ((g = TAILQ_PREV(g, generations, link)) != NULL)
		if (c->generation == g || (is_distinct && fingerprint_heads_agree(&g->fingerprint, &c->fingerprint)))
			return true;
	return false;
}

/*
 * Whether the file was rotated too late to hold `g': after another file that is already newer than `g'.  This matters
 * for a short log file that was deleted, since a later one may begin with the same text.
 */
static bool
is_later_rotation(const struct dirscan *scan, const struct generation *g, const struct candidate *c)
{
	if (g->live || !may_have_moved(g, c) || fingerprint_end(&g->fingerprint) > MAX_BANNER_BYTES ||
	    c->entry->kind != LISTING_ROTATED)
		return false;
	for (const struct candidate *older = c; older > scan->candidates &&
	    (--older)->entry->info.mtime_ns > g->seen.mtime_ns;)
		if (older->file.open && listing_compare_names(older->entry, c->entry) < 0 &&
		    !holds_earlier_generation(older, g))
			return true;
	return false;
}

struct match_rule {
	bool		(*holds)(const struct generation *g, struct candidate *c);
	bool		 same_inode;	/* try the rule only on the inode where the content was last seen */
};

static struct candidate *
find_inode(const struct dirscan *scan, const struct generation *g)
{
	return search_index(scan, scan->by_inode, compare_inodes, (struct listing_entry){ .info = g->seen });
}

static void
match_generation(struct dirscan *scan, struct generation *g, const struct match_rule *rule)
{
	struct candidate *c;

	if (g->gone || dirscan_find(scan, g) != NULL)
		return;
	if ((c = rule->same_inode ? find_inode(scan, g) : scan->candidates) == NULL)
		return;
	for (size_t left = rule->same_inode ? 1 : scan->count; left > 0; left--, c++)
		if (c->generation == NULL && c->file.open && rule->holds(g, c) && !is_later_rotation(scan, g, c)) {
			dirscan_assign(scan, c, g);
			return;
		}
}

/*
 * Whether `c' is a copy of the original's beginning.  It is not if the original has the same size and a later mtime:
 * then the original was truncated and got the same text again.
 */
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
 * Whether a rotated file may be a copy of the active file, which is not truncated yet.  If all of the active file's
 * content is new to us, that is assumed only for a file that was just written and has not been renamed since.
 */
static bool
may_be_copy_of_live(const struct candidate *c, const struct candidate *live)
{
	const struct file_info *info = &c->file.info;

	return (live->generation != NULL && live->generation->fingerprint.head.len > 0) ||
	    (info->ctime_ns == info->mtime_ns && time(NULL) - info->mtime_ns / NS_PER_SECOND < MAX_TRUNCATE_DELAY);
}

/* Whether the file is a copy whose original is not truncated or deleted yet.  Sending it would duplicate lines. */
static bool
is_pending_copy(const struct dirscan *scan, struct candidate *c)
{
	for (size_t i = scan->count; i > 0 && scan->candidates[i - 1].entry->kind != LISTING_ROTATED; i--) {
		struct candidate *other = &scan->candidates[i - 1];
		bool is_source = other == scan->live ? may_be_copy_of_live(c, other) :
		    other->entry->kind == LISTING_SIMILAR && other->generation != NULL;

		if (is_source && other->file.open && is_copy_of(c, other))
			return true;
	}
	return false;
}

/*
 * Picks the active file when all files are named by date or number: the last one to appear, even if an older one is
 * written to later.
 */
static struct candidate *
newest_generation(const struct dirscan *scan, const struct generations *generations)
{
	const struct generation *last = generation_newest(generations);
	struct candidate *newest = last != NULL ? dirscan_find(scan, last) : NULL;

	for (struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++)
		if (c->is_new)
			newest = c;
	return newest != NULL && newest->entry->kind == LISTING_ROTATED && !newest->file.compressed ? newest : NULL;
}

/* The rules are tried from the strongest evidence to the weakest, since several files may have the same content. */
void
dirscan_match(struct dirscan *scan, struct generations *generations)
{
	static const struct match_rule rules[] = { { is_same_file, true }, { is_unmodified_copy, false },
	    { is_full_copy, false }, { is_short_copy, false }, { was_empty, true } };
	struct generation *g;

	TAILQ_FOREACH(g, generations, link) {
		/* A file without a descriptor may have been renamed, so it is searched for again. */
		if (g->file.reopen_path != NULL) {
			logfile_close(&g->file);
			g->listed = false;
		}
		/* A remount since the checkpoint was saved can have changed the device number. */
		if (g->path == NULL && scan->count > 0 && find_inode(scan, g) == NULL)
			g->seen.device = scan->candidates[scan->count - 1].entry->info.device;
		generation_refresh(g);
	}
	for (size_t i = 0; i < sizeof rules / sizeof rules[0]; i++)
		TAILQ_FOREACH_REVERSE(g, generations, generations, link)
			match_generation(scan, g, &rules[i]);
	for (struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++)
		if (c->generation == NULL && c->file.open && c->entry->kind != LISTING_SIMILAR)
			c->is_new = c == scan->live || (c->fingerprint.head.len > 0 && !is_pending_copy(scan, c));
	shred_exclude(scan, generations);
	if (scan->live == NULL && scan->listing->is_glob)
		scan->live = newest_generation(scan, generations);
}

/* Older kubelets delete the uncompressed file before they write the end of its archive. */
bool
dirscan_awaits_archive(const struct dirscan *scan, const struct generations *generations, int64_t deferred_at)
{
	const struct generation *g;

	if (deferred_at != 0 && (rmq_now() - deferred_at) / 1000 >= MAX_FLUSH_DELAY)
		return false;
	for (const struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++) {
		if (!c->is_new || !c->file.compressed)
			continue;
		TAILQ_FOREACH(g, generations, link)
			if (!g->gone && dirscan_find(scan, g) == NULL &&
			    fingerprint_heads_agree(&g->fingerprint, &c->fingerprint) &&
			    time(NULL) - c->file.info.mtime_ns / NS_PER_SECOND < MAX_FLUSH_DELAY)
				return true;
	}
	return false;
}

bool
dirscan_is_consistent(struct dirscan *scan, const struct listing *after)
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
dirscan_assign(const struct dirscan *scan, struct candidate *candidate, struct generation *generation)
{
	candidate->generation = generation;
	generation->candidate = (size_t)(candidate - scan->candidates);
}

struct candidate *
dirscan_find(const struct dirscan *scan, const struct generation *generation)
{
	size_t i = generation->candidate;

	return i < scan->count && scan->candidates[i].generation == generation ? &scan->candidates[i] : NULL;
}

void
dirscan_close(struct dirscan *scan)
{
	for (size_t i = 0; i < scan->count; i++)
		logfile_close(&scan->candidates[i].file);
	free(scan->candidates);
	free(scan->by_inode);
	free(scan->by_path);
}
