/* SPDX-License-Identifier: MIT */
/*
 * backup - writes messages that exist nowhere else to a private file
 *
 * The first record creates the file, in the first folder that takes it (see folder.h).  Until its first sync, a file
 * that cannot grow moves on to the next folder; after that, its user relies on it, and may have named it.  If a record
 * cannot be written, the file keeps the whole records before that one, and takes no more.
 *
 * Beyond its first MiB, a backup leaves a reserve on its disk, unless it is of the kind BACKUP_RESCUED.
 */
#ifndef BACKUP_BACKUP_H
#define BACKUP_BACKUP_H

#include <rmq.h>

#include "backup/folder.h"

enum backup_kind {
	BACKUP_DISCARDED,	/* envelopes of the messages that `move --discard' deletes */
	BACKUP_UNSENT,		/* the undelivered records of a pipe, in the format of the input */
	BACKUP_RESCUED,		/* envelopes of messages that a quorum queue may drop */
	BACKUP_KINDS
};

/* Set the first two members, and the others to zero.  Otherwise read-only outside backup.c. */
struct backup {
	enum backup_kind kind;
	const char	*subject;	/* for the file's name: a queue or an exchange, or "" */
	char		 path[PATH_MAX];	/* "" while there is no file */
	enum backup_folder folder;
	int		 fd;
	bool		 is_open, was_synced;
	uint64_t	 size;		/* of the whole records */
	uint64_t	 allowed;	/* the size up to which the free space need not be measured again */
	char		 problem[128];	/* why a record is missing or unsafe, or "" */
	bool		 lacks_folder;	/* that problem is that no file could be created */
	bool		 is_damaged;	/* a part of a record may be missing too */
};

/* Writes one record, which consists of these pieces.  It is safe only after backup_sync(). */
[[nodiscard]] bool backup_add(struct backup *b, const struct rmq_bytes *pieces, size_t count);
/* Makes the whole records durable, also after a failed backup_add().  Fails if somebody has deleted the file. */
[[nodiscard]] bool backup_sync(struct backup *b);
[[nodiscard]] bool backup_close(struct backup *b);	/* some mounts store a file only now */
void	backup_remove(struct backup *b);	/* closes and deletes the file, if there is one */

static inline bool
backup_exists(const struct backup *b)
{
	return b->path[0] != '\0';
}

static inline bool
backup_has_failed(const struct backup *b)
{
	return b->problem[0] != '\0';
}

#endif
