/* SPDX-License-Identifier: MIT */
/*
 * rewrite - distinguishes a log file that an editor has saved from one that was rotated
 *
 * An editor renames the file, writes a new one under its name and deletes the old one.  If the new file has the same
 * content, reading continues in it, and the old one is still watched for the writer that has it open.
 */
#ifndef REWRITE_H
#define REWRITE_H

#include "follow/dirscan.h"

/*
 * If an editor has saved the log, corrects the result of dirscan_match(), or warns that lines are sent again.  Returns
 * false if it is too early to tell, and the caller must scan again.  `deferred_at' is the rmq_now() time at which the
 * caller first had to do so for this change, or 0.
 */
bool	rewrite_detect(struct dirscan *scan, struct generations *generations, int64_t deferred_at);

#endif
