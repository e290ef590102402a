/* SPDX-License-Identifier: MIT */
/* stop - watches the worker's limits, gathers the facts for worker/control/shutdown.h, and carries out its stages */
#ifndef STOP_H
#define STOP_H

#include "worker/worker.h"

bool	stop_is_planned(const struct worker *w);	/* true if an option makes the worker end by itself */
void	stop_signal(struct worker *w, int sig);
void	stop_run(struct worker *w, int64_t now);
/* Advances the shutdown.  Returns true if something changed, so that subscriber_run() must be called again. */
bool	stop_advance(struct worker *w, int64_t now);
int64_t	stop_deadline(const struct worker *w);		/* when a limit or a shutdown stage next expires; -1: never */
int	stop_conclude(const struct worker *w, bool not_copied);	/* explains the exit status, and returns it */

#endif
