/* SPDX-License-Identifier: MIT */
/*
 * rewrite - tells a log that an editor has saved from a new generation
 *
 * An editor renames the file, writes a new one under its name and deletes the old one.  If the new file has the same
 * content, reading continues in it, and the old one is still watched for the writer that has it open.
 */
#ifndef REWRITE_H
#define REWRITE_H

#include "follow/scan.h"

/*
 * Corrects what scan_match() found, or warns that lines are sent again.  false: too early to tell; scan again.
 * `deferred_at' is when that was first said of this rotation, by rmq_now(), or 0.
 */
bool	rewrite_detect(struct scan *scan, struct segments *segments, int64_t deferred_at);

#endif
