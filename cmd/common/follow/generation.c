/* SPDX-License-Identifier: MIT */
/* See generation.h. */

#include <sys/param.h>

#include <errno.h>
#include <stdlib.h>
#include <time.h>

#include "follow/generation.h"
#include "tool/tool.h"

/* Seconds without a change until a rotated file counts as complete: if a newer file has content, and if none has. */
enum { QUIET_WITH_SUCCESSOR = 5, QUIET_ALONE = 60 };

struct generation *
generation_append(struct generations *list)
{
	struct generation *g = tool_allocated(calloc(1, sizeof *g));

	TAILQ_INSERT_TAIL(list, g, link);
	return g;
}

struct generation *
generation_newest(const struct generations *list)
{
	return TAILQ_LAST(list, generations);
}

void
generation_remove(struct generations *list, struct generation *g)
{
	TAILQ_REMOVE(list, g, link);
	logfile_close(&g->file);
	free(g->path);
	free(g);
}

bool
generation_refresh(struct generation *g)
{
	struct fingerprint *fp = &g->fingerprint;
	struct logfile *file = &g->file;

	if (!file->open || file->compressed)
		return true;
	if (!logfile_stat(file) || !fingerprint_matches(fp, file) || !fingerprint_extend(fp, file)) {
		logfile_close(file);
		return false;
	}
	if (logfile_same_inode(&file->info, &g->seen))
		g->seen = file->info;
	if (g->read_offset < fp->head.offset)
		g->read_offset = g->confirmed.offset = fp->head.offset;
	return true;
}

bool
generation_has_unread(const struct generation *g)
{
	if (!g->file.open || g->fingerprint.head.len == 0)
		return false;
	return g->file.compressed ? !g->exhausted : g->file.info.size > g->read_offset;
}

static ssize_t
read_compressed(struct generation *g, char *buffer, size_t len)
{
	struct logfile *file = &g->file;
	ssize_t n = logfile_verify(file) ? logfile_try_read(file, buffer, len, g->read_offset) : -1;
	int error = errno;

	if (n == 0 || (n == -1 && error == EBADMSG)) {
		g->exhausted = true;
		logfile_end_stream(file);
	} else if (n == -1 && error == ESTALE) {	/* A stale handle never recovers, but a scan opens the name. */
		logfile_close(file);
	}
	errno = error;
	return n;
}

/* The file's identity is checked after the read, because it may be truncated and refilled at any time before. */
static ssize_t
read_plain(struct generation *g, char *buffer, size_t len)
{
	ssize_t n = logfile_read(&g->file, buffer, len, g->read_offset);

	if (n == -1 || generation_refresh(g))
		return n;
	errno = ESTALE;
	return -1;
}

ssize_t
generation_read(struct generation *g, char *buffer, size_t len)
{
	ssize_t n = g->file.compressed ? read_compressed(g, buffer, len) : read_plain(g, buffer, len);

	if (n > 0) {
		fingerprint_advance(&g->fingerprint, buffer, (size_t)n, g->read_offset);
		g->read_offset += (uint64_t)n;
	}
	return n;
}

void
generation_sync(struct generation *g)
{
	struct file_info now = g->file.info;

	if (!g->file.open || now.deleted)
		return;
	/* The fingerprint's head is read after the file's status, so it can reach beyond that size. */
	now.size = MAX(now.size, fingerprint_end(&g->fingerprint));
	if (!logfile_same_inode(&now, &g->synced) || now.size != g->synced.size)
		logfile_sync(&g->file);
	g->synced = now;
}

bool
generation_is_sent(const struct generation *g)
{
	return !generation_has_unread(g) && g->confirmed.offset >= g->read_offset;
}

bool
generation_has_successor(const struct generation *g)
{
	while ((g = TAILQ_NEXT(g, link)) != NULL)
		if (g->fingerprint.head.len > 0)
			return true;
	return false;
}

/* The quiet time is measured from the ctime, so that it starts no earlier than the rename that rotated the file. */
bool
generation_is_finished(const struct generation *g)
{
	int64_t quiet = llabs(time(NULL) - g->file.info.ctime_ns / NS_PER_SECOND);

	if (g->live)
		return false;
	return g->sealed || g->gone || quiet >= (generation_has_successor(g) ? QUIET_WITH_SUCCESSOR : QUIET_ALONE);
}
