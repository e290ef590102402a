/* SPDX-License-Identifier: MIT */
/* See captured.h. */
#include <sys/param.h>
#include <sys/statvfs.h>

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "process/job.h"
#include "worker/output/captured.h"

enum { MAX_IN_MEMORY = 64 * 1024 };

const char *
captured_folder(void)
{
	const char *folder = getenv("TMPDIR");

	return folder != NULL && *folder != '\0' ? folder : "/tmp";
}

struct captured *
captured_new(uint64_t max_size)
{
	struct captured *c = malloc(sizeof *c);

	if (c != NULL)
		*c = (struct captured){ .max_size = max_size, .file = -1 };
	return c;
}

static int
create_file(void)
{
	char path[PATH_MAX];
	int fd;

	if (snprintf(path, sizeof path, "%s/worker.XXXXXX", captured_folder()) >= (int)sizeof path)
		return -1;
	if ((fd = mkostemp(path, O_CLOEXEC)) != -1)
		unlink(path);
	return fd;
}

static bool
move_to_file(struct captured *c)
{
	if (!job_write_input(c->file, (struct rmq_bytes){ c->memory.len, c->memory.data }, 0))
		return false;
	rmq_buffer_free(&c->memory);
	return true;
}

/* Stores the last `len' bytes of the output.  Returns 0 or an errno value. */
static int
store(struct captured *c, const char *data, size_t len)
{
	if (c->file == -1 && c->size > MAX_IN_MEMORY) {
		c->file = create_file();
		if (c->file != -1 && !move_to_file(c))
			return errno;
	}
	if (c->file == -1)
		return rmq_buffer_add(&c->memory, data, len) ? 0 : ENOMEM;
	return job_write_input(c->file, (struct rmq_bytes){ len, data }, c->size - len) ? 0 : errno;
}

bool
captured_is_too_long(const struct captured *c)
{
	return c->size > c->max_size;
}

bool
captured_blames_folder(const struct captured *c)
{
	return c->error != 0 && c->size <= c->capacity && !captured_is_too_long(c);
}

/* No cleanup raises a limit on a file's size or on memory, or frees the blocks that are reserved for root. */
static uint64_t
find_capacity(const struct captured *c)
{
	struct statvfs fs;

	if (c->file == -1 || c->error == EFBIG || fstatvfs(c->file, &fs) == -1)
		return 0;
	return (uint64_t)(fs.f_blocks - (fs.f_bfree - fs.f_bavail)) * fs.f_frsize;
}

/* A cut output is of no use, so it leaves its room to other jobs at once. */
bool
captured_add(struct captured *c, const char *data, size_t len)
{
	c->size += len;
	if (captured_is_too_long(c))
		return false;
	if (!c->discarded && (c->error = store(c, data, len)) != 0) {
		c->capacity = find_capacity(c);
		captured_discard(c);
	}
	return c->error == 0 || captured_blames_folder(c);
}

ssize_t
captured_read(const struct captured *c, void *data, size_t size, int64_t offset)
{
	if (c->file != -1)
		return pread(c->file, data, size, (off_t)offset);
	if ((size_t)offset >= c->memory.len)
		return 0;
	size = MIN(size, c->memory.len - (size_t)offset);
	memcpy(data, c->memory.data + offset, size);
	return (ssize_t)size;
}

void
captured_discard(struct captured *c)
{
	rmq_buffer_free(&c->memory);
	if (c->file != -1)
		close(c->file);
	c->file = -1;
	c->discarded = true;
}

void
captured_free(struct captured *c)
{
	if (c != NULL)
		captured_discard(c);
	free(c);
}
