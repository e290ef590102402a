/* SPDX-License-Identifier: MIT */
/* See backup/backup.h. */
#include <sys/param.h>
#include <sys/statvfs.h>

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "backup/backup.h"
#include "tool/disk.h"
#include "tool/named.h"

enum {
	RESERVE_DIVISOR = 20,
	MAX_RESERVE = 1 << 30,
	EXEMPT_BYTES = 1 << 20,
	MEASURE_EVERY = 1 << 20,	/* bytes */
	COPY_BYTES = 64 << 10
};

static const struct {
	const char	*name, *suffix;
	bool		 leaves_reserve;
	bool		 flushes;	/* at each sync, to outlast a kill where only a close stores a file */
} kinds[] = {
	[BACKUP_DISCARDED] = { "discarded", ".jsonl", .leaves_reserve = true },
	[BACKUP_UNSENT] = { "unsent", "", .leaves_reserve = true },
	[BACKUP_RESCUED] = { "rescued", ".jsonl", .flushes = true },
};

struct backup_record {
	const struct rmq_bytes *pieces;
	size_t		 count, len;
};

/* Keeps the first problem.  Returns false. */
static bool
fail(struct backup *b, const char *problem)
{
	if (!backup_has_failed(b))
		strlcpy(b->problem, problem, sizeof b->problem);
	return false;
}

/* A file system that states no size has no reserve to keep, and reports by itself when it is full. */
static bool
may_grow(struct backup *b, uint64_t size)
{
	struct statvfs fs;
	uint64_t available, reserve, usable;

	if (!kinds[b->kind].leaves_reserve || size <= MAX(b->allowed, EXEMPT_BYTES))
		return true;
	if (fstatvfs(b->fd, &fs) == -1)
		return fail(b, strerror(errno));
	available = (uint64_t)fs.f_bavail * fs.f_frsize;
	reserve = MIN((uint64_t)fs.f_blocks * fs.f_frsize / RESERVE_DIVISOR, MAX_RESERVE);
	usable = b->size + available - MIN(reserve, available);
	if (fs.f_blocks > 0 && size > usable)
		return fail(b, reserve < MAX_RESERVE ? "a backup must leave 5% of its disk free" :
		    "a backup must leave 1 GiB of its disk free");
	b->allowed = MIN(usable, size + MEASURE_EVERY);
	return true;
}

/* A cut record would be sent as a whole message, so it is taken out again. */
static bool
append(struct backup *b, struct backup_record r)
{
	if (!may_grow(b, b->size + r.len))
		return false;
	for (const struct rmq_bytes *piece = r.pieces; piece < r.pieces + r.count; piece++)
		if (disk_write(b->fd, piece->data, piece->len) < piece->len) {
			fail(b, strerror(errno));
			b->is_damaged = ftruncate(b->fd, (off_t)b->size) == -1;
			return false;
		}
	b->size += r.len;
	return true;
}

static bool
copy_records(const struct backup *from, struct backup *to)
{
	char bytes[COPY_BYTES];
	ssize_t n;

	for (; to->size < from->size; to->size += (uint64_t)n) {
		n = pread(from->fd, bytes, (size_t)MIN(sizeof bytes, from->size - to->size), (off_t)to->size);
		if (n <= 0 || disk_write(to->fd, bytes, (size_t)n) < (size_t)n)
			return fail(to, strerror(n == 0 ? EIO : errno));
	}
	return true;
}

static bool
create(struct backup *b)
{
	static_assert(sizeof kinds / sizeof *kinds == BACKUP_KINDS);
	b->fd = backup_folder_create(b->folder, kinds[b->kind].name, b->subject, kinds[b->kind].suffix, b->path);
	return (b->is_open = b->fd != -1);
}

/* Writes the earlier records and the new one to a later folder.  If none takes them, the old file stays as it is. */
static bool
append_elsewhere(struct backup *b, struct backup_record r)
{
	for (enum backup_folder folder = b->is_open ? b->folder + 1 : 0; folder < BACKUP_FOLDERS; folder++) {
		struct backup next = { b->kind, b->subject, .folder = folder };

		if (!create(&next))
			continue;
		if (may_grow(&next, b->size + r.len) && copy_records(b, &next) && append(&next, r)) {
			backup_remove(b);
			*b = next;
			return true;
		}
		fail(b, next.problem);
		backup_remove(&next);
	}
	b->lacks_folder = !backup_has_failed(b);
	return fail(b, strerror(errno));
}

bool
backup_add(struct backup *b, const struct rmq_bytes *pieces, size_t count)
{
	struct backup_record r = { pieces, count };

	for (size_t i = 0; i < count; i++)
		r.len += pieces[i].len;
	if (backup_has_failed(b))
		return false;
	return r.len == 0 || (b->is_open && append(b, r)) || (!b->was_synced && append_elsewhere(b, r));
}

static bool
fail_as_damaged(struct backup *b)
{
	b->is_damaged = true;
	return fail(b, strerror(errno));
}

bool
backup_sync(struct backup *b)
{
	if (!b->is_open)
		return b->size == 0;
	b->was_synced = true;
	if (disk_sync(b->fd) == DISK_FAILED || (kinds[b->kind].flushes && !disk_flush(b->fd)))
		return fail_as_damaged(b);
	errno = 0;
	if (named_is_linked(b->fd) || disk_is_failure(errno))
		return true;
	backup_remove(b);
	return fail(b, "its file was deleted");
}

bool
backup_close(struct backup *b)
{
	if (!b->is_open)
		return true;
	b->is_open = false;
	return close(b->fd) == 0 || fail_as_damaged(b);
}

void
backup_remove(struct backup *b)
{
	if (backup_exists(b))
		(void)unlink(b->path);
	if (b->is_open)
		close(b->fd);
	b->is_open = false;
	b->path[0] = '\0';
}
