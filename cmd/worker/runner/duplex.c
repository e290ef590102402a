/* SPDX-License-Identifier: MIT */
/* See worker/runner/duplex.h. */
#include <sys/ioctl.h>

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "tool/tool.h"
#include "worker/runner/duplex.h"

enum {
	READ_SIZE = 16 * 1024,
	KEPT_SIZE = 1024 * 1024		/* a larger buffer is freed when it is empty */
};

static void
close_fd(int *fd)
{
	if (*fd != -1)
		close(*fd);
	*fd = -1;
}

int
duplex_open(struct duplex *d)
{
	int requests[2], answers[2];

	if (pipe2(requests, O_CLOEXEC) == -1)
		return -1;
	*d = (struct duplex){ .stdin_fd = requests[0], .request_fd = requests[1], .answer_fd = -1 };
	if (pipe2(answers, O_CLOEXEC) == -1) {
		duplex_close(d);
		return -1;
	}
	d->answer_fd = answers[0];
	fcntl(d->request_fd, F_SETFL, O_NONBLOCK);
	fcntl(d->answer_fd, F_SETFL, O_NONBLOCK);
	return answers[1];
}

void
duplex_close(struct duplex *d)
{
	close_fd(&d->request_fd);
	close_fd(&d->stdin_fd);
	close_fd(&d->answer_fd);
	rmq_buffer_free(&d->out);
	rmq_buffer_free(&d->in);
}

static void
reserve(struct rmq_buffer *buffer, size_t more)
{
	tool_require_memory(rmq_buffer_reserve(buffer, more));
}

/* Drops the consumed start of a buffer once it is at least half of it, which keeps the cost of long lines linear. */
static void
compact(struct rmq_buffer *buffer, size_t *start)
{
	if (*start == 0 || *start < buffer->len - *start)
		return;
	rmq_buffer_drop(buffer, *start);
	*start = 0;
	if (buffer->len == 0 && buffer->size > KEPT_SIZE)
		rmq_buffer_free(buffer);
}

size_t
duplex_unsent(const struct duplex *d)
{
	return d->out.len - d->out_start;
}

uint64_t
duplex_end(const struct duplex *d)
{
	return d->written + duplex_unsent(d);
}

static size_t
unread(const struct duplex *d)
{
	int n;

	return ioctl(d->stdin_fd, FIONREAD, &n) == 0 && (uint64_t)n <= d->written ? (size_t)n : 0;
}

uint64_t
duplex_consumed(const struct duplex *d)
{
	return d->written - unread(d);
}

void
duplex_write(struct duplex *d)
{
	ssize_t n;

	if (duplex_unsent(d) == 0 || (n = write(d->request_fd, d->out.data + d->out_start, duplex_unsent(d))) <= 0)
		return;
	d->written += (size_t)n;
	d->out_start += (size_t)n;
	compact(&d->out, &d->out_start);
}

/*
 * The handler shares the flags of stdin_fd, so the pipe is opened again to read it without blocking.  One read() takes
 * all that is left, atomically with respect to the handler's own reads.
 */
uint64_t
duplex_unsend(struct duplex *d)
{
	struct rmq_buffer all = { 0 };
	size_t most = d->request_fd != -1 ? unread(d) : 0, unsent = duplex_unsent(d);
	char path[32];
	ssize_t n;
	int fd;

	snprintf(path, sizeof path, "/proc/self/fd/%d", d->stdin_fd);
	if (most == 0 || (fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC)) == -1)
		return d->written;
	reserve(&all, most + unsent);
	if ((n = read(fd, all.data, most)) > 0)
		all.len = (size_t)n;
	close(fd);
	d->written -= all.len;
	if (unsent > 0)
		rmq_buffer_add(&all, d->out.data + d->out_start, unsent);
	rmq_buffer_free(&d->out);
	d->out = all;
	d->out_start = 0;
	return d->written;
}

void
duplex_truncate(struct duplex *d, uint64_t offset)
{
	d->out.len = d->out_start + (size_t)(offset - d->written);
}

void
duplex_shutdown(struct duplex *d)
{
	duplex_truncate(d, d->written);
	close_fd(&d->request_fd);
}

bool
duplex_read(struct duplex *d)
{
	ssize_t n;

	if (d->answer_fd == -1)
		return false;
	compact(&d->in, &d->in_start);
	reserve(&d->in, READ_SIZE);
	if ((n = read(d->answer_fd, d->in.data + d->in.len, d->in.size - d->in.len)) > 0)
		d->in.len += (size_t)n;
	else if (n == 0)
		close_fd(&d->answer_fd);
	return n > 0;
}

bool
duplex_line(struct duplex *d, struct rmq_bytes *line)
{
	const char *start = d->in.data + d->in_start, *newline;
	size_t len = d->in.len - d->in_start;

	newline = memchr(start + d->scanned, '\n', len - d->scanned);
	*line = (struct rmq_bytes){ newline != NULL ? (size_t)(newline - start) : len, start };
	d->scanned = newline != NULL ? 0 : len;
	if (newline != NULL)
		d->in_start += line->len + 1;
	return newline != NULL;
}
