/* SPDX-License-Identifier: MIT */
/*
 * shred - tells a file that was overwritten with random bytes from a new generation
 *
 * Only the content can tell, since inodes are reused and a copy may be written over an older one.  When in doubt, a
 * file is sent: only an old one is skipped, if it has no line of text, all of it looks random, and the log's own
 * records do not.
 */
#ifndef SHRED_H
#define SHRED_H

#include "follow/scan.h"

/* Marks new candidates as shredded, and closes them; never the live one. */
void	shred_exclude(struct scan *scan, const struct segments *segments);
/* true: a file may be being shredded and it is too early to tell; scan again.  See rewrite_detect() for the time. */
bool	shred_in_progress(const struct scan *scan, int64_t deferred_at);

#endif
