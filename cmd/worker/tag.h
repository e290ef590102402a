/* SPDX-License-Identifier: MIT */
/* tag - the prefix that --tag and --tagstring put before each line of a job's output */
#ifndef WORKER_TAG_H
#define WORKER_TAG_H

#include "worker/worker.h"

void	tag_compile(void);	/* parses --tagstring; exits with 64 if it is malformed */
/*
 * Returns the prefix for a job's output, escaped for `to' and valid until the next call; NULL without tags.  A batch
 * gets the tag of its first message, and "+N" for the others.
 */
const char *tag_of(struct worker *w, const struct runner_request *request, const struct output *to);

#endif
