/* SPDX-License-Identifier: MIT */
/*
 * gap - warns about lost log lines, and about rotated files that may have been deleted before we saw them
 *
 * Rotation deletes the oldest file first.  So while the newest generation that we know still exists, all later ones do.
 * Once it is gone, only inotify's count of newly created files can rule out a gap.
 */
#ifndef GAP_H
#define GAP_H

#include "follow/dirscan.h"
#include "follow/tracker.h"

/* Warns about log lines that may have been missed.  Call it after dirscan_match(), before its result is applied. */
void	gap_report(struct tracker *t, const struct dirscan *scan);
/* Warns once if the log has no file left and its directory stays missing.  Call it after each directory scan. */
void	gap_check_directory(struct tracker *t);

#endif
