/* SPDX-License-Identifier: MIT */
/*
 * shred - tells a file that was overwritten with random bytes from a new generation
 *
 * Only the content can tell, since inodes are reused and a copy may be written over an older one.  When in doubt, a
 * file is sent: it is skipped only if all of it looks random, and the log's own records do not.
 */
#ifndef SHRED_H
#define SHRED_H

#include "follow/scan.h"

/* Marks new candidates as shredded.  The live one stays new, after its random bytes; the others are closed. */
void	shred_exclude(struct scan *scan, const struct segments *segments);
/* true: a file may be being shredded and it is too early to tell; scan again.  See rewrite_detect() for the time. */
bool	shred_in_progress(const struct scan *scan, const struct segments *segments, int64_t deferred_at);

#endif
