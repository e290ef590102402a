/* SPDX-License-Identifier: MIT */
/* save - a file that is there as a whole or not at all */
#ifndef SAVE_H
#define SAVE_H

#include <sys/types.h>

#define SAVE_DRAFT ".rmq-tools"	/* the name of a file that is not whole yet ends with it */

/*
 * Puts the text in place of what the file had: written beside it, synced, renamed, and the directory synced; a file
 * that was there keeps its mode, and under root also its owner and group.  What is no regular file (a pipe,
 * /dev/stderr) is written to as it is.  What another user may have laid there is EACCES (see trust.h).  false: errno
 * tells why, and nothing has changed.
 */
bool	save_file(const char *path, const char *text, mode_t);
/*
 * The same, and the file stays open: its descriptor, -1: errno tells why.  A new one was locked with flock(2) before it
 * had the name.
 */
int	save_locked(const char *path, const char *text, mode_t);
/* Whether a file ends with half a record, as after a power failure.  SAVE_UNKNOWN: the system failed; see errno. */
enum save_ending { SAVE_WHOLE, SAVE_CUT, SAVE_UNKNOWN };
enum save_ending save_check_ending(const char *path, int delimiter);
/* Stores that byte, or -1 if it is no readable regular file or has no records.  False: the system failed; see errno. */
bool	save_last_byte(const char *path, int *last);
/* Syncs the directory of a file that is in place.  Only warns of a failure, once, as a retry would duplicate. */
void	save_name(const char *path);
/* Creates a private directory unless the name exists, and syncs it like save_name().  Sets errno on failure. */
bool	save_directory(const char *path);
/*
 * Like save_file() and save_directory(), but what root creates gets the owner and group of the directory that holds it.
 * The file is private, and replaces whatever has its name, even a link.
 */
bool	save_file_for_owner(const char *path, const char *text);
bool	save_directory_for_owner(const char *path);

#endif
