/* SPDX-License-Identifier: MIT */
/* See temp_file.h. */
#include <sys/stat.h>
#ifdef __linux__
#include <sys/vfs.h>
#endif

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "process/job.h"
#include "worker/output/temp_file.h"

enum { MIN_BLOCK = 512 };	/* divides the block size of every file system */

/* As in statfs(2).  musl has no header with these. */
#define TYPE_TMPFS	0x01021994U
#define TYPE_EXT4	0x0000ef53U
#define TYPE_XFS	0x58465342U
#define TYPE_BTRFS	0x9123683eU

const char *
temp_file_folder(void)
{
	const char *folder = getenv("TMPDIR");

	return folder != NULL && *folder != '\0' ? folder : "/tmp";
}

static bool
reset_time(int fd)
{
	return futimens(fd, (const struct timespec[2]){ 0 }) == 0;
}

/*
 * The file is in memory only if the folder is unusable.  It is append-only, because a command may open its standard
 * output a second time, as /dev/stdout.  Its modification time is 0 until the first write.
 */
static int
create(void)
{
	char path[512];
	int fd = -1, n;

	n = snprintf(path, sizeof path, "%s/worker.XXXXXX", temp_file_folder());
	if (n < (int)sizeof path && (fd = mkstemp(path)) != -1)
		unlink(path);
	else
		fd = job_nameless_file();
	if (fd != -1) {
		fcntl(fd, F_SETFD, FD_CLOEXEC);
		fcntl(fd, F_SETFL, O_RDWR | O_APPEND);
		reset_time(fd);
	}
	return fd;
}

void
temp_file_path(int fd, char path[TEMP_FILE_PATH])
{
	snprintf(path, TEMP_FILE_PATH, "/proc/self/fd/%d", fd);
}

static int
reopen(int fd, int flags)
{
	char path[TEMP_FILE_PATH];

	temp_file_path(fd, path);
	return open(path, flags | O_CLOEXEC);
}

/* Takes a read lease and gives it up.  Returns 0, EAGAIN while the file is open for writing, or another errno value. */
static int
try_lease(int fd)
{
#ifdef __linux__
	/* Whoever opens the file meanwhile breaks the lease.  That would raise SIGIO, while SIGURG is ignored. */
	if (fcntl(fd, F_SETSIG, SIGURG) == -1 || fcntl(fd, F_SETLEASE, F_RDLCK) == -1)
		return errno;
	fcntl(fd, F_SETLEASE, F_UNLCK);
	return 0;
#else
	(void)fd;
	return ENOSYS;
#endif
}

/* NFS refuses a lease with EAGAIN also without a writer, so one is tried while the new file has none. */
static bool
open_with_leases(struct temp_file *file, int *writer)
{
	int created = create(), reader;

	if (created == -1)
		return false;
	reader = reopen(created, O_RDONLY);
	close(created);
	if (reader == -1)
		return false;
	if (try_lease(reader) != 0 || (*writer = reopen(reader, O_RDWR | O_APPEND)) == -1) {
		close(reader);
		return false;
	}
	*file = (struct temp_file){ .fd = reader, .takes_leases = true };
	return true;
}

bool
temp_file_open(struct temp_file *file, int *writer)
{
	if (open_with_leases(file, writer))
		return true;
	*file = (struct temp_file){ .fd = create() };
	if (file->fd == -1)
		return false;
	if ((*writer = fcntl(file->fd, F_DUPFD_CLOEXEC, STDERR_FILENO + 1)) == -1)
		close(file->fd);
	return *writer != -1;
}

int64_t
temp_file_size(const struct temp_file *file)
{
	struct stat st;

	return fstat(file->fd, &st) == 0 ? st.st_size : -1;
}

/* A lock would tell the same, but would hang a job that locks its own output. */
bool
temp_file_has_writer(const struct temp_file *file)
{
	return file->takes_leases && try_lease(file->fd) == EAGAIN;
}

/* This proves that nobody has tried to write only where a failed write sets the modification time too. */
static bool
seems_untouched(const struct stat *st)
{
	return st->st_mtime == 0 && st->st_size == 0;
}

/* Extends the file from `*end' to `limit', as far as it can.  Returns 0 or an errno value. */
static int
append_zeros(int fd, off_t *end, off_t limit, bool *failure_sets_time)
{
	static const char zeros[TEMP_FILE_BLOCK];
	struct stat st;

	while (*end < limit) {
		bool was_reset = reset_time(fd);
		ssize_t n = pwrite(fd, zeros, (size_t)(limit - *end), *end);
		int error = errno;

		if (n == -1) {
			*failure_sets_time = was_reset && fstat(fd, &st) == 0 && st.st_mtime != 0;
			return error;
		}
		*end += n;
	}
	return 0;
}

static struct temp_file_probe
append_and_undo(int fd, const struct stat *before)
{
	struct temp_file_probe probe = { 0 };
	off_t size = before->st_size, end = size;
	bool untouched;

	probe.block_error = append_zeros(fd, &end, size + TEMP_FILE_BLOCK, &probe.failure_sets_time);
	untouched = seems_untouched(before) && probe.failure_sets_time;
	if (end == size && !untouched)	/* a write can fail as a whole although the last block has room */
		probe.content_error = append_zeros(fd, &end, size + 1, &probe.failure_sets_time);
	if (end > size && ftruncate(fd, size) == -1)
		probe.content_error = errno;
	return probe;
}

static int
open_to_append(const struct temp_file *file, mode_t mode)
{
	if (!file->takes_leases)
		return file->fd;
	if ((mode & S_IWUSR) == 0)	/* as after `cp -p' of a read-only file to /dev/stdout */
		fchmod(file->fd, S_IRUSR | S_IWUSR);
	return reopen(file->fd, O_WRONLY | O_APPEND);
}

struct temp_file_probe
temp_file_probe(const struct temp_file *file)
{
	struct temp_file_probe probe;
	struct stat st;
	int writer;

	if (fstat(file->fd, &st) == -1 || (writer = open_to_append(file, st.st_mode)) == -1)
		return (struct temp_file_probe){ .block_error = errno, .content_error = errno };
	probe = append_and_undo(writer, &st);
	if (writer != file->fd)
		close(writer);
	return probe;
}

/* True if a failed write is known to set the modification time.  That is not so on ZFS, which overlayfs may hide. */
static bool
records_failed_writes(int fd)
{
#ifdef __linux__
	struct statfs fs;
	uint32_t type = fstatfs(fd, &fs) == 0 ? (uint32_t)fs.f_type : 0;

	return type == TYPE_TMPFS || type == TYPE_EXT4 || type == TYPE_XFS || type == TYPE_BTRFS;
#else
	(void)fd;
	return false;
#endif
}

bool
temp_file_is_untouched(const struct temp_file *file)
{
	struct stat st;

	return fstat(file->fd, &st) == 0 && seems_untouched(&st) && records_failed_writes(file->fd);
}

bool
temp_file_may_be_cut(const struct temp_file *file, const struct temp_file_probe *failed)
{
	struct stat st;

	if (fstat(file->fd, &st) == -1)
		return true;
	if (seems_untouched(&st))
		return !failed->failure_sets_time && !records_failed_writes(file->fd);
	return st.st_size % MIN_BLOCK == 0;
}
