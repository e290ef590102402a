/* SPDX-License-Identifier: MIT */
/* See save.h. */

#include <sys/file.h>
#include <sys/param.h>
#include <sys/stat.h>

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "tool/disk.h"
#include "tool/encoding.h"
#include "tool/hint.h"
#include "tool/named.h"
#include "tool/save.h"
#include "tool/tool.h"
#include "tool/trust.h"

enum { PRIVATE_FILE = 0600, PRIVATE_DIRECTORY = 0700 };

/* The arguments of openat(2) and its relatives that name a file. */
struct location {
	int		 directory;
	const char	*name;
};

/* What a new file is to be like. */
struct attributes {
	mode_t	 mode;
	bool	 exact_mode;	/* in spite of umask(2) */
	enum owner { OWNER_CREATOR, OWNER_OF_OLD_FILE, OWNER_OF_DIRECTORY } owner;
};

static const char *
last_component(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash != NULL ? slash + 1 : path;
}

/*
 * Root opens the directory, so that no change of a link can make it take an owner from one directory and create the
 * file in another.  Other users cannot give a file away, and use the whole path.
 */
static struct location
location_open(const char *path)
{
	const char *name = last_component(path);
	char directory[PATH_MAX];
	int fd;

	snprintf(directory, sizeof directory, "%.*s.", (int)(name - path), path);
	if (geteuid() != 0 || (fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)) == -1)
		return (struct location){ AT_FDCWD, path };
	return (struct location){ fd, name };
}

static void
location_close(struct location at)
{
	int error = errno;

	if (at.directory != AT_FDCWD)
		close(at.directory);
	errno = error;
}

/* Callers go on after a failure, as on NFS or FAT, because a file with the wrong owner is better than none. */
static bool
set_owner(int fd, struct location at, enum owner owner)
{
	const char *source = owner == OWNER_OF_DIRECTORY ? "." : at.name;
	struct stat st;

	return owner != OWNER_CREATOR && at.directory != AT_FDCWD &&
	    fstatat(at.directory, source, &st, AT_SYMLINK_NOFOLLOW) == 0 && fchown(fd, st.st_uid, st.st_gid) == 0;
}

static bool
write_text(int fd, const char *text)
{
	size_t len = strlen(text);

	return disk_write(fd, text, len) == len;
}

/* close(2) must not hide why. */
static bool
close_after(int fd, bool ok)
{
	int why = errno;

	if (close(fd) == -1 && ok)
		return false;
	errno = why;
	return ok;
}

/* The file that was written, or -1. */
static int
written(int fd, bool ok)
{
	if (ok || fd == -1)
		return fd;
	close_after(fd, false);
	return -1;
}

/* As it is, behind what others write there: /dev/stderr may lead to a file of theirs. */
static int
append_to(const char *path, const char *text)
{
	int fd = trust_open(path, O_WRONLY | O_APPEND, 0);

	return written(fd, fd != -1 && write_text(fd, text));
}

/* Restores the previous file's mode in spite of umask(2).  Where that is refused, any mode that is no wider will do. */
static bool
restore_mode(int fd, mode_t mode)
{
	struct stat st;

	return fchmod(fd, mode) == 0 || (fstat(fd, &st) == 0 && (st.st_mode & 0777 & ~mode) == 0);
}

static int
write_new(struct location at, const char *draft, const char *text, struct attributes wanted)
{
	int fd = openat(at.directory, draft, O_WRONLY | O_CLOEXEC | O_NOCTTY | O_CREAT | O_EXCL, wanted.mode);

	if (fd == -1 || (wanted.exact_mode && !restore_mode(fd, wanted.mode)))
		return written(fd, false);
	(void)set_owner(fd, at, wanted.owner);
	return written(fd, write_text(fd, text) && disk_sync(fd) == DISK_DONE && disk_flush(fd));
}

void
save_name(const char *path)
{
	if (disk_sync_name(path) == DISK_FAILED)
		WARN_ONCE("warning: cannot sync the directory of '%s': %s; a crash may undo its changes", path,
		    strerror(errno));
}

