/* SPDX-License-Identifier: MIT */
/* wait - polls the worker's sessions, its runner, and the output of commands */
#ifndef WORKER_WAIT_H
#define WORKER_WAIT_H

#include "worker/worker.h"

void	wait_for_more(struct worker *w);	/* between two turns */
void	wait_for_handlers(struct worker *w);	/* after the last */

#endif
