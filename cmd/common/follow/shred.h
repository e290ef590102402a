/* SPDX-License-Identifier: MIT */
/*
 * shred - distinguishes a log file that shred(1) has overwritten with random bytes from a new log file
 *
 * Only the content can tell, since inodes are reused and a copy may be written over an older one.  When in doubt, a
 * file is sent.  It is skipped only if it is not the active file, has no line of text and looks random throughout,
 * while the log's own records do not.
 */
#ifndef SHRED_H
#define SHRED_H

#include "follow/dirscan.h"

/* Marks and closes the new files that hold only random bytes, so that they are not sent; never the active log file. */
void	shred_exclude(struct dirscan *scan, const struct generations *generations);
/*
 * Whether shred(1) may be overwriting a file right now, so that the caller must scan again.  `deferred_at' is the
 * rmq_now() time at which it first had to, or 0.
 */
bool	shred_in_progress(const struct dirscan *scan, int64_t deferred_at);

#endif
