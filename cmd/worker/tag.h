/* SPDX-License-Identifier: MIT */
/* tag - the prefix that --tag and --tagstring put before each line of a job's output */
#ifndef WORKER_TAG_H
#define WORKER_TAG_H

#include "worker/worker.h"

void	tag_compile(void);	/* exits with 64 if the format is wrong */
/* Escaped for `to', and valid until the next call; NULL: no tags.  A batch has its first message's, and "+N". */
const char *tag_of(struct worker *w, const struct runner_request *request, const struct output *to);

#endif
