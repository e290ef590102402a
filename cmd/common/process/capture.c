/* SPDX-License-Identifier: MIT */
/* See capture.h. */

#include <sys/wait.h>

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

#include "process/capture.h"
#include "process/guard.h"
#include "tool/tool.h"

enum { READ_SIZE = 64 * 1024, MAX_POLL_MS = 50 };
/* Enough reads to empty a pipe, but limited so that an endless writer cannot starve the caller. */
enum { READS_PER_POLL = 32 };

static LIST_HEAD(, capture) running;

static void
close_end(int *fd)
{
	if (*fd != -1)
		close(*fd);
	*fd = -1;
}

static bool
open_pipe(int ends[static 2])
{
	return pipe2(ends, O_CLOEXEC) == 0 && fcntl(ends[0], F_SETFL, O_NONBLOCK) != -1;
}

bool
capture_start(struct capture *c, struct job job, struct capture_options options, struct job_error *error)
{
	int output[2] = { -1, -1 }, errors[2] = { -1, -1 };
	pid_t pid = -1;

	c->output.len = c->errors.len = 0;
	if (open_pipe(output) && (!options.errors_apart || open_pipe(errors))) {
		job.output = output[1];
		job.errors = options.with_errors && !options.errors_apart ? output[1] : errors[1];
		pid = job_start(&job, error);
	} else
		*error = (struct job_error){ JOB_NO_RESOURCES, errno };
	close_end(&output[1]);
	close_end(&errors[1]);
	if (pid == -1) {
		close_end(&output[0]);
		close_end(&errors[0]);
		return false;
	}
	*c = (struct capture){ .options = options, .pid = pid, .fd = output[0], .errors_fd = errors[0],
	    .output = c->output, .errors = c->errors };
	c->started_at = c->active_at = rmq_now();
	LIST_INSERT_HEAD(&running, c, link);
	return true;
}

static void
finish(struct capture *c)
{
	close_end(&c->fd);
	close_end(&c->errors_fd);
	guard_reaped(c->pid);
	LIST_REMOVE(c, link);
	c->pid = 0;
}

static void
read_pipe(struct capture *c, int *fd, struct rmq_buffer *to, bool tail_only, size_t head)
{
	for (int i = 0; i < READS_PER_POLL && *fd != -1; i++) {
		ssize_t n;

		tool_require_memory(rmq_buffer_reserve(to, READ_SIZE + (head > 0 ? head - to->len : 0)));
		if ((n = read(*fd, to->data + to->len, READ_SIZE)) == -1)
			return;
		c->active_at = rmq_now();
		to->len += (size_t)n;
		if (tail_only && to->len > CAPTURE_TAIL)
			rmq_buffer_drop(to, to->len - CAPTURE_TAIL);
		if (head > 0 && to->len > head)
			to->len = head;
		if (n == 0)
			close_end(fd);
	}
}

static void
read_output(struct capture *c)
{
	read_pipe(c, &c->fd, &c->output, c->options.tail_only, c->options.head);
	read_pipe(c, &c->errors_fd, &c->errors, true, 0);
}

void
capture_reaped(pid_t pid, int status)
{
	struct capture *c;

	LIST_FOREACH(c, &running, link)
		if (c->pid == pid && !c->reaped) {
			c->reaped = true;
			c->status = status;
		}
}

/* If all output is wanted, this also waits for the end of the pipe: a child of the command may still be writing. */
enum capture_state
capture_poll(struct capture *c)
{
	bool keeps_all = !c->options.tail_only && c->options.head == 0;

	read_output(c);
	if (c->output.len > (size_t)CAPTURE_MAX_MIB << 20) {
		capture_kill(c);
		return CAPTURE_TOO_LARGE;
	}
	if ((c->fd == -1 || !keeps_all) && (c->reaped || waitpid(c->pid, &c->status, WNOHANG) == c->pid)) {
		read_output(c);
		finish(c);
		return CAPTURE_EXITED;
	}
	if (c->options.timeout_ms == 0 || rmq_now() < c->started_at + c->options.timeout_ms)
		return CAPTURE_RUNNING;
	capture_kill(c);
	return CAPTURE_TIMED_OUT;
}

/* A command normally exits right after closing its output, so it is polled quickly then, with a growing interval. */
int64_t
capture_deadline(const struct capture *c)
{
	int64_t now = rmq_now(), backoff_ms = now - c->active_at + 1;

	return now + (c->fd == -1 && backoff_ms < MAX_POLL_MS ? backoff_ms : MAX_POLL_MS);
}

/* A command that we may not signal, such as sudo, is not waited for. */
void
capture_kill(struct capture *c)
{
	if (c->pid == 0)
		return;
	job_kill(c->pid, SIGKILL);
	if (!c->reaped && kill(c->pid, SIGKILL) == 0)
		while (waitpid(c->pid, &c->status, 0) == -1 && errno == EINTR)
			;
	finish(c);
}
