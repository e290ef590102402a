/* SPDX-License-Identifier: MIT */
/* report - describes the worker to its user and its supervisor */
#ifndef WORKER_REPORT_H
#define WORKER_REPORT_H

#include "worker/worker.h"

void	report_jobs(const struct worker *w, int64_t now);	/* for SIGUSR2 */
void	report_start(const struct worker *w);
bool	report_shows_progress(const struct worker *w);
void	report_progress(const struct worker *w);
void	report_status(const struct worker *w);	/* to the supervisor, after a change */
const char *report_failing(const struct worker *w);	/* why; NULL: its health is ok */
void	report_health(struct worker *w);	/* at every turn: reports the status if that has changed */

#endif
