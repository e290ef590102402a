/* SPDX-License-Identifier: MIT */
/* segment - what a log received between two rotations, whichever file holds it now, and how much of it was sent */
#ifndef SEGMENT_H
#define SEGMENT_H

#include <sys/queue.h>

#include "follow/fingerprint.h"
#include "input/input.h"

struct segment {
	TAILQ_ENTRY(segment) link;

	/* Saved in the checkpoint. */
	struct fingerprint fingerprint;
	struct input_position confirmed;
	struct file_info seen;		/* of the file in the directory, when it was last looked at */
	bool		 live;		/* that file is the one that the log is written to */
	bool		 exhausted;	/* a compressed file was read to its end */

	char		*path;		/* for messages; NULL until it is found */
	struct logfile	 file;		/* stays open for a while after it is deleted or moved away */
	uint64_t	 read_offset;	/* past .confirmed by what is in flight and by an unterminated line */
	size_t		 candidate;	/* index for scan_find(), which checks it */
	bool		 listed;	/* the last scan found it in the directory */
	bool		 sealed;	/* the file is a copy or an archive, which no writer has open */
	bool		 gone;		/* it is in no file any more */
};

TAILQ_HEAD(segments, segment);		/* the oldest first */

struct segment *segment_append(struct segments *list);	/* exits 71 if there is no memory */
struct segment *segment_newest(const struct segments *list);	/* or NULL */
void	segment_remove(struct segments *list, struct segment *segment);
/* Looks at the open file again.  false: it no longer holds the segment, and was closed. */
bool	segment_refresh(struct segment *segment);
bool	segment_has_unread(const struct segment *segment);
/* As logfile_try_read(); ESTALE if the file no longer holds the segment, and was closed. */
ssize_t	segment_read(struct segment *segment, char *buffer, size_t len);
bool	segment_is_sent(const struct segment *segment);		/* all that it has now is confirmed */
bool	segment_has_successor(const struct segment *segment);	/* a later one is not empty */
bool	segment_is_finished(const struct segment *segment);	/* no writer is expected to append to it */

#endif
