/* SPDX-License-Identifier: MIT */
/* See logfile.h. */

#include <sys/param.h>

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "follow/logfile.h"
#include "tool/compression.h"
#include "tool/disk.h"
#include "tool/gzip.h"

enum { BLOCK = 16 * 1024, BLOCKS_PER_TRY = 64, COMPARED_BYTES = 1 << 20 };

static int64_t
nanoseconds(struct timespec t)
{
	return MAX(0, MIN(t.tv_sec, INT64_MAX / NS_PER_SECOND - 1)) * NS_PER_SECOND + t.tv_nsec;
}

struct file_info
logfile_info(const struct stat *st)
{
	return (struct file_info){
		.device = (uint64_t)st->st_dev,
		.inode = st->st_ino,
		.size = (uint64_t)st->st_size,
		.mtime_ns = nanoseconds(st->st_mtim),
		.ctime_ns = nanoseconds(st->st_ctim),
		.deleted = st->st_nlink == 0,
	};
}

bool
logfile_same_inode(const struct file_info *a, const struct file_info *b)
{
	return a->device == b->device && a->inode == b->inode;
}

int
logfile_compare_inodes(const struct file_info *a, const struct file_info *b)
{
	if (a->device != b->device)
		return a->device < b->device ? -1 : 1;
	return (a->inode > b->inode) - (a->inode < b->inode);
}

static int
open_path(const char *path)
{
	return open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK);
}

/*
 * Returns the file's descriptor, which is opened by name if necessary, for release(); or -1 with errno.  To detect a
 * reused inode, a compressed file's mtime is compared here; callers check a plain file by its content.
 */
static int
acquire(const struct logfile *file)
{
	struct file_info now = { .inode = 0 };
	struct stat st;
	int fd;

	if (file->reopen_path == NULL)
		return file->fd;
	if ((fd = open_path(file->reopen_path)) == -1 && errno != ENOENT && errno != ENOTDIR)
		return -1;
	if (fd != -1 && fstat(fd, &st) == 0)
		now = logfile_info(&st);
	if (logfile_same_inode(&now, &file->info) && (!file->compressed || now.mtime_ns == file->info.mtime_ns))
		return fd;
	if (fd != -1)
		close(fd);
	errno = ESTALE;
	return -1;
}

static void
release(const struct logfile *file, int fd)
{
	int error = errno;

	if (fd != -1 && fd != file->fd)
		close(fd);
	errno = error;
}

static ssize_t
read_raw(const struct logfile *file, void *buffer, size_t len, uint64_t offset)
{
	int fd = acquire(file);
	ssize_t n = fd != -1 ? pread(fd, buffer, len, (off_t)offset) : -1;

	release(file, fd);
	return n;
}

/* Reads the uncompressed size in a gzip trailer: https://www.rfc-editor.org/rfc/rfc1952#section-2.3.1 */
static bool
read_trailer_size(int fd, off_t file_size, uint64_t *size)
{
	unsigned char b[4];
	ssize_t n = file_size >= (off_t)sizeof b ? pread(fd, b, sizeof b, file_size - (off_t)sizeof b) : 0;

	*size = n == sizeof b ? b[0] | (uint64_t)b[1] << 8 | (uint64_t)b[2] << 16 | (uint64_t)b[3] << 24 : 0;
	return n != -1;
}

bool
logfile_stat(struct logfile *file)
{
	int fd = acquire(file);
	struct stat st;
	bool ok = fd != -1 && fstat(fd, &st) == 0;

	if (ok)
		file->info = logfile_info(&st);
	if (ok && file->compressed)
		ok = read_trailer_size(fd, st.st_size, &file->info.size);
	release(file, fd);
	return ok;
}

void
logfile_sync(const struct logfile *file)
{
	int fd = acquire(file);

	if (fd != -1)
		(void)disk_sync_data(fd);
	release(file, fd);
}

bool
logfile_open(struct logfile *file, const char *path)
{
	int fd = open_path(path);

	*file = (struct logfile){ .open = fd != -1, .fd = fd };
	if (file->open && !logfile_stat(file))
		logfile_close(file);
	return file->open;
}

void
logfile_drop_fd(struct logfile *file, const char *path)
{
	if (file->reopen_path != NULL || (file->reopen_path = strdup(path)) == NULL)
		return;
	logfile_end_stream(file);
	close(file->fd);
	file->fd = -1;
}

void
logfile_regain_fd(struct logfile *file)
{
	if ((file->fd = acquire(file)) == -1)
		return;
	free(file->reopen_path);
	file->reopen_path = NULL;
}

