/* SPDX-License-Identifier: MIT */
/* folder - the places for backups, in the order in which they are tried */
#ifndef BACKUP_FOLDER_H
#define BACKUP_FOLDER_H

#include <limits.h>

/* $XDG_STATE_HOME/rmq-tools, $HOME/.local/state/rmq-tools, $TMPDIR and /tmp. */
enum backup_folder { BACKUP_IN_STATE, BACKUP_IN_HOME, BACKUP_IN_TMPDIR, BACKUP_IN_TMP, BACKUP_FOLDERS };

/*
 * Creates the private file KIND-SUBJECT-TIME-XXXXXX with the suffix.  The subject may be "", and is shortened to what
 * needs no quotes.  Returns a descriptor for reading and writing, or -1 with errno set.  A $HOME that belongs to
 * another user, as under sudo, is left alone.
 */
int	backup_folder_create(enum backup_folder folder, const char *kind, const char *subject, const char *suffix,
	    char path[static PATH_MAX]);

static inline bool
backup_folder_is_temporary(enum backup_folder folder)
{
	return folder >= BACKUP_IN_TMPDIR;
}

#endif
