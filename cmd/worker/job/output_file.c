/* SPDX-License-Identifier: MIT */
/* See output_file.h. */
#include <sys/stat.h>

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "process/job.h"
#include "worker/job/output_file.h"
#include "worker/job/result.h"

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
int
output_file_open(void)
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

bool
output_file_read(int file, struct rmq_buffer *text, struct rmq_error *e)
{
	struct stat st;
	ssize_t n = 1;

	if (fstat(file, &st) == -1)
		return rmq_fail(e, RMQ_SYSTEM, 0, "%s", strerror(errno));
	if (st.st_size > RESULT_MAX_OUTPUT)
		return rmq_fail(e, RMQ_BAD_RECORD, 0, RESULT_TOO_LONG);
	if (!rmq_buffer_reserve(text, (size_t)st.st_size))
		return rmq_fail(e, RMQ_SYSTEM, 0, "out of memory");
	while (n != 0 && text->len < (size_t)st.st_size) {
		n = pread(file, text->data + text->len, (size_t)st.st_size - text->len, (off_t)text->len);
		if (n == -1 && errno != EINTR)
			return rmq_fail(e, RMQ_SYSTEM, 0, "%s", strerror(errno));
		if (n > 0)
			text->len += (size_t)n;
	}
	return true;
}
