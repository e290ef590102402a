/* SPDX-License-Identifier: MIT */
/* forwarding - the options --forward and --forward-lines, and what the state of their target means for the worker */
#ifndef WORKER_FORWARDING_H
#define WORKER_FORWARDING_H

#include "worker/worker.h"

struct forwarding_options {
	const char	*whole, *lines;	/* the queues of --forward and --forward-lines; NULL: not given */
};

extern struct forwarding_options forwarding_options;

bool	forwarding_is_on(void);
/* Sets the target's configuration, or exits with 64.  Call it once the worker's own queues are known. */
void	forwarding_configure(struct worker *w);
bool	forwarding_is_ready(const struct worker *w);	/* false until the target is declared */
void	forwarding_run(struct worker *w, int64_t now);	/* call in each loop iteration, after jobs have ended */

#endif