bool
save_directory(const char *path)
{
	char parent[PATH_MAX];

	if (mkdir(path, PRIVATE_DIRECTORY) == -1)
		return errno == EEXIST;
	if (snprintf(parent, sizeof parent, "%s/../", path) < PATH_MAX)
		save_name(parent);
	return true;
}

bool
save_directory_for_owner(const char *path)
{
	struct location at = location_open(path);
	bool created = mkdirat(at.directory, at.name, PRIVATE_DIRECTORY) == 0;
	int fd = created ? openat(at.directory, at.name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC) : -1;

	if (fd != -1) {
		(void)set_owner(fd, at, OWNER_OF_DIRECTORY);
		close(fd);
	}
	location_close(at);
	if (created)
		save_name(path);
	return created || errno == EEXIST;
}

/* In the same directory, and as nobody else calls a file, another process neither. */
static bool
name_draft(const char *path, char draft[PATH_MAX])
{
	const char *name = last_component(path);

	return snprintf(draft, PATH_MAX, "%.*s.%s.%ld" SAVE_DRAFT, (int)(name - path), path, name, (long)getpid()) <
	    PATH_MAX;
}

/* It is locked before anybody can find it; where a file system has no locks there is none. */
static int
replace_at(struct location at, const char *text, struct attributes wanted)
{
	char beside[PATH_MAX];
	int fd, why;

	if (!name_draft(at.name, beside)) {
		errno = ENAMETOOLONG;
		return -1;
	}
	/* One that a killed process with this number has left. */
	(void)unlinkat(at.directory, beside, 0);
	fd = write_new(at, beside, text, wanted);
	if (fd != -1)
		(void)disk_lock(fd, LOCK_EX);
	if (fd == -1 || renameat(at.directory, beside, at.directory, at.name) == -1) {
		why = errno;
		(void)unlinkat(at.directory, beside, 0);
		errno = why;
		return written(fd, false);
	}
	return fd;
}

static int
replace(const char *path, const char *text, struct attributes wanted)
{
	struct location at = location_open(path);
	int fd = replace_at(at, text, wanted);

	location_close(at);
	if (fd != -1)
		save_name(path);
	return fd;
}

int
save_locked(const char *path, const char *text, mode_t mode)
{
	char real[PATH_MAX];
	struct stat st;

	if (!trust_find(path, real))
		return -1;
	if (trust_is_descriptor(real))
		return append_to(real, text);
	if (lstat(real, &st) == -1)
		return errno == ENOENT ? replace(real, text, (struct attributes){ .mode = mode }) : -1;
	if (S_ISREG(st.st_mode))
		return replace(real, text, (struct attributes){
		    .mode = st.st_mode & 0777, .exact_mode = true, .owner = OWNER_OF_OLD_FILE });
	return append_to(real, text);
}

bool
save_last_byte(const char *path, int *last)
{
	char end[4];	/* one byte more than a byte order mark, which alone is no record */
	struct stat st;
	ssize_t n;
	int fd;

	*last = -1;
	if (stat(path, &st) == -1)
		return !disk_is_failure(errno);
	if (!S_ISREG(st.st_mode) || st.st_size == 0)
		return true;
	if ((fd = named_reader(path)) == -1 ||
	    (n = pread(fd, end, sizeof end, MAX(0, st.st_size - (off_t)sizeof end))) == -1)
		return !disk_is_failure(errno);
	if ((size_t)n > encoding_bom_length(end, (size_t)n))
		*last = (unsigned char)end[n - 1];
	return true;
}

enum save_ending
save_check_ending(const char *path, int delimiter)
{
	int last;

	if (!save_last_byte(path, &last))
		return SAVE_UNKNOWN;
	return last == -1 || last == (unsigned char)delimiter ? SAVE_WHOLE : SAVE_CUT;
}

bool
save_file(const char *path, const char *text, mode_t mode)
{
	int fd = save_locked(path, text, mode);

	return fd != -1 && close_after(fd, true);
}

bool
save_file_for_owner(const char *path, const char *text)
{
	int fd = replace(path, text, (struct attributes){ .mode = PRIVATE_FILE, .owner = OWNER_OF_DIRECTORY });

	return fd != -1 && close_after(fd, true);
}
