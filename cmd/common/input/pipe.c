/* SPDX-License-Identifier: MIT */
/* See pipe.h. */

#include <sys/ioctl.h>

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include "input/pipe.h"

size_t
input_preview(struct input *in)
{
#if defined(__linux__)
	int copy[2], size;

	if (ioctl(in->fd, FIONREAD, &size) == -1 || pipe2(copy, O_CLOEXEC) == -1)
		return 0;
	if (tee(in->fd, copy[1], INPUT_READ_SIZE, SPLICE_F_NONBLOCK) == size) {
		input_read_from(in, copy[0], (size_t)size);
		in->at_end = in->error == 0;
	}
	close(copy[0]);
	close(copy[1]);
#endif
	return in->buffer.len;
}

bool
input_is_readable(const struct input *in)
{
	return poll(&(struct pollfd){ .fd = in->fd, .events = POLLIN }, 1, 0) == 1;
}

void
input_discard(const struct input *in, size_t size)
{
	struct input scratch = { 0 };

	if (input_is_readable(in))
		input_read_from(&scratch, in->fd, size);
	rmq_buffer_free(&scratch.buffer);
}

void
input_complete_record(struct input *in, bool after_signal)
{
	for (size_t i = 0; i < INPUT_READ_SIZE; i++) {
		if (input_peek(in, NULL) != INPUT_MORE || in->taken + in->multiline.len == in->buffer.len ||
		    !input_is_readable(in))
			return;
		input_read_from(in, in->fd, 1);
		if (in->at_end && after_signal) {
			in->at_end = false;
			return;
		}
	}
}

/* A pipe that is empty and has no writer left has nothing more, even if its end has not been read. */
bool
input_has_unread(const struct input *in)
{
	struct pollfd rest = { .fd = in->fd, .events = POLLIN };

	if (in->at_end)
		return false;
	return poll(&rest, 1, 0) != 1 || rest.revents != POLLHUP;
}
