/* SPDX-License-Identifier: MIT */
/*
 * From the pipes of commands to our outputs.
 */
#include <sys/ioctl.h>

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include "worker/output/pipes.h"

/* All that a pipe holds, so that a read splits no write which another command's could get into. */
enum { CHUNK = 64 * 1024 };
/* Linux shrinks a user's new pipes once they can hold 64 MiB in all, so only some are enlarged. */
enum { LARGE_PIPE = 1024 * 1024, MAX_LARGE_PIPES = 32 };

void
pipe_close(struct command_pipe *s)
{
	if (s->fd == -1)
		return;
	close(s->fd);
	s->fd = -1;
	s->left = 0;
}

static void
drop(struct command_pipe *s)
{
	pipe_close(s);
	lines_free(&s->lines);
	free(s);
}

static void
sweep(struct pipes *pipes)
{
	struct command_pipe **link = &pipes->first, *s;

	while ((s = *link) != NULL) {
		if (s->wanted || s->fd != -1) {
			link = &s->next;
		} else {
			*link = s->next;
			drop(s);
		}
	}
}

void
pipes_free(struct pipes *pipes)
{
	struct command_pipe *s;

	while ((s = pipes->first) != NULL) {
		pipes->first = s->next;
		drop(s);
	}
	free(pipes->fds);
}

struct command_pipe *
pipe_open(struct pipes *pipes, struct output *to, const char *tag, int *fd)
{
	struct command_pipe *s;
	int fds[2];

	if ((s = calloc(1, sizeof *s)) == NULL)
		return NULL;
	s->fd = -1;
	if (!lines_begin(&s->lines, to, tag, false) || pipe2(fds, O_CLOEXEC) == -1) {
		drop(s);
		return NULL;
	}
	fcntl(fds[0], F_SETFL, O_NONBLOCK);
	s->fd = fds[0];
	s->wanted = true;
	*fd = fds[1];
	s->next = pipes->first;
	pipes->first = s;
	return s;
}

/* Node.js drops at process.exit() what a full pipe has not taken. */
static void
enlarge([[maybe_unused]] const struct pipes *pipes, [[maybe_unused]] struct command_pipe *s)
{
#ifdef F_SETPIPE_SZ
	size_t others = 0;

	for (const struct command_pipe *other = pipes->first; other != NULL; other = other->next)
		if (other->enlarged && other->fd != -1)
			others++;
	s->enlarged = others < MAX_LARGE_PIPES && fcntl(s->fd, F_SETPIPE_SZ, LARGE_PIPE) != -1;
#endif
}

struct command_pipe *
pipe_open_capturing(struct pipes *pipes, struct captured *captured, int *fd)
{
	struct command_pipe *s = pipe_open(pipes, NULL, NULL, fd);

	if (s != NULL) {
		s->captured = captured;
		enlarge(pipes, s);
	}
	return s;
}

static bool
is_capturing(const struct command_pipe *s)
{
	return s->lines.to == NULL;
}

/* What cannot be written at all is dropped. */
static bool
takes_more(const struct command_pipe *s)
{
	return s->fd != -1 && (is_capturing(s) || s->lines.to->error != 0 || !output_full(s->lines.to));
}

static void
capture(struct command_pipe *s, const char *data, size_t len)
{
	s->received += len;
	if (s->captured != NULL && !captured_add(s->captured, data, len))
		pipe_close(s);
}

static void
pass_on(struct command_pipe *s, const char *data, size_t len)
{
	bool rest = s->draining && s->left > 0;

	s->received += len;
	s->left -= len < s->left ? len : s->left;
	tail_keep(&s->tail, data, len);
	lines_add(&s->lines, data, len);
	if (rest && s->left == 0)
		lines_finish(&s->lines);
}

/* False: nothing more for now. */
static bool
take(struct command_pipe *s)
{
	static char chunk[CHUNK];	/* a hardened build would zero a local one for each read */
	ssize_t n = read(s->fd, chunk, sizeof chunk);

	if (n == -1 && errno == EINTR)
		return true;
	if (n > 0) {
		if (is_capturing(s))
			capture(s, chunk, (size_t)n);
		else
			pass_on(s, chunk, (size_t)n);
		return s->fd != -1;
	}
	s->left = 0;
	if (n == 0) {
		lines_finish(&s->lines);
		pipe_close(s);
	}
	return false;
}

/* A child in the background may never stop writing, so what is there now is counted. */
bool
pipe_drained(struct command_pipe *s)
{
	int n = INT_MAX;

	if (!s->draining && s->fd != -1) {
		(void)ioctl(s->fd, FIONREAD, &n);
		s->left = (size_t)n;
	}
	s->draining = true;
	while (s->left > 0 && takes_more(s))
		if (!take(s))
			break;
	if (s->left == 0)
		lines_finish(&s->lines);
	return s->left == 0;
}

void
pipe_flush(struct command_pipe *s)
{
	uint64_t end;
	int n = 0;

	if (s->fd == -1 || ioctl(s->fd, FIONREAD, &n) == -1)
		return;
	end = s->received + (uint64_t)n;
	while (s->received < end && take(s))
		continue;
}

void
pipe_release(struct command_pipe *s)
{
	s->wanted = false;
	s->captured = NULL;
}

static bool
make_room(struct pipes *pipes, size_t n)
{
	struct pollfd *fds;

	if (n > pipes->room) {
		if ((fds = reallocarray(pipes->fds, n, sizeof *fds)) == NULL)
			return false;
		pipes->fds = fds;
		pipes->room = n;
	}
	return true;
}

struct pollfd *
pipes_poll(struct pipes *pipes, size_t before)
{
	struct pollfd *to;
	struct command_pipe *s;

	sweep(pipes);
	pipes->nfds = 0;
	for (s = pipes->first; s != NULL; s = s->next)
		pipes->nfds++;
	if (!make_room(pipes, before + pipes->nfds + 1))
		return NULL;
	to = pipes->fds + before;
	for (s = pipes->first; s != NULL; s = s->next)
		*to++ = (struct pollfd){ .fd = takes_more(s) ? s->fd : -1, .events = POLLIN };
	return pipes->fds;
}

/* A capturing pipe is emptied, but a fast writer must not keep the loop from its other work. */
static void
take_ready(struct command_pipe *s)
{
	int chunks = is_capturing(s) ? LARGE_PIPE / CHUNK : 1;

	while (chunks-- > 0 && take(s))
		continue;
}

void
pipes_read(struct pipes *pipes, size_t before)
{
	const struct pollfd *p = pipes->fds + before;
	struct command_pipe *s;

	for (s = pipes->first; s != NULL; s = s->next, p++)
		if (p->fd != -1 && p->revents != 0 && takes_more(s))
			take_ready(s);
}

bool
pipes_pending(const struct pipes *pipes)
{
	const struct command_pipe *s;

	for (s = pipes->first; s != NULL; s = s->next)
		if (s->draining && s->left > 0)
			return true;
	return false;
}

bool
pipes_any_open(const struct pipes *pipes, const struct output *to)
{
	for (const struct command_pipe *s = pipes->first; s != NULL; s = s->next)
		if (s->lines.to == to && s->fd != -1)
			return true;
	return false;
}

void
pipes_close_all(struct pipes *pipes, const struct output *to)
{
	for (struct command_pipe *s = pipes->first; s != NULL; s = s->next)
		if (s->lines.to == to) {
			lines_finish(&s->lines);
			pipe_close(s);
		}
}
