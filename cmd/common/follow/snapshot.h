/* SPDX-License-Identifier: MIT */
/*
 * snapshot - converts the read positions in a followed log to and from the JSON of a checkpoint file
 *
 * Version 2 lists the log's generations.  Its keys "path", "targets" and "live_birth_ns" are optional, since 0.3.0
 * neither writes nor reads them, and so is "reported_ns", which came with 0.24.0.  Other keys are ignored, such as
 * "shredded" of 0.9.0.  Version 1, which a sender without --follow writes, is read as the position in the active file.
 */
#ifndef SNAPSHOT_H
#define SNAPSHOT_H

#include "follow/tracker.h"

struct json_t;		/* declared here so that this header does not need jansson.h */

/* Loads a checkpoint that was written at saved_ns into an empty tracker.  If it is invalid, sets `why' and fails. */
bool	 snapshot_read(struct tracker *t, struct json_t *json, int64_t saved_ns, struct rmq_error *why);
/* Returns the checkpoint's JSON, which the caller releases; NULL if memory runs out. */
struct json_t *snapshot_write(const struct tracker *t);

#endif
