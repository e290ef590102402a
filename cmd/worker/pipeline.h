/* SPDX-License-Identifier: MIT */
/*
 * pipeline - the worker as one stage of a pipeline: its options, and the pipe to the next stage
 *
 * The outputs themselves are published by worker/outcome/forward.h.
 */
#ifndef WORKER_PIPELINE_H
#define WORKER_PIPELINE_H

#include "worker/worker.h"

struct pipeline_options {
	const char	*whole, *lines;	/* the queues of --forward and --forward-lines; NULL: not given */
};

extern struct pipeline_options pipeline_options;

bool	pipeline_forwards(void);
/* Configures forwarding, or exits with 64.  Call it once the worker's own queues are known. */
void	pipeline_configure(struct worker *w);
/* The stages share a log, so this begins each later line of a stage with its queue's name. */
void	pipeline_label_lines(const struct worker *w);
bool	pipeline_is_ready(const struct worker *w);	/* false until the downstream queue is declared */
void	pipeline_run(struct worker *w, int64_t now);	/* call in each loop iteration, after jobs have ended */
/* For a worker that ends because its queues are empty: warns if it is a stage that shares one of them. */
void	pipeline_warn_of_peers(const struct worker *w);

#endif
