/* SPDX-License-Identifier: MIT */
/* See tracker.h. */

#include <sys/param.h>

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "follow/scan.h"
#include "follow/tracker.h"
#include "tool/tool.h"

enum { KEPT_SEGMENTS = 8, MIN_HORIZON_AGE = 5 };	/* a count; seconds */

void
tracker_init(struct tracker *t, const char *path)
{
	*t = (struct tracker){ .path = path, .history_ns = INT64_MAX, .stale = true };
	TAILQ_INIT(&t->segments);
}

static bool
live_file_was_replaced(const struct tracker *t)
{
	const struct segment *last = TAILQ_LAST(&t->segments, segments);
	bool had_live = last != NULL && last->live;
	struct file_info info;
	struct stat st;

	if (stat(t->path, &st) == -1)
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

void
tracker_check(struct tracker *t)
{
	struct segment *s;

	TAILQ_FOREACH(s, &t->segments, link)
		if (s->file.open && !s->file.compressed && was_modified(&s->file) && !segment_refresh(s))
			t->stale = true;
	if (live_file_was_replaced(t))
		t->stale = true;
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
attach(struct tracker *t, struct segment *s, struct candidate *c)
{
	bool live = c->entry->kind == LISTING_LIVE;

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
	if (!segment_refresh(s))
		t->stale = true;
}

/* Returns true if it reported a loss. */
static bool
detach(struct tracker *t, struct segment *s)
{
	bool lost = !s->file.open && s->fingerprint.head.len > 0 && (s->live || s->read_offset < s->seen.size);

	if (lost)
		tool_warn("warning: '%s' was truncated or rotated, and its old content is in no readable file "
		    "beside it; any lines after byte %ju cannot be recovered", t->path, (uintmax_t)s->read_offset);
	s->gone = !s->file.open;
	t->changed = t->changed || s->live || s->gone;
	s->live = s->listed = false;
	return lost;
}

static void
add_segment(struct tracker *t, struct candidate *c, bool is_history)
{
	struct segment *s = segment_append(&t->segments);

	s->fingerprint = c->fingerprint;
	s->seen = c->file.info;
	s->read_offset = s->confirmed.offset = is_history ? s->seen.size : s->fingerprint.head.offset;
	c->segment = s;
	t->changed = true;
	attach(t, s, c);
}

/* With a checkpoint from a run without --follow, history ends at the file that it describes. */
static void
add_new_segments(struct tracker *t, struct scan *scan)
{
	bool past_known = false;

	for (struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++) {
		past_known = past_known || c->segment != NULL;
		if (c->is_new)
			add_segment(t, c, c != scan->live && !past_known && c->file.info.mtime_ns <= t->history_ns);
	}
	if (scan->live != NULL && scan->live->segment != NULL) {
		TAILQ_REMOVE(&t->segments, scan->live->segment, link);
		TAILQ_INSERT_TAIL(&t->segments, scan->live->segment, link);
	}
}

/* Only a sibling that is newer than every known segment can have lines that were not seen. */
static void
report_unreadable(struct tracker *t, const struct scan *scan)
{
	int64_t known_ns = MAX(t->reported_ns, t->history_ns);
	const struct segment *s;

	TAILQ_FOREACH(s, &t->segments, link)
		known_ns = MAX(known_ns, s->seen.mtime_ns);
	for (const struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++) {
		const struct listing_entry *e = c->entry;
		bool unreadable = c->error != 0 && e->info.size > 0 && e->kind != LISTING_SIMILAR;

		if (unreadable && (c == scan->live ? !t->live_unreadable : e->info.mtime_ns > known_ns)) {
			tool_warn("warning: cannot read '%s': %s; its lines are not sent", e->path,
			    c->error == EACCES ? strerror(c->error) : "not in gzip format, or damaged");
			t->reported_ns = e->info.mtime_ns;
		}
		if (c == scan->live)
			t->live_unreadable = unreadable;
	}
}

/* If every known file has expired, so may others that were never seen. */
static bool
may_have_gap(const struct tracker *t, const struct scan *scan)
{
	const struct segment *s;
	bool expired = false;

	TAILQ_FOREACH(s, &t->segments, link) {
		if (s->fingerprint.head.len > 0 && (!s->gone || s->path != NULL))
			return false;
		expired = expired || s->fingerprint.head.len > 0;
	}
	return expired && scan->count > 0 && scan->candidates[0].is_new && scan->candidates != scan->live;
}

static void
apply(struct tracker *t, struct scan *scan)
{
	struct segment *s;
	bool lost = false;

	t->stale = false;
	report_unreadable(t, scan);
	TAILQ_FOREACH(s, &t->segments, link) {
		struct candidate *c = scan_find(scan, s);

		if (c != NULL)
			attach(t, s, c);
		else if (!s->gone && detach(t, s))
			lost = true;
	}
	if (!lost && may_have_gap(t, scan))
		tool_warn("warning: no file that the checkpoint knows is left; lines older than '%s' may be missing",
		    scan->candidates[0].entry->path);
	add_new_segments(t, scan);
	t->history_ns = 0;
}

/* Returns 0 or an errno. */
static int
reconcile(struct tracker *t, const struct listing *listing)
{
	struct listing after = { .count = 0 };
	struct scan scan;
	int error = scan_open(&scan, listing) ? 0 : errno;

	if (error == 0) {
		scan_match(&scan, &t->segments);
		if (!listing_read(&after, t->path, t->horizon_ns))
			error = errno;
		else if (!scan_is_consistent(&scan, listing, &after))
			error = EAGAIN;
		else
			apply(t, &scan);
	}
	listing_free(&after);
	scan_close(&scan);
	return error;
}

bool
tracker_scan(struct tracker *t)
{
	struct listing listing;
	int error = listing_read(&listing, t->path, t->horizon_ns) ? 0 : errno;

	if (error == 0 && (t->stale || !listing_unchanged(&t->listing, &listing)))
		error = reconcile(t, &listing);
	listing_free(&t->listing);
	t->listing = listing;
	if (error != 0)
		t->stale = error != ENOENT;	/* a missing directory may yet be mounted, so nothing is given up */
	errno = error;
	return error == 0 || error == EAGAIN || error == ENOENT;
}

/* Moves the horizon to the oldest segment, if that and all of the same age can be forgotten. */
static bool
advance_horizon(struct tracker *t, const struct segment *current)
{
	int64_t oldest_ns = INT64_MAX;
	struct segment *s, *next;
	size_t count = 0;

	TAILQ_FOREACH(s, &t->segments, link) {
		oldest_ns = MIN(oldest_ns, s->seen.mtime_ns);
		count++;
	}
	if (count <= KEPT_SEGMENTS || oldest_ns / NS_PER_SECOND > time(NULL) - MIN_HORIZON_AGE)
		return false;
	TAILQ_FOREACH(s, &t->segments, link)
		if (s->seen.mtime_ns == oldest_ns &&
		    (s == current || s->live || !s->listed || s->file.info.deleted || !segment_is_sent(s)))
			return false;
	TAILQ_FOREACH_SAFE(s, &t->segments, link, next)
		if (s->seen.mtime_ns == oldest_ns)
			segment_remove(&t->segments, s);
	t->horizon_ns = MAX(t->horizon_ns, oldest_ns);
	return true;
}

void
tracker_prune(struct tracker *t, const struct segment *current)
{
	struct segment *s, *next;

	while (advance_horizon(t, current))
		t->changed = true;
	TAILQ_FOREACH_SAFE(s, &t->segments, link, next) {
		bool held_open = s->file.open && (!s->listed || s->file.info.deleted);

		if (s->gone && s != current) {
			segment_remove(&t->segments, s);
		} else if (held_open && segment_is_sent(s) && segment_is_finished(s)) {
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
}
