/* SPDX-License-Identifier: MIT */
/* See rewrite.h. */

#include <sys/param.h>

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <rmq.h>

#include "follow/rewrite.h"
#include "tool/tool.h"

enum {
	SAVE_SECONDS = 2,		/* without a change, after which a file counts as saved */
	SEARCHED_BYTES = 64 * 1024	/* at the end of the new file, for the last line that was read */
};

struct replacement {
	struct segment	*segment;	/* that was live */
	struct candidate *backup;	/* its file under a name such as app.log~, or NULL */
	struct logfile	*old;		/* its file, wherever that is */
	struct candidate *heir;		/* the new file with its name, or NULL */
};

static bool
find_replacement(struct scan *scan, struct segment *s, struct replacement *r)
{
	if (s == NULL || !s->live || s->fingerprint.head.len == 0)
		return false;
	*r = (struct replacement){ .segment = s, .backup = scan_find(scan, s), .heir = scan->live };
	r->old = r->backup != NULL ? &r->backup->file : &s->file;
	if (r->backup != NULL && (r->backup->entry->kind != LISTING_SIMILAR || r->backup->entry->former_target != 0))
		return false;
	if (!r->old->open || r->old->compressed)
		return false;
	return r->heir == NULL || (r->heir->is_new && !r->heir->file.compressed &&
	    (s->path == NULL || strcmp(s->path, r->heir->entry->path) == 0));
}

static bool
changed_recently(const struct logfile *file)
{
	return llabs(time(NULL) - file->info.ctime_ns / NS_PER_SECOND) < SAVE_SECONDS;
}

/* A writer that still has the old file open renews its ctime for ever. */
static bool
may_be_saving(const struct logfile *old, int64_t deferred_at)
{
	return changed_recently(old) && (deferred_at == 0 || (rmq_now() - deferred_at) / 1000 < SAVE_SECONDS);
}

/*
 * The backup of a file that was not open can be deleted during a scan, or be taken for an older segment that had the
 * same inode.  The segment is then in no file until the new one is complete.
 */
static bool
may_reappear(const struct scan *scan, const struct segment *s, int64_t deferred_at)
{
	if (s == NULL || !s->live || s->file.open || scan_find(scan, s) != NULL)
		return false;
	for (const struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++)
		if (c->file.open && fingerprint_heads_agree(&s->fingerprint, &c->fingerprint) &&
		    may_be_saving(&c->file, deferred_at))
			return true;
	return false;
}

static bool
begins_with(struct logfile *whole, struct logfile *part, const struct fingerprint *part_fingerprint)
{
	return fingerprint_matches(part_fingerprint, whole) && logfile_is_prefix(part, whole, 0);
}

/* Short generations can be equal by chance, so the old file must also have been discarded. */
static bool
is_same_log(const struct replacement *r, uint64_t common)
{
	const char *tilde = r->backup != NULL ? strrchr(r->backup->entry->path, '~') : NULL;

	return common > MAX_BANNER_BYTES || r->old->info.deleted || (tilde != NULL && tilde[1] == '\0');
}

/* The old file becomes a segment of its own, of which only what the new one lacks is sent. */
static void
continue_in_heir(const struct scan *scan, const struct replacement *r, struct segments *segments, uint64_t common)
{
	struct segment *s = r->segment, *rest = segment_append(segments);

	TAILQ_REMOVE(segments, rest, link);
	TAILQ_INSERT_BEFORE(s, rest, link);
	rest->fingerprint = s->fingerprint;
	rest->seen = r->old->info;
	rest->confirmed = s->confirmed;
	rest->read_offset = rest->confirmed.offset = common;
	rest->file = s->file;
	rest->path = s->path;
	s->file = (struct logfile){ .open = false };
	s->path = NULL;
	if (r->backup != NULL)
		scan_assign(scan, r->backup, rest);
	scan_assign(scan, r->heir, s);
	r->heir->is_new = false;
}

static bool
has_same_first_line(const struct sample *a, const struct sample *b)
{
	const unsigned char *newline = memchr(a->bytes, '\n', a->len);
	size_t len = newline != NULL ? (size_t)(newline + 1 - a->bytes) : a->len;

	return b->len >= len && memcmp(a->bytes, b->bytes, len) == 0;
}

static bool
has_last_line(struct logfile *file, const struct sample *tail)
{
	static char end[SEARCHED_BYTES];
	ssize_t n = logfile_read(file, end, sizeof end, file->info.size - MIN(file->info.size, sizeof end));
	size_t start = tail->len > 0 ? tail->len - 1 : 0;

	while (start > 0 && tail->bytes[start - 1] != '\n')
		start--;
	start -= start > 0;
	return n > 0 && tail->len > 0 && memmem(end, (size_t)n, tail->bytes + start, tail->len - start) != NULL;
}

static void
warn_if_sent_again(const struct replacement *r)
{
	const struct fingerprint *fp = &r->segment->fingerprint;

	if (has_same_first_line(&fp->head, &r->heir->fingerprint.head) || has_last_line(&r->heir->file, &fp->tail))
		tool_warn("warning: '%s' was replaced by a file with some of the same lines, as by an editor; "
		    "it is sent again from byte %ju", r->heir->entry->path, (uintmax_t)r->heir->sent);
}

bool
rewrite_detect(struct scan *scan, struct segments *segments, int64_t deferred_at)
{
	struct replacement r;
	uint64_t common;
	bool is_prefix;

	if (!find_replacement(scan, segment_newest(segments), &r))
		return !may_reappear(scan, segment_newest(segments), deferred_at);
	if (r.heir == NULL)
		return !may_be_saving(r.old, deferred_at);
	is_prefix = begins_with(r.old, &r.heir->file, &r.heir->fingerprint);
	/* If it is no prefix, the new file may have grown since its size was read. */
	common = is_prefix ? MIN(r.old->info.size, r.heir->file.info.size) : r.old->info.size;
	if (is_prefix && common < r.old->info.size && changed_recently(&r.heir->file))
		return false;
	if (fingerprint_matches(&r.segment->fingerprint, &r.heir->file) && is_same_log(&r, common) &&
	    (is_prefix || logfile_is_prefix(r.old, &r.heir->file, 0))) {
		continue_in_heir(scan, &r, segments, common);
		return true;
	}
	if (r.backup != NULL && may_be_saving(r.old, deferred_at))
		return false;
	if (is_prefix && common > MAX_BANNER_BYTES)	/* the writer went on after the editor had loaded the file */
		r.heir->sent = MIN(common, r.segment->confirmed.offset);
	if (r.heir->sent < r.heir->file.info.size)
		warn_if_sent_again(&r);
	return true;
}
