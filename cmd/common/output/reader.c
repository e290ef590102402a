/* SPDX-License-Identifier: MIT */
/* See reader.h. */

#include <sys/ioctl.h>

#include <poll.h>
#include <time.h>

#include <rmq.h>

#include "output/ancestor.h"
#include "output/reader.h"
#include "tool/tool.h"

enum {
	BRIEF_WAIT_NS = 10000, BRIEF_WAITS = 3,
	MAX_POLL_MS = 100,
	SLOW_MS = 50,
	FIRST_READ_MS = 3000,	/* time that a parent which waits for our exit gets for its first read */
	NEXT_READ_MS = 30000,	/* time that such a parent gets for each later read */
	/* The parent must be seen waiting for this long, as a shell briefly seems to wait after each command. */
	OBSERVE_MS = 1000,
	WARN_MS = 10000
};

/*
 * Returns the number of unread bytes, which for a socket includes overhead.  If a socket's reader closes it early, the
 * kernel drops the unread bytes and reports POLLERR; then everything counts as unread.
 */
size_t
reader_unread(const struct reader *reader, int fd)
{
	struct pollfd p = { .fd = fd };
	int n = 0;

	if (ioctl(fd, reader->is_socket ? TIOCOUTQ : FIONREAD, &n) == -1)
		return 0;
	return reader->is_socket && poll(&p, 1, 0) == 1 && (p.revents & POLLERR) ? INT32_MAX : (size_t)n;
}

void
reader_measure(struct reader *reader, int fd, uint64_t written)
{
	uint64_t unread;
	int64_t now;

	if (!reader->tracked || reader->read == written)
		return;
	unread = reader_unread(reader, fd);
	now = rmq_now();
	if (reader->read == reader->written)
		reader->stalled_since = now;
	if (reader->read + unread < written) {
		reader->read = written - unread;
		reader->stalled_since = now;
	}
	if (reader->read >= reader->backlog_end) {
		reader->backlog_end = written;
		reader->backlog_since = now;
	}
	if (reader->read > reader->delivered)
		reader->delivered = reader->read;
	reader->written = written;
}

bool
reader_pending(const struct reader *reader)
{
	return reader->delivered < reader->written;
}

bool
reader_report_loss(const struct reader *reader)
{
	if (reader->handed_over > reader->read)
		tool_warn("the parent process has closed the pipe without reading it; acknowledged messages are lost");
	return reader->handed_over > reader->read;
}

bool
reader_is_slow(const struct reader *reader)
{
	return reader_pending(reader) && rmq_now() - reader->backlog_since >= SLOW_MS;
}

void
reader_wait_briefly(struct reader *reader, int fd)
{
	for (int i = 0; i < BRIEF_WAITS && reader_pending(reader) && !reader_is_slow(reader); i++) {
		nanosleep(&(struct timespec){ .tv_nsec = BRIEF_WAIT_NS }, NULL);
		reader_measure(reader, fd, reader->written);
	}
}

static bool
ancestor_waits(struct reader *reader, int fd)
{
	enum ancestor ancestor = reader->unrelated ? ANCESTOR_NONE : ancestor_of_pipe(fd, reader->read > 0);

	reader->unrelated = ancestor == ANCESTOR_NONE;
	if (ancestor != ANCESTOR_WAITING)
		reader->busy_at = rmq_now();
	return ancestor == ANCESTOR_WAITING && rmq_now() - reader->busy_at >= OBSERVE_MS;
}

void
reader_check_stall(struct reader *reader, int fd)
{
	int64_t stalled_ms, limit_ms = reader->read == 0 ? FIRST_READ_MS : NEXT_READ_MS;

	if (!reader->will_exit || !reader_pending(reader))
		return;
	stalled_ms = rmq_now() - reader->stalled_since;
	if (stalled_ms < limit_ms - OBSERVE_MS)
		return;
	if (ancestor_waits(reader, fd) && stalled_ms >= limit_ms) {
		if (reader->read > 0 && reader->handed_over == 0)
			tool_warn("warning: the parent process has stopped reading; the messages in the pipe count as "
			    "delivered, and are lost unless it reads them");
		reader->handed_over = reader->delivered = reader->written;
	} else if (stalled_ms >= (reader->read == 0 ? WARN_MS : NEXT_READ_MS) && !reader->warned) {
		tool_warn("waiting for standard output to be read");
		reader->warned = true;
	}
}

int64_t
reader_deadline(const struct reader *reader, uint64_t written)
{
	int64_t now, interval_ms;

	if (!reader->tracked || reader->delivered == written)
		return -1;
	now = rmq_now();
	if (written > reader->written)
		return now;
	interval_ms = 1 + (now - reader->stalled_since) / 4;
	return now + (interval_ms < MAX_POLL_MS ? interval_ms : MAX_POLL_MS);
}
