/* SPDX-License-Identifier: MIT */
/* See named.h. */
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <rmq.h>

#include "tool/named.h"
#include "tool/trust.h"

#define NFS_PREFIX "/.nfs"

enum { WAIT_MS = 1000, RETRY_MS = 20, MAX_DESCRIPTORS = 1024 };
enum { APPEND = O_WRONLY | O_APPEND };
enum { MAX_READERS = 8 };	/* more than any program has output files */

static int readers[MAX_READERS];	/* the descriptors of named_reader() */
static size_t reader_count;

static bool
is_same(const struct stat *a, const struct stat *b)
{
	return a->st_dev == b->st_dev && a->st_ino == b->st_ino;
}

bool
named_is_file(const char *path, const struct stat *file)
{
	struct stat named;

	if (stat(path, &named) == -1)
		return false;
	errno = ENOENT;
	return is_same(&named, file);
}

bool
named_is_open(const char *path, int fd)
{
	struct stat file;

	return fstat(fd, &file) == 0 && named_is_file(path, &file);
}

/* Returns false if the system does not reveal the path of a descriptor. */
static bool
find_path(int fd, char path[static PATH_MAX])
{
#ifdef F_GETPATH
	return fcntl(fd, F_GETPATH, path) != -1;
#else
	char entry[32];
	ssize_t len;

	snprintf(entry, sizeof entry, "/proc/self/fd/%d", fd);
	if ((len = readlink(entry, path, PATH_MAX - 1)) == -1)
		return false;
	path[len] = '\0';
	return true;
#endif
}

/*
 * An NFS client does not delete an open file.  It renames the file to ".nfs" and a number, which is hexadecimal and may
 * have dots, and deletes it at the last close.
 */
static bool
has_nfs_name(int fd)
{
	char path[PATH_MAX];
	const char *name, *number;

	if (!find_path(fd, path) || (name = strrchr(path, '/')) == NULL)
		return false;
	if (strncmp(name, NFS_PREFIX, strlen(NFS_PREFIX)) != 0)
		return false;
	number = name + strlen(NFS_PREFIX);
	return *number != '\0' && number[strspn(number, "0123456789abcdefABCDEF.")] == '\0';
}

static bool
is_deleted(int fd, const struct stat *file)
{
	return file->st_nlink == 0 || (file->st_nlink == 1 && has_nfs_name(fd));
}

bool
named_is_linked(int fd)
{
	struct stat file;

	return fstat(fd, &file) == 0 && S_ISREG(file.st_mode) && !is_deleted(fd, &file);
}

int
named_reader(const char *path)
{
	int fd;

	for (size_t i = 0; i < reader_count; i++)
		if (named_is_open(path, readers[i]))
			return readers[i];
	if (reader_count == MAX_READERS || (fd = trust_open(path, O_RDONLY, 0)) == -1)
		return -1;
	return readers[reader_count++] = fd;
}

static void
close_reader(const struct stat *file)
{
	struct stat st;

	for (size_t i = 0; i < reader_count; i++)
		if (fstat(readers[i], &st) == 0 && is_same(&st, file)) {
			close(readers[i]);
			readers[i] = readers[--reader_count];
			return;
		}
}

/* Our own readers do not count, because nobody gets the file's content through them. */
static bool
can_be_read_back(int fd)
{
	for (size_t i = 0; i < reader_count; i++)
		if (readers[i] == fd)
			return false;
	return (fcntl(fd, F_GETFL) & O_ACCMODE) != O_WRONLY;
}

bool
named_is_lost(int fd)
{
	struct stat file, other;

	if (fstat(fd, &file) == -1 || !is_deleted(fd, &file))
		return false;
	for (int i = 0; i < MAX_DESCRIPTORS; i++)
		if (fstat(i, &other) == 0 && is_same(&file, &other) && can_be_read_back(i))
			return false;
	return true;
}

static bool
resolve_directory(const char *path, char directory[static PATH_MAX])
{
	char copy[PATH_MAX];

	strlcpy(copy, path, sizeof copy);
	return realpath(dirname(copy), directory) != NULL;
}

bool
named_open(struct named_file *f, const char *path, int flags, mode_t mode)
{
	*f = (struct named_file){ .fd = -1, .mode = mode, .retry_at = -1, .give_up_at = -1 };
	if (!trust_find(path, f->path) || (f->fd = trust_open_resolved(f->path, APPEND | O_CREAT | flags, mode)) == -1)
		return false;
	if (fstat(f->fd, &f->identity) == -1) {
		int error = errno;

		close(f->fd);
		f->fd = -1;
		errno = error;
		return false;
	}
	f->follows = S_ISREG(f->identity.st_mode) && !trust_is_descriptor(f->path);
	if (strchr(f->path, '/') == NULL || !resolve_directory(f->path, f->directory))
		f->directory[0] = '\0';
	return true;
}

bool
named_has_moved(const struct named_file *f)
{
	return f->follows && (f->retry_at != -1 || !named_is_file(f->path, &f->identity));
}

/* Reopens the path onto f->fd.  A new file gets no wider permissions than the old one.  Returns 0 or an errno value. */
static int
replace_descriptor(struct named_file *f, int flags)
{
	char directory[PATH_MAX];
	struct stat st;
	int fd, error = EINVAL;

	if (f->directory[0] != '\0' && resolve_directory(f->path, directory) && strcmp(directory, f->directory) != 0)
		return ELOOP;
	(void)fstat(f->fd, &f->identity);
	if ((fd = trust_open_resolved(f->path, flags, (f->identity.st_mode & f->mode) | S_IWUSR)) == -1)
		return errno;
	if (fstat(fd, &st) == -1) {
		error = errno;
	} else if (S_ISREG(st.st_mode) && dup2(fd, f->fd) != -1) {
		(void)fcntl(f->fd, F_SETFD, FD_CLOEXEC);
		close_reader(&f->identity);
		f->identity = st;
		error = 0;
	}
	close(fd);
	return error;
}

bool
named_reopen(struct named_file *f, bool may_wait)
{
	int64_t now = rmq_now(), give_up_at = f->give_up_at != -1 ? f->give_up_at : now + WAIT_MS;
	bool last = !may_wait || now >= give_up_at;
	int error = replace_descriptor(f, last ? APPEND | O_CREAT : APPEND);

	f->retry_at = error != 0 && !last ? now + RETRY_MS : -1;
	f->give_up_at = error != 0 ? give_up_at : -1;
	errno = error;
	return error == 0;
}

const char *
named_strerror(int error)
{
	return error == ELOOP ? "its name now leads through another symbolic link" : strerror(error);
}