bool
logfile_detect_format(struct logfile *file)
{
	char start[COMPRESSION_SIGNATURE_MAX];
	ssize_t n = read_raw(file, start, sizeof start, 0);

	if (n == -1)
		return false;
	file->compressed = compression_has_gzip_magic(start, (size_t)n);
	if (!file->compressed && compression_problem(start, (size_t)n) != NULL) {
		errno = ENOTSUP;
		return false;
	}
	return logfile_stat(file);
}

int64_t
logfile_birth_ns(const struct logfile *file)
{
	int64_t birth_ns = 0;
#if defined(STATX_BTIME)
	int fd = acquire(file);
	struct statx st;

	if (fd != -1 && statx(fd, "", AT_EMPTY_PATH, STATX_BTIME, &st) == 0 && (st.stx_mask & STATX_BTIME) != 0)
		birth_ns = nanoseconds((struct timespec){ .tv_sec = st.stx_btime.tv_sec,
		    .tv_nsec = st.stx_btime.tv_nsec });
	release(file, fd);
#else
	(void)file;
#endif
	return birth_ns;
}

static bool
start_stream(struct logfile *file)
{
	int fd;

	logfile_end_stream(file);
	if (file->reopen_path != NULL)
		fd = acquire(file);
	else
		fd = lseek(file->fd, 0, SEEK_SET) == -1 ? -1 : fcntl(file->fd, F_DUPFD_CLOEXEC, 0);
	if (fd == -1)
		return false;
	if ((file->stream = gzip_open(fd)) == NULL) {
		close(fd);
		errno = ENOMEM;
	}
	return file->stream != NULL;
}

static ssize_t
read_stream(struct logfile *file, void *buffer, size_t len)
{
	ssize_t n = gzip_read(file->stream, buffer, len);

	if (n > 0)
		file->stream_offset += (uint64_t)n;
	else
		file->has_extra_bytes = gzip_result(file->stream) == GZIP_EXTRA_BYTES;
	return n;
}

ssize_t
logfile_try_read(struct logfile *file, void *buffer, size_t len, uint64_t offset)
{
	if (!file->compressed)
		return read_raw(file, buffer, len, offset);
	if ((file->stream == NULL || offset < file->stream_offset) && !start_stream(file))
		return -1;
	for (int i = 0; i < BLOCKS_PER_TRY; i++) {
		static char skipped[BLOCK];
		ssize_t n;

		if (file->stream_offset == offset)
			return read_stream(file, buffer, len);
		if ((n = read_stream(file, skipped, (size_t)MIN(offset - file->stream_offset, BLOCK))) <= 0)
			return n;
	}
	errno = EAGAIN;
	return -1;
}

ssize_t
logfile_read(struct logfile *file, void *buffer, size_t len, uint64_t offset)
{
	ssize_t n;

	while ((n = logfile_try_read(file, buffer, len, offset)) == -1 && errno == EAGAIN)
		continue;
	return n;
}

/* Damaged data can decompress to bytes that were never written, which only the checksum at its end reveals. */
bool
logfile_verify(struct logfile *file)
{
	char byte;

	if (!file->verified)
		file->verified = logfile_try_read(file, &byte, 1, UINT64_MAX) == 0 ||
		    (errno == EBADMSG && gzip_result(file->stream) == GZIP_TRUNCATED);
	return file->verified;
}

bool
logfile_is_prefix(struct logfile *part, struct logfile *whole, uint64_t from)
{
	char ours[BLOCK], theirs[BLOCK];
	ssize_t n;

	if (!part->compressed && part->info.size > from + COMPARED_BYTES)
		from = part->info.size - COMPARED_BYTES;
	for (; (n = logfile_read(part, ours, BLOCK, from)) > 0; from += (uint64_t)n)
		if (logfile_read(whole, theirs, (size_t)n, from) != n || memcmp(ours, theirs, (size_t)n) != 0)
			break;
	logfile_end_stream(part);
	return n <= 0;
}

void
logfile_end_stream(struct logfile *file)
{
	gzip_close(file->stream);
	file->stream = NULL;
	file->stream_offset = 0;
}

void
logfile_close(struct logfile *file)
{
	logfile_end_stream(file);
	if (file->open && file->fd != -1)
		close(file->fd);
	free(file->reopen_path);
	file->reopen_path = NULL;
	file->open = false;
}

/* A second of slack is allowed, because time() can lag behind the clock that stamps files. */
bool
logfile_is_future(int64_t time_ns)
{
	return time_ns / NS_PER_SECOND > time(NULL) + 1;
}
