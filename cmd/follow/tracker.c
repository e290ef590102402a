/* SPDX-License-Identifier: MIT */
/* See tracker.h. */

#include <sys/param.h>

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <rmq.h>

#include "follow/gap.h"
#include "follow/rewrite.h"
#include "follow/scan.h"
#include "follow/shred.h"
#include "follow/tracker.h"
#include "tool/tool.h"

enum { KEPT_SEGMENTS = 8, MIN_HORIZON_AGE = 5 };	/* a count; seconds */

void
tracker_init(struct tracker *t, const char *path)
{
	*t = (struct tracker){ .set.path = path, .history_ns = INT64_MAX, .stale = true, .watch.fd = -1 };
	TAILQ_INIT(&t->segments);
}

static bool
live_file_was_replaced(const struct tracker *t)
{
	const struct segment *last = segment_newest(&t->segments);
	bool had_live = last != NULL && last->live;
	struct file_info info;
	struct stat st;

	if (stat(t->listing.is_glob && had_live && last->path != NULL ? last->path : t->set.path, &st) == -1)
		return had_live;
	info = logfile_info(&st);
	return !had_live || !logfile_same_inode(&info, &last->seen);
}

static bool
was_modified(struct logfile *file)
{
	struct file_info before = file->info;

	return !logfile_stat(file) || file->info.size != before.size || file->info.ctime_ns != before.ctime_ns;
}

/* Its file was deleted or moved away, and could not be opened again. */
static bool
is_held_only_here(const struct segment *s)
{
	return s->file.open && (!s->listed || s->file.info.deleted);
}

/* A change of an older file shows in the listing, which is checked less often. */
void
tracker_check(struct tracker *t)
{
	struct segment *s;
	size_t newer = 0;

	TAILQ_FOREACH_REVERSE(s, &t->segments, segments, link)
		if ((newer++ < RECENT_FILES || is_held_only_here(s)) && s->file.open && !s->file.compressed &&
		    was_modified(&s->file) && !segment_refresh(s))
			t->stale = true;
	if (live_file_was_replaced(t))
		t->stale = true;
}

void
tracker_read_events(struct tracker *t)
{
	dirwatch_read(&t->watch, listing_basename(t->set.path), listing_basename(t->listing.target));
}

static void
take_file(struct segment *s, struct candidate *c)
{
	const struct file_info *info = &c->file.info;

	s->sealed = c->file.compressed || (!s->live && info->inode != s->seen.inode);
	s->exhausted = c->file.compressed && info->mtime_ns <= s->seen.mtime_ns &&
	    (s->exhausted ? s->seen.size == info->size : s->read_offset > 0 && (uint32_t)s->read_offset == info->size);
	if (!c->file.compressed && info->size < fingerprint_end(&s->fingerprint))
		s->fingerprint = c->fingerprint;
	logfile_close(&s->file);
	s->file = c->file;
	c->file = (struct logfile){ .info = s->file.info };
}

/* A file that was deleted after compression stays open, since its writer may not have noticed. */
static bool
keeps_file(const struct segment *s, const struct candidate *c)
{
	bool same = logfile_same_inode(&s->file.info, &c->file.info);

	if (!s->file.open)
		return false;
	if (!s->file.compressed)
		return same || c->file.compressed;
	return same && s->file.info.mtime_ns == c->file.info.mtime_ns && s->file.info.size == c->file.info.size;
}

static void
attach(struct tracker *t, struct segment *s, struct candidate *c, bool live)
{
	if (s->live != live || !logfile_same_inode(&s->seen, &c->file.info))
		t->changed = true;
	free(s->path);
	if ((s->path = strdup(c->entry->path)) == NULL)
		tool_fail(EX_OSERR, "cannot follow a file: out of memory");
	s->live = live;
	s->listed = true;
	if (!keeps_file(s, c))
		take_file(s, c);
	s->seen = c->file.info;
	if (live)
		t->live_birth_ns = logfile_birth_ns(&s->file);
	if (!segment_refresh(s))
		t->stale = true;
}

static void
detach(struct tracker *t, struct segment *s)
{
	s->gone = !s->file.open;
	t->changed = t->changed || s->live || s->gone;
	s->live = s->listed = false;
}

static void
add_segment(struct tracker *t, const struct scan *scan, struct candidate *c, bool is_history)
{
	struct segment *s = segment_append(&t->segments);

	s->fingerprint = c->fingerprint;
	s->seen = c->file.info;
	s->read_offset = s->confirmed.offset = is_history ? s->seen.size : MAX(s->fingerprint.head.offset, c->sent);
	scan_assign(scan, c, s);
	t->changed = true;
	attach(t, s, c, c == scan->live);
}

