/* SPDX-License-Identifier: MIT */
/*
 * For LD_PRELOAD: imitates a mount whose server is gone.  It holds every file whose path contains "dead".
 *
 * DEAD_CALL    what fails there: stat, opendir or pread.  The others succeed, as if their answers were cached.
 * DEAD_ERRNO   the error's number
 */
#include <sys/stat.h>
#include <sys/syscall.h>

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static bool
fails(const char *call, const char *path)
{
	const char *wanted = getenv("DEAD_CALL"), *error = getenv("DEAD_ERRNO");

	if (wanted == NULL || error == NULL || strcmp(call, wanted) != 0 || strstr(path, "dead") == NULL)
		return false;
	errno = (int)strtol(error, NULL, 10);
	return true;
}

int
stat64(const char *file, struct stat64 *buf)
{
	return fails("stat", file) ? -1 : fstatat64(AT_FDCWD, file, buf, 0);
}

DIR *
opendir(const char *name)
{
	int fd = fails("opendir", name) ? -1 : open(name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	return fd != -1 ? fdopendir(fd) : NULL;
}

ssize_t
pread64(int fd, void *buf, size_t nbytes, off64_t offset)
{
	char entry[32], path[PATH_MAX] = "";

	snprintf(entry, sizeof entry, "/proc/self/fd/%d", fd);
	if (readlink(entry, path, sizeof path - 1) > 0 && fails("pread", path))
		return -1;
	return syscall(SYS_pread64, fd, buf, nbytes, offset);
}
