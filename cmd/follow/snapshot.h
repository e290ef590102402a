/* SPDX-License-Identifier: MIT */
/*
 * snapshot - a tracker as the JSON text of a checkpoint
 *
 * Version 2 lists the segments.  Version 1, which a sender without --follow writes, is read as one live segment.
 * Its keys "path", "targets" and "live_birth_ns" are optional, since 0.3.0 neither writes nor reads them.
 * Other keys are ignored, such as "shredded" of 0.9.0.
 */
#ifndef SNAPSHOT_H
#define SNAPSHOT_H

#include "follow/tracker.h"

struct json_t;		/* jansson's */

/* Fills an empty tracker.  saved_ns: when the checkpoint was written.  false: `why` tells what is wrong with it. */
bool	 snapshot_read(struct tracker *t, struct json_t *json, int64_t saved_ns, struct rmq_error *why);
char	*snapshot_write(const struct tracker *t);	/* to be freed; NULL: no memory */

#endif
