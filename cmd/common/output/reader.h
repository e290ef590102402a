/* SPDX-License-Identifier: MIT */
/*
 * reader - tracks how much of what we wrote to a pipe has been read
 *
 * Linux reports the unread bytes at the write end, even after the reader has exited.  Where a system reports none,
 * everything written counts as read.  Bytes of other writers count as unread bytes of ours, which errs on the safe
 * side.  No event announces a read, so the pipe is polled, less often the longer it stays unchanged.
 *
 * A parent may wait for our exit before it reads.  To avoid that deadlock, unread bytes count as delivered when this
 * program will exit by itself, reading has stalled, and ancestor.h finds such a parent.  Any other reader is waited
 * for.
 */
#ifndef OUTPUT_READER_H
#define OUTPUT_READER_H

#include <stddef.h>
#include <stdint.h>

struct reader {
	bool		 tracked, will_exit, is_socket;	/* set by output.c; read-only in reader.c */
	uint64_t	 written, read;		/* total bytes written and read, as last measured */
	uint64_t	 delivered;		/* bytes read, or left for a parent that reads after our exit */
	int64_t		 stalled_since;		/* time of the last read, or of the first write to the empty pipe */
	uint64_t	 backlog_end;		/* `written' at the time backlog_since; reset once that is read */
	int64_t		 backlog_since;
	bool		 unrelated;		/* the pipe's reader is known not to be an ancestor process */
	int64_t		 busy_at;		/* when the ancestor was last seen not waiting for our exit */
	uint64_t	 handed_over;		/* `written' when unread bytes were last counted as delivered */
	bool		 warned;
};

size_t	reader_unread(const struct reader *reader, int fd);
/* Call after EPIPE.  If bytes that were counted as delivered were never read, warns and returns true. */
bool	reader_report_loss(const struct reader *reader);
void	reader_measure(struct reader *reader, int fd, uint64_t written);
/* Gives a fast reader a fraction of a millisecond to empty the pipe, which is less than poll() can wait. */
void	reader_wait_briefly(struct reader *reader, int fd);
/* If reading has stalled, counts the unread bytes as delivered to a parent that waits for our exit, or else warns. */
void	reader_check_stall(struct reader *reader, int fd);
/* Returns the time at which the pipe should next be measured, or -1 if there is no need. */
int64_t	reader_deadline(const struct reader *reader, uint64_t written);
bool	reader_pending(const struct reader *reader);	/* whether some written bytes still wait to be read */
bool	reader_is_slow(const struct reader *reader);	/* whether unread bytes have waited for 50 ms or more */

#endif
