/* SPDX-License-Identifier: MIT */
/* See disk.h. */
#include <sys/file.h>

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "tool/disk.h"

enum { CURRENT_OFFSET = -1 };

size_t
disk_write(int fd, const void *data, size_t len)
{
	return disk_write_at(fd, data, len, CURRENT_OFFSET);
}

size_t
disk_write_at(int fd, const void *data, size_t len, off_t offset)
{
	size_t done = 0;

	while (done < len) {
		const char *rest = (const char *)data + done;
		ssize_t n = offset == CURRENT_OFFSET ? write(fd, rest, len - done) :
		    pwrite(fd, rest, len - done, offset + (off_t)done);

		if (n > 0)
			done += (size_t)n;
		else if (n == -1 && errno != EINTR)
			break;
	}
	return done;
}

/* EROFS is a failure: ext4 reports it after an error has made the file system read-only. */
static enum disk_result
classify(int returned)
{
	if (returned == 0)
		return DISK_DONE;
	return errno == EINVAL || errno == ENOSYS || errno == ENOTSUP ? DISK_UNSUPPORTED : DISK_FAILED;
}

enum disk_result
disk_sync(int fd)
{
	return classify(fsync(fd));
}

enum disk_result
disk_sync_data(int fd)
{
	return classify(fdatasync(fd));
}

/* A directory can be writable without being readable, and then there is no way to sync it. */
enum disk_result
disk_sync_name(const char *path)
{
	const char *slash = strrchr(path, '/');
	char directory[PATH_MAX];
	enum disk_result result;
	int fd;

	snprintf(directory, sizeof directory, "%.*s.", slash != NULL ? (int)(slash + 1 - path) : 0, path);
	if ((fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)) == -1)
		return errno == EIO ? DISK_FAILED : DISK_UNSUPPORTED;
	result = disk_sync(fd);
	close(fd);
	return result;
}

enum disk_result
disk_lock(int fd, int kind)
{
	int returned = flock(fd, kind | LOCK_NB);

	return returned == -1 && errno == EWOULDBLOCK ? DISK_BUSY : classify(returned);
}

bool
disk_flush(int fd)
{
	return (fd = dup(fd)) == -1 || close(fd) == 0;
}

bool
disk_is_failure(int error)
{
	return error == EIO || error == ESTALE || error == ETIMEDOUT || error == ENOTCONN || error == EHOSTDOWN ||
	    error == ENOMEM || error == EMFILE || error == ENFILE;
}
