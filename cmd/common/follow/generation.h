/* SPDX-License-Identifier: MIT */
/* generation - what a log received between two rotations, whichever file holds it now, and how much of it was sent */
#ifndef GENERATION_H
#define GENERATION_H

#include <sys/queue.h>

#include "follow/fingerprint.h"
#include "input/input.h"

struct generation {
	TAILQ_ENTRY(generation) link;

	/* These members are saved in the checkpoint file. */
	struct fingerprint fingerprint;
	struct input_position confirmed;
	struct file_info seen;		/* the status of its file, when last seen in the directory */
	bool		 live;		/* its file is the one that the log is being written to */
	bool		 exhausted;	/* its file is compressed, and was read to the end */

	char		*path;		/* its file's last known path; NULL until the file is found */
	struct logfile	 file;		/* stays open for a while after it is deleted or moved away */
	uint64_t	 read_offset;	/* next byte to read; ahead of .confirmed by unconfirmed data */
	struct file_info synced;	/* which file generation_sync() has last synced, and at what size */
	size_t		 candidate;	/* index of its file in the last scan; dirscan_find() validates it */
	bool		 listed;	/* the last directory scan found its file */
	bool		 sealed;	/* the file is a copy or an archive, which no writer has open */
	bool		 gone;		/* no file holds this content any more */
};

TAILQ_HEAD(generations, generation);	/* a log's generations, oldest first */

struct generation *generation_append(struct generations *list);	/* exits if memory runs out */
struct generation *generation_newest(const struct generations *list);	/* NULL if the list is empty */
void	generation_remove(struct generations *list, struct generation *g);
/* Checks the open file again.  If its content was replaced, as by truncation, closes it and returns false. */
bool	generation_refresh(struct generation *g);
bool	generation_has_unread(const struct generation *g);
/* Reads on, like logfile_try_read().  If the file's content was replaced, closes it and fails with ESTALE. */
ssize_t	generation_read(struct generation *g, char *buffer, size_t len);
/* Syncs the file if it has changed, so that it still matches the next checkpoint after a power cut. */
void	generation_sync(struct generation *g);
/* Whether the broker has confirmed everything that the file holds now. */
bool	generation_is_sent(const struct generation *g);
/* Whether a later generation of the log has any content. */
bool	generation_has_successor(const struct generation *g);
/* Whether the file was rotated, and no writer is expected to append to it any more. */
bool	generation_is_finished(const struct generation *g);

#endif
