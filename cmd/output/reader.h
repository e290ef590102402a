/* SPDX-License-Identifier: MIT */
/*
 * reader - how much of what was written to a pipe has been read
 *
 * Linux reports the unread bytes at the write end, even after the reader has exited.  Where a system reports none,
 * everything written counts as read.  Bytes of other writers count as unread bytes of ours, which errs on the safe
 * side.  No event announces a read, so the pipe is polled, less often the longer it stays unchanged.
 *
 * A parent may wait for our exit before it reads.  To avoid that deadlock, unread bytes count as delivered when the
 * program is bound to exit, reading has stalled, and ancestor.h finds such a parent.  Any other reader is waited for.
 */
#ifndef OUTPUT_READER_H
#define OUTPUT_READER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct reader {
	bool		 tracked, will_exit, is_socket;	/* set by the owner */
	uint64_t	 written, read;		/* bytes at the last measurement */
	uint64_t	 delivered;		/* bytes read, or left to a waiting parent */
	int64_t		 stalled_since;		/* last read, or first write into the empty pipe */
	uint64_t	 backlog_end;		/* the value of written at backlog_since; renewed once it is read */
	int64_t		 backlog_since;
	bool		 unrelated;		/* ANCESTOR_NONE was found */
	int64_t		 busy_at;		/* when an ancestor was last seen doing something else */
	uint64_t	 handed_over;		/* the end of the bytes that were left to a waiting parent */
	bool		 warned;
};

size_t	reader_unread(const struct reader *reader, int fd);
bool	reader_report_loss(const struct reader *reader);	/* after EPIPE; false: nothing is lost */
void	reader_measure(struct reader *reader, int fd, uint64_t written);
/* Gives a fast reader a fraction of a millisecond to empty the pipe, which is less than poll() can wait. */
void	reader_wait_briefly(struct reader *reader, int fd);
void	reader_check_stall(struct reader *reader, int fd);	/* applies the rule for a waiting parent */
int64_t	reader_deadline(const struct reader *reader, uint64_t written);	/* of the next measurement; -1: none */
bool	reader_pending(const struct reader *reader);	/* some bytes are not delivered yet */
bool	reader_is_slow(const struct reader *reader);	/* and have waited for a noticeable time */

#endif
