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
	SAVE_SECONDS = 2,		/* a file unchanged for this long counts as completely saved */
	SEARCHED_BYTES = 64 * 1024	/* how much of a new file's end is searched for the last line read */
};

struct replacement {
	struct generation *generation;	/* the log generation that was being written */
	struct candidate *backup;	/* the old file under a name such as app.log~, or NULL */
	struct logfile	*old;		/* the old file, whether renamed or deleted */
	struct candidate *rewritten;	/* the new file under the log's name, or NULL */
};

static bool
find_replacement(struct dirscan *scan, struct generation *g, struct replacement *r)
{
	if (g == NULL || !g->live || g->fingerprint.head.len == 0)
		return false;
	*r = (struct replacement){ .generation = g, .backup = dirscan_find(scan, g), .rewritten = scan->live };
	r->old = r->backup != NULL ? &r->backup->file : &g->file;
	if (r->backup != NULL && (r->backup->entry->kind != LISTING_SIMILAR || r->backup->entry->former_target != 0))
		return false;
	if (!r->old->open || r->old->compressed)
		return false;
	return r->rewritten == NULL || (r->rewritten->is_new && !r->rewritten->file.compressed &&
	    (g->path == NULL || strcmp(g->path, r->rewritten->entry->path) == 0));
}

static bool
changed_recently(const struct logfile *file)
{
	return llabs(time(NULL) - file->info.ctime_ns / NS_PER_SECOND) < SAVE_SECONDS;
}

/* Whether an editor may still be saving.  The wait is limited, as a writer can renew the old file's ctime for ever. */
static bool
may_be_saving(const struct logfile *old, int64_t deferred_at)
{
	return changed_recently(old) && (deferred_at == 0 || (rmq_now() - deferred_at) / 1000 < SAVE_SECONDS);
}

/*
 * Whether a live generation that matches no file may match one soon, because an editor is still saving the log: a file
 * that has just changed begins with the same bytes.  The old file cannot help here.  We do not have it open, and the
 * editor's backup of it was deleted during the scan, or was taken for an older file that once had its inode.
 */
static bool
may_reappear(const struct dirscan *scan, const struct generation *g, int64_t deferred_at)
{
	if (g == NULL || !g->live || g->file.open || dirscan_find(scan, g) != NULL)
		return false;
	for (const struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++)
		if (c->file.open && fingerprint_heads_agree(&g->fingerprint, &c->fingerprint) &&
		    may_be_saving(&c->file, deferred_at))
			return true;
	return false;
}

static bool
begins_with(struct logfile *whole, struct logfile *part, const struct fingerprint *part_fingerprint)
{
	return fingerprint_matches(part_fingerprint, whole) && logfile_is_prefix(part, whole, 0);
}

/* Short log files can be equal by chance, so for those the old file must also be deleted or have a backup's name. */
static bool
is_same_log(const struct replacement *r, uint64_t common)
{
	const char *tilde = r->backup != NULL ? strrchr(r->backup->entry->path, '~') : NULL;

	return common > MAX_BANNER_BYTES || r->old->info.deleted || (tilde != NULL && tilde[1] == '\0');
}

/* Continues reading in the new file.  The old file is tracked separately, to send only what the new one lacks. */
static void
continue_in_new_file(const struct dirscan *scan, const struct replacement *r, struct generations *generations,
    uint64_t common)
{
	struct generation *g = r->generation, *rest = generation_append(generations);

	TAILQ_REMOVE(generations, rest, link);
	TAILQ_INSERT_BEFORE(g, rest, link);
	rest->fingerprint = g->fingerprint;
	rest->seen = r->old->info;
	rest->confirmed = g->confirmed;
	rest->read_offset = rest->confirmed.offset = common;
	rest->file = g->file;
	rest->path = g->path;
	g->file = (struct logfile){ .open = false };
	g->path = NULL;
	if (r->backup != NULL)
		dirscan_assign(scan, r->backup, rest);
	dirscan_assign(scan, r->rewritten, g);
	r->rewritten->is_new = false;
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
	const struct fingerprint *fp = &r->generation->fingerprint;

	if (has_same_first_line(&fp->head, &r->rewritten->fingerprint.head) ||
	    has_last_line(&r->rewritten->file, &fp->tail))
		tool_warn("warning: '%s' was replaced by a file with some of the same lines, as by an editor; "
		    "it is sent again from byte %ju", r->rewritten->entry->path, (uintmax_t)r->rewritten->sent);
}

bool
rewrite_detect(struct dirscan *scan, struct generations *generations, int64_t deferred_at)
{
	struct replacement r;
	uint64_t common;
	bool is_prefix;

	if (!find_replacement(scan, generation_newest(generations), &r))
		return !may_reappear(scan, generation_newest(generations), deferred_at);
	if (r.rewritten == NULL)
		return !may_be_saving(r.old, deferred_at);
	is_prefix = begins_with(r.old, &r.rewritten->file, &r.rewritten->fingerprint);
	/*
	 * `common' is the length that both files may share.  If the new file is not a prefix of the old one, its
	 * recorded size is not used, as it may have grown since.
	 */
	common = is_prefix ? MIN(r.old->info.size, r.rewritten->file.info.size) : r.old->info.size;
	if (is_prefix && common < r.old->info.size && changed_recently(&r.rewritten->file))
		return false;
	if (fingerprint_matches(&r.generation->fingerprint, &r.rewritten->file) && is_same_log(&r, common) &&
	    (is_prefix || logfile_is_prefix(r.old, &r.rewritten->file, 0))) {
		continue_in_new_file(scan, &r, generations, common);
		return true;
	}
	if (r.backup != NULL && may_be_saving(r.old, deferred_at))
		return false;
	/* The new file is a prefix of the old one if the log grew after the editor had loaded it. */
	if (is_prefix && common > MAX_BANNER_BYTES)
		r.rewritten->sent = MIN(common, r.generation->confirmed.offset);
	if (r.rewritten->sent < r.rewritten->file.info.size)
		warn_if_sent_again(&r);
	return true;
}