/* Files that the scan ignores, such as an unfinished archive, do not count. */
static bool
is_last_generation(const struct scan *scan, const struct candidate *c)
{
	while (++c < scan->candidates + scan->count && c->entry->kind == LISTING_ROTATED)
		if (c->file.open || c->segment != NULL || c->error != 0)
			return false;
	return true;
}

/* Do the names run in the order of the known rotations, and place this file before them? */
static bool
is_named_earlier(const struct tracker *t, const struct scan *scan, const struct candidate *c)
{
	const struct segment *first = TAILQ_FIRST(&t->segments), *next = first != NULL ? TAILQ_NEXT(first, link) : NULL;
	const struct candidate *a, *b;

	return next != NULL && (a = scan_find(scan, first)) != NULL && (b = scan_find(scan, next)) != NULL &&
	    listing_compare_names(c->entry, a->entry) < 0 && listing_compare_names(a->entry, b->entry) < 0;
}

/* Behind a dropped horizon, a file was sent if its time is still to come, or if its name says so. */
static bool
was_forgotten(const struct tracker *t, const struct scan *scan, const struct candidate *c)
{
	return t->dropped_ns > 0 && c->entry->kind == LISTING_ROTATED && c->file.info.mtime_ns <= t->dropped_ns &&
	    (logfile_is_future(c->file.info.mtime_ns) || is_named_earlier(t, scan, c));
}

/* The first run starts with the live file.  That of a glob may still be empty, and so not be a segment yet. */
static bool
is_history(const struct tracker *t, const struct scan *scan, const struct candidate *c)
{
	return !(c == scan->live && is_last_generation(scan, c)) && c->file.info.mtime_ns <= t->history_ns;
}

/* With a checkpoint from a run without --follow, history ends at the file that it describes. */
static void
add_new_segments(struct tracker *t, struct scan *scan)
{
	bool past_known = false;

	for (struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++) {
		past_known = past_known || c->segment != NULL;
		if (c->is_new)
			add_segment(t, scan, c, (!past_known && is_history(t, scan, c)) || was_forgotten(t, scan, c));
	}
	if (scan->live != NULL && scan->live->segment != NULL) {
		TAILQ_REMOVE(&t->segments, scan->live->segment, link);
		TAILQ_INSERT_TAIL(&t->segments, scan->live->segment, link);
	}
}

static void
apply(struct tracker *t, struct scan *scan)
{
	struct segment *s;

	t->stale = false;
	gap_report(t, scan);
	TAILQ_FOREACH(s, &t->segments, link) {
		struct candidate *c = scan_find(scan, s);

		if (c != NULL)
			attach(t, s, c, c == scan->live);
		else if (!s->gone)
			detach(t, s);
	}
	add_new_segments(t, scan);
	t->history_ns = t->dropped_ns = 0;
	t->watched = t->watching;
	t->watch.creations = 0;
	t->watch.overflowed = false;
}

/* Was nothing rotated while the files were examined?  Returns 0 or an errno. */
static int
confirm_scan(struct tracker *t, struct scan *scan)
{
	unsigned creations = t->watch.creations;
	struct listing after;
	int error = fileset_list(&t->set, &after, t->horizon_ns) ? 0 : errno;

	tracker_read_events(t);
	if (error == 0 && (t->watch.creations != creations || !scan_is_consistent(scan, &after)))
		error = EAGAIN;
	listing_free(&after);
	return error;
}

/* Returns 0 or an errno. */
static int
reconcile(struct tracker *t)
{
	struct scan scan;
	int error = scan_open(&scan, &t->listing) ? 0 : errno;

	if (error == 0) {
		scan_match(&scan, &t->segments);
		error = confirm_scan(t, &scan);
	}
	if (error == 0 && (shred_in_progress(&scan, t->deferred_at) ||
	    scan_awaits_archive(&scan, &t->segments, t->deferred_at) ||
	    !rewrite_detect(&scan, &t->segments, t->deferred_at))) {
		error = EAGAIN;
		t->deferred_at = t->deferred_at != 0 ? t->deferred_at : rmq_now();
	}
	if (error == 0) {
		t->deferred_at = 0;
		apply(t, &scan);
		t->changed = fileset_update(&t->set, &t->listing) || t->changed;
	}
	scan_close(&scan);
	return error;
}

static void
watch_directories(struct tracker *t)
{
	size_t added = 0, failed = 0;

	for (size_t i = 0; i < t->listing.directory_count; i++)
		if (dirwatch_add(&t->watch, t->listing.directories[i].path))
			added++;
		else if (t->listing.directories[i].info.inode != 0)
			failed++;
	t->watching = added > 0 && failed == 0;
}

/* Not through the directory, where every write to another file would wake the sender too. */
static void
watch_files(struct tracker *t)
{
	const struct segment *s;
	int fds[DIRWATCH_FILES];
	size_t count = 0;

	TAILQ_FOREACH_REVERSE(s, &t->segments, segments, link)
		if (count < DIRWATCH_FILES && s->file.open && s->file.parked_path == NULL && !s->file.compressed)
			fds[count++] = s->file.fd;
	t->watching = dirwatch_set_files(&t->watch, fds, count) && t->watching;
}

