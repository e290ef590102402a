/* SPDX-License-Identifier: MIT */
/*
 * For LD_PRELOAD: imitates a disk or mount that fails.  The program's children are not affected.
 *
 * DISK_CALL    what fails: sync (of a file that is open for writing, so not of an input), dirsync, rename (or link),
 *              close (of a named file that is open for writing), fchmod, or flock (an exclusive one on a read-only
 *              descriptor, as with NFS)
 * DISK_NTH     which of those calls fails, from 1; 0: all
 * DISK_ERRNO   the error's number
 * DISK_MODE    optional: the octal mode that a file has after a failed fchmod
 *
 * A failure creates the directory "injected".
 */
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static pid_t program;

__attribute__((constructor)) static void
start(void)
{
	program = getpid();
	unsetenv("LD_PRELOAD");
}

static int
setting(const char *name)
{
	const char *text = getenv(name);

	return text != NULL ? (int)strtol(text, NULL, 0) : 0;
}

static bool
fails(const char *call)
{
	static int count;
	const char *wanted = getenv("DISK_CALL");

	if (getpid() != program || wanted == NULL || strcmp(call, wanted) != 0)
		return false;
	if (++count != setting("DISK_NTH") && setting("DISK_NTH") != 0)
		return false;
	mkdir("injected", 0700);
	errno = setting("DISK_ERRNO");
	return true;
}

static bool
is_read_only(int fd)
{
	return (fcntl(fd, F_GETFL) & O_ACCMODE) == O_RDONLY;
}

int
fsync(int fd)
{
	struct stat st;

	if (fstat(fd, &st) == -1)
		return -1;
	if (S_ISDIR(st.st_mode))
		return fails("dirsync") ? -1 : 0;
	return !is_read_only(fd) && fails("sync") ? -1 : 0;
}

int
fdatasync(int fildes)
{
	return fsync(fildes);
}

int
renameat(int oldfd, const char *old, int newfd, const char *new)
{
	return fails("rename") ? -1 : (int)syscall(SYS_renameat2, oldfd, old, newfd, new, 0);
}

int
rename(const char *old, const char *new)
{
	return renameat(AT_FDCWD, old, AT_FDCWD, new);
}

int
linkat(int fromfd, const char *from, int tofd, const char *to, int flags)
{
	return fails("rename") ? -1 : (int)syscall(SYS_linkat, fromfd, from, tofd, to, flags);
}

/* A file that has not grown since the last close has nothing left to store. */
int
close(int fd)
{
	static struct stat last;
	struct stat st;
	bool written = fstat(fd, &st) == 0 && S_ISREG(st.st_mode) && st.st_nlink > 0 && !is_read_only(fd) &&
	    (st.st_ino != last.st_ino || st.st_size != last.st_size);

	if (written)
		last = st;
	return syscall(SYS_close, fd) == -1 || (written && fails("close")) ? -1 : 0;
}

/* The C library's own call of close() cannot be replaced. */
int
fclose(FILE *stream)
{
	int (*real)(FILE *);

	*(void **)&real = dlsym(RTLD_NEXT, "fclose");
	return stream == stdout ? close(STDOUT_FILENO) : real(stream);
}

int
fchmod(int fd, mode_t mode)
{
	if (!fails("fchmod"))
		return (int)syscall(SYS_fchmod, fd, mode);
	if (setting("DISK_MODE") != 0)
		syscall(SYS_fchmod, fd, setting("DISK_MODE"));
	return -1;
}

int
flock(int fd, int operation)
{
	if ((operation & LOCK_EX) != 0 && is_read_only(fd) && fails("flock"))
		return -1;
	return (int)syscall(SYS_flock, fd, operation);
}
