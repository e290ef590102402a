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

/* Corrects what scan_match() found, or warns that lines are sent again.  false: too early to tell; scan again. */
bool	rewrite_detect(struct scan *scan, struct segments *segments);

#endif
