/* SPDX-License-Identifier: MIT */
/* See private.h. */

#include <sys/types.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <rmq.h>

#include "connect/private.h"

/* -1: it is not the name of one. */
static int
descriptor(const char *path)
{
	static const char *const folders[] = { "/dev/fd/", "/proc/self/fd/" };
	const char *wrong;
	size_t len;
	int fd;

	if (strcmp(path, "/dev/stdin") == 0)
		return STDIN_FILENO;
	for (size_t i = 0; i < sizeof folders / sizeof *folders; i++) {
		len = strlen(folders[i]);
		if (strncmp(path, folders[i], len) != 0)
			continue;
		fd = (int)strtonum(path + len, 0, INT_MAX, &wrong);
		return wrong == NULL ? fd : -1;
	}
	return -1;
}

/*
 * A descriptor is used as it is: one that Linux opens anew does not tell that the writer of a pipe has gone.
 * Without O_NONBLOCK a FIFO would be waited for here.
 */
static int
open_file(const char *path)
{
	int given = descriptor(path);

	if (given != -1)
		return fcntl(given, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
	return open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK);
}

static bool
is_mounted_read_only(int fd)
{
	struct statvfs fs;

	return fstatvfs(fd, &fs) == 0 && (fs.f_flag & ST_RDONLY) != 0;
}

/*
 * What makes this a bad place for a secret, or NULL.  Who may read a file of root's, root has decided: what Docker,
 * Kubernetes and systemd hand out is root's, and a container's one user, or a group, can read it.  With runAsUser and
 * fsGroup, Kubernetes gives a token to the user and lets the group read it, on a mount where chmod is impossible.
 */
static const char *
objection(int fd, const struct stat *st, bool given)
{
	mode_t shared = st->st_mode & (S_IRWXG | S_IRWXO);
	bool passes = S_ISFIFO(st->st_mode) || S_ISSOCK(st->st_mode);

	if (given && passes)
		return NULL;		/* only who has the descriptor can read it */
	if (!S_ISREG(st->st_mode) && !passes)
		return "it is neither a file nor a pipe";
	if (st->st_uid != geteuid() && st->st_uid != 0)
		return PRIVATE_OTHER_OWNER;
	if ((st->st_mode & (S_IWGRP | S_IWOTH)) != 0)
		return "other users can write to it; run chmod 600 on it";
	if (st->st_uid != 0 && shared != 0 && !(shared == S_IRGRP && is_mounted_read_only(fd)))
		return "other users have access to it; run chmod 600 on it";
	return NULL;
}

static const char *
object(int fd, bool given)
{
	struct stat st;

	return fstat(fd, &st) == -1 ? strerror(errno) : objection(fd, &st, given);
}

/* Who writes into a pipe may ask somebody first, but not for ever. */
static bool
wait_for(int fd, int64_t until)
{
	struct pollfd p = { .fd = fd, .events = POLLIN };
	int64_t left;

	while ((left = until - rmq_now()) > 0)
		if (poll(&p, 1, (int)left) > 0)
			return true;
	errno = ETIMEDOUT;
	return false;
}

/* What there is until the end, or until there is no more room; -1: see errno. */
static ssize_t
read_all(int fd, char *text, size_t room, int64_t until)
{
	size_t len = 0;
	ssize_t n;

	while (len < room) {
		if (!wait_for(fd, until))
			return -1;
		n = read(fd, text + len, room - len);
		if (n == 0)
			break;
		if (n > 0)
			len += (size_t)n;
		else if (errno != EAGAIN && errno != EINTR)
			return -1;
	}
	return (ssize_t)len;
}

ssize_t
private_read(const char *path, char *text, size_t room, int64_t ms, const char **why)
{
	int fd = open_file(path);
	ssize_t n = -1;

	*why = NULL;
	if (fd == -1) {
		*why = strerror(errno);
		return -1;
	}
	errno = EACCES;
	*why = object(fd, descriptor(path) != -1);
	if (*why == NULL && (n = read_all(fd, text, room, rmq_now() + ms)) == -1)
		*why = strerror(errno);
	close(fd);
	return n;
}

bool
private_lasts(const char *path)
{
	struct stat st;

	return descriptor(path) == -1 && stat(path, &st) == 0 && S_ISREG(st.st_mode);
}
