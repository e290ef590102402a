/* SPDX-License-Identifier: MIT */
/* See segment.h. */

#include <errno.h>
#include <stdlib.h>
#include <time.h>

#include "follow/segment.h"
#include "tool/tool.h"

/* Seconds without a change after which a rotated file is finished: if the writer has moved on, and if not. */
enum { QUIET_WITH_SUCCESSOR = 5, QUIET_ALONE = 60 };

struct segment *
segment_append(struct segments *list)
{
	struct segment *segment = calloc(1, sizeof *segment);

	if (segment == NULL)
		tool_fail(EX_OSERR, "cannot follow a file: out of memory");
	TAILQ_INSERT_TAIL(list, segment, link);
	return segment;
}

struct segment *
segment_newest(const struct segments *list)
{
	return TAILQ_LAST(list, segments);
}

void
segment_remove(struct segments *list, struct segment *segment)
{
	TAILQ_REMOVE(list, segment, link);
	logfile_close(&segment->file);
	free(segment->path);
	free(segment);
}

bool
segment_refresh(struct segment *segment)
{
	struct fingerprint *fp = &segment->fingerprint;
	struct logfile *file = &segment->file;

	if (!file->open || file->compressed)
		return true;
	if (!logfile_stat(file) || !fingerprint_matches(fp, file) || !fingerprint_extend(fp, file)) {
		logfile_close(file);
		return false;
	}
	if (logfile_same_inode(&file->info, &segment->seen))
		segment->seen = file->info;
	if (segment->read_offset < fp->head.offset)
		segment->read_offset = segment->confirmed.offset = fp->head.offset;
	return true;
}

bool
segment_has_unread(const struct segment *segment)
{
	if (!segment->file.open || segment->fingerprint.head.len == 0)
		return false;
	return segment->file.compressed ? !segment->exhausted : segment->file.info.size > segment->read_offset;
}

static ssize_t
read_compressed(struct segment *segment, char *buffer, size_t len)
{
	struct logfile *file = &segment->file;
	ssize_t n = logfile_verify(file) ? logfile_try_read(file, buffer, len, segment->read_offset) : -1;
	int error = errno;

	if (n == 0 || (n == -1 && error == EBADMSG)) {
		segment->exhausted = true;
		logfile_end_stream(file);
	}
	errno = error;
	return n;
}

/* The fingerprint is checked after the read: at any time before, the file may have been truncated and refilled. */
static ssize_t
read_plain(struct segment *segment, char *buffer, size_t len)
{
	ssize_t n = logfile_read(&segment->file, buffer, len, segment->read_offset);

	if (n == -1 || segment_refresh(segment))
		return n;
	errno = ESTALE;
	return -1;
}

ssize_t
segment_read(struct segment *segment, char *buffer, size_t len)
{
	ssize_t n = segment->file.compressed ? read_compressed(segment, buffer, len) : read_plain(segment, buffer, len);

	if (n > 0) {
		fingerprint_advance(&segment->fingerprint, buffer, (size_t)n, segment->read_offset);
		segment->read_offset += (uint64_t)n;
	}
	return n;
}

bool
segment_is_sent(const struct segment *segment)
{
	return !segment_has_unread(segment) && segment->confirmed.offset >= segment->read_offset;
}

bool
segment_has_successor(const struct segment *segment)
{
	while ((segment = TAILQ_NEXT(segment, link)) != NULL)
		if (segment->fingerprint.head.len > 0)
			return true;
	return false;
}

/* By the time of the last change of the inode, so that the rotation itself counts. */
bool
segment_is_finished(const struct segment *segment)
{
	int64_t quiet = llabs(time(NULL) - segment->file.info.ctime_ns / NS_PER_SECOND);

	if (segment->live)
		return false;
	return segment->sealed || segment->gone ||
	    quiet >= (segment_has_successor(segment) ? QUIET_WITH_SUCCESSOR : QUIET_ALONE);
}