/* An open file survives its deletion, and the oldest unsent ones are deleted first. */
static void
assign_descriptors(struct tracker *t, const struct segment *current)
{
	size_t newer = 0, held = 0;
	struct segment *s;

	TAILQ_FOREACH(s, &t->segments, link)
		newer++;
	TAILQ_FOREACH(s, &t->segments, link) {
		bool wanted = --newer < RECENT_FILES || !segment_is_sent(s);

		if (!s->file.open)
			continue;
		if (s == current || s->live || is_held_only_here(s) || (wanted && held < t->max_held)) {
			logfile_unpark(&s->file);
			held++;
		} else {
			logfile_park(&s->file, s->path);
		}
	}
}

/* After the clock was set back, such a limit would hide new files. */
static void
drop_if_future(struct tracker *t, int64_t *limit_ns)
{
	if (*limit_ns == INT64_MAX || !logfile_is_future(*limit_ns))
		return;
	t->dropped_ns = MAX(t->dropped_ns, *limit_ns);
	*limit_ns = 0;
	t->stale = t->changed = true;
}

bool
tracker_scan(struct tracker *t, const struct segment *current)
{
	struct listing listing;
	bool unchanged;
	int error;

	tracker_read_events(t);
	drop_if_future(t, &t->horizon_ns);
	drop_if_future(t, &t->history_ns);
	if (!t->stale && listing_is_current(&t->listing)) {
		assign_descriptors(t, current);
		return true;
	}
	error = fileset_list(&t->set, &listing, t->horizon_ns) ? 0 : errno;
	unchanged = !t->stale && listing_unchanged(&t->listing, &listing);
	listing_free(&t->listing);
	t->listing = listing;
	watch_directories(t);
	if (error == 0 && !unchanged)
		error = reconcile(t);
	if (error == 0)
		assign_descriptors(t, current);
	watch_files(t);
	if (error != 0)
		t->stale = error != ENOENT;	/* a missing directory may yet be mounted, so nothing is given up */
	errno = error;
	return error == 0 || error == EAGAIN || error == ENOENT;
}

/* The newest time up to which segments can be forgotten, all of one age together; negative if there is none. */
static int64_t
forgettable_until(const struct tracker *t, const struct segment *current)
{
	int64_t newest_ns[KEPT_SEGMENTS + 1], limit_ns = (time(NULL) - MIN_HORIZON_AGE + 1) * NS_PER_SECOND - 1;
	const struct segment *s;

	for (size_t i = 0; i <= KEPT_SEGMENTS; i++)
		newest_ns[i] = -1;
	TAILQ_FOREACH(s, &t->segments, link) {
		int64_t mtime_ns = s->seen.mtime_ns;

		if (s == current || s->live || !s->listed || s->file.info.deleted || !segment_is_sent(s))
			limit_ns = MIN(limit_ns, MAX(mtime_ns, 0) - 1);
		for (size_t i = 0; i <= KEPT_SEGMENTS && !logfile_is_future(s->seen.mtime_ns); i++) {
			int64_t smaller_ns = MIN(mtime_ns, newest_ns[i]);

			newest_ns[i] = MAX(mtime_ns, newest_ns[i]);
			mtime_ns = smaller_ns;
		}
	}
	return MIN(limit_ns, newest_ns[KEPT_SEGMENTS]);
}

static void
advance_horizon(struct tracker *t, const struct segment *current)
{
	int64_t until_ns = forgettable_until(t, current);
	struct segment *s, *next;

	TAILQ_FOREACH_SAFE(s, &t->segments, link, next)
		if (until_ns >= 0 && s->seen.mtime_ns <= until_ns) {
			t->horizon_ns = MAX(t->horizon_ns, s->seen.mtime_ns);
			t->changed = true;
			segment_remove(&t->segments, s);
		}
}

void
tracker_prune(struct tracker *t, const struct segment *current)
{
	struct segment *s, *next;

	advance_horizon(t, current);
	TAILQ_FOREACH_SAFE(s, &t->segments, link, next) {
		if (s->gone && s != current) {
			segment_remove(&t->segments, s);
		} else if (is_held_only_here(s) && segment_is_sent(s) && segment_is_finished(s)) {
			logfile_close(&s->file);
			t->stale = true;
		}
	}
}

void
tracker_free(struct tracker *t)
{
	while (!TAILQ_EMPTY(&t->segments))
		segment_remove(&t->segments, TAILQ_FIRST(&t->segments));
	listing_free(&t->listing);
	fileset_free(&t->set);
	if (t->watch.fd != -1)
		close(t->watch.fd);
}
