/* SPDX-License-Identifier: MIT */
/* See output_file.h. */
#include <sys/stat.h>

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "process/job.h"
#include "worker/output/output_file.h"

enum { MIN_BLOCK = 512 };	/* divides the block size of every file system */

const char *
output_file_folder(void)
{
	const char *folder = getenv("TMPDIR");

	return folder != NULL && *folder != '\0' ? folder : "/tmp";
}

/*
 * The file is in memory only if the folder is unusable.  It is append-only, because a command may open its standard
 * output a second time, as /dev/stdout.  Its modification time is 0 until the first write, even one that fails.
 */
static int
create(void)
{
	char path[512];
	int fd = -1, n;

	n = snprintf(path, sizeof path, "%s/worker.XXXXXX", output_file_folder());
	if (n < (int)sizeof path && (fd = mkstemp(path)) != -1)
		unlink(path);
	else
		fd = job_nameless_file();
	if (fd != -1) {
		fcntl(fd, F_SETFD, FD_CLOEXEC);
		fcntl(fd, F_SETFL, O_RDWR | O_APPEND);
		futimens(fd, (const struct timespec[2]){ 0 });
	}
	return fd;
}

int
output_file_open(int *writer)
{
	int file = create();

	if (file == -1 || (*writer = fcntl(file, F_DUPFD_CLOEXEC, STDERR_FILENO + 1)) != -1)
		return file;
	close(file);
	return -1;
}

int64_t
output_file_size(int file)
{
	struct stat st;

	return fstat(file, &st) == 0 ? st.st_size : -1;
}

int
output_file_probe(int file, size_t size)
{
	static const char zeros[OUTPUT_FILE_BLOCK];
	struct stat st;
	size_t done = 0;
	int error = 0;

	if (fstat(file, &st) == -1)
		return errno;
	while (done < size && error == 0) {
		ssize_t n = pwrite(file, zeros, size - done, st.st_size + (off_t)done);

		if (n == -1)
			error = errno;
		else
			done += (size_t)n;
	}
	if (done > 0 && ftruncate(file, st.st_size) == -1)
		return errno;
	return error;
}

bool
output_file_may_be_cut(int file)
{
	struct stat st;

	if (fstat(file, &st) == -1)
		return true;
	return st.st_mtime != 0 && st.st_size % MIN_BLOCK == 0;
}
