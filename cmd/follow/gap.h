/* SPDX-License-Identifier: MIT */
/*
 * gap - warns of lines that are lost, and of generations that may have been missed
 *
 * Rotation removes the oldest generation first.  So while the newest known one is in the set, all later ones are.
 * Once it has left, only a count of the new files, from the system's notifications, rules out a gap.
 */
#ifndef GAP_H
#define GAP_H

#include "follow/scan.h"
#include "follow/tracker.h"

/* To be called after scan_match(), before its result is applied. */
void	gap_report(struct tracker *t, const struct scan *scan);
/* To be called for each scan: warns once if the log has no file left, and its directory stays missing. */
void	gap_check_directory(struct tracker *t);

#endif
