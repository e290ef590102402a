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

const char *
output_file_folder(void)
{
	const char *folder = getenv("TMPDIR");

	return folder != NULL && *folder != '\0' ? folder : "/tmp";
}

/*
 * The file is in memory only if the folder is unusable.  It is append-only, because a command may open its standard
 * output a second time, as /dev/stdout.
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
	}
	return fd;
}

int
output_file_probe(int file)
{
	struct stat st;

	if (fstat(file, &st) == -1 || pwrite(file, "", 1, st.st_size) == -1 || ftruncate(file, st.st_size) == -1)
		return errno;
	return 0;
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
