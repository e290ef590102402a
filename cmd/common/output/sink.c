/* SPDX-License-Identifier: MIT */
/* See sink.h. */

#include <sys/socket.h>
#include <sys/stat.h>

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "output/sink.h"
#include "tool/disk.h"

/*
 * O_NONBLOCK belongs to the description, which other processes share: ours is
 * a new one.  What cannot be written to must not become writable by that.
 */
static int
open_again(int fd)
{
	char path[32];

	if ((fcntl(fd, F_GETFL) & O_ACCMODE) == O_RDONLY)
		return -1;
	snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	return open(path, O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
}

void
sink_open(struct output *out)
{
	struct stat st = { 0 };
	int own;

	if (fstat(out->fd, &st) == -1)	/* Only a file system can fail to answer, and a file needs the most care. */
		st.st_mode = S_IFREG;
	out->reader.is_socket = st.st_mode == (S_IFSOCK | S_IWUSR);	/* as ksh93 makes them for a pipeline */
	out->pipe = S_ISFIFO(st.st_mode) || out->reader.is_socket;
	out->appends = S_ISREG(st.st_mode) && (fcntl(out->fd, F_GETFL) & O_APPEND) != 0;
	if (S_ISREG(st.st_mode))
		out->kind = OUTPUT_FILE;
	else if (S_ISSOCK(st.st_mode))
		out->kind = OUTPUT_SOCKET;
	else if ((own = open_again(out->fd)) != -1) {
		out->fd = own;
		out->kind = OUTPUT_STREAM;
	} else
		out->kind = OUTPUT_SHARED;
}

static ssize_t
write_shared(int fd, const char *data, size_t len)
{
	struct pollfd p = { .fd = fd, .events = POLLOUT };

	if (poll(&p, 1, 0) == 0) {
		errno = EAGAIN;
		return -1;
	}
	return write(fd, data, len < PIPE_BUF ? len : PIPE_BUF);
}

/* Returns the lines at the start of `text' that fit into PIPE_BUF, or else its first line. */
static struct iovec
first_lines(struct iovec text)
{
	const char *data = text.iov_base, *newline;

	if (text.iov_len <= PIPE_BUF)
		return text;
	for (size_t len = PIPE_BUF; len > 0; len--)
		if (data[len - 1] == '\n')
			return (struct iovec){ text.iov_base, len };
	if ((newline = memchr(data, '\n', text.iov_len)) != NULL)
		text.iov_len = (size_t)(newline - data) + 1;
	return text;
}

ssize_t
sink_write(struct output *out, const struct iovec *parts, int count)
{
	struct iovec lines;

	if (out->atomic_lines) {
		lines = first_lines(parts[0]);
		parts = &lines;
		count = 1;
	}
	switch (out->kind) {
	case OUTPUT_SOCKET:
		return send(out->fd, parts->iov_base, parts->iov_len, MSG_DONTWAIT);
	case OUTPUT_SHARED:
		return write_shared(out->fd, parts->iov_base, parts->iov_len);
	default:
		return count == 1 ? write(out->fd, parts->iov_base, parts->iov_len) : writev(out->fd, parts, count);
	}
}

/* Some file systems have nothing to sync with. */
bool
sink_sync(const struct output *out)
{
	if (out->kind == OUTPUT_FOLDER)
		return folder_sync(out->folder);
	return disk_sync_data(out->fd) != DISK_FAILED;
}

bool
sink_is_deleted(struct output *out)
{
	out->deleted = out->guarded && named_is_lost(out->fd);
	errno = ENOENT;
	return out->deleted;
}

/* The offset is read first, because a process that shares it may be writing. */
void
sink_seek_after_truncation(const struct output *out)
{
	off_t offset = out->appends ? 0 : lseek(out->fd, 0, SEEK_CUR);
	struct stat st;

	if (offset > 0 && fstat(out->fd, &st) == 0 && offset > st.st_size)
		(void)lseek(out->fd, 0, SEEK_END);
}

/* Only where nobody else wrote after us. */
static void
cut_torn_record(struct output *out)
{
	off_t torn = (off_t)(out->written - out->boundary);
	off_t end = lseek(out->fd, 0, SEEK_CUR);
	struct stat st;

	if (out->kind != OUTPUT_FILE || torn == 0 || end < torn)
		return;
	if (fstat(out->fd, &st) == -1 || st.st_size != end || ftruncate(out->fd, end - torn) == -1)
		out->torn_at = end - torn;
	else
		(void)lseek(out->fd, end - torn, SEEK_SET);
}

static void
drop_torn_file(struct output *out)
{
	if (out->kind != OUTPUT_FOLDER || out->fd == -1)
		return;
	folder_drop(out->folder, out->fd);
	out->fd = -1;
}

void
sink_drop_torn(struct output *out)
{
	cut_torn_record(out);
	drop_torn_file(out);
}
