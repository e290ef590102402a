/* SPDX-License-Identifier: MIT */
/* report - describes the worker to its user and its supervisor */
#ifndef WORKER_REPORT_H
#define WORKER_REPORT_H

#include "worker/worker.h"

void	report_jobs(const struct worker *w, int64_t now);	/* prints the running jobs, on SIGUSR2 */
void	report_start(const struct worker *w);
bool	report_shows_progress(const struct worker *w);
void	report_progress(const struct worker *w);
void	report_totals(const struct worker *w);	/* prints the run's last line, on a terminal or with -v */
void	report_status(const struct worker *w);	/* sends the changed status to a supervisor such as systemd */
/* Returns why the worker is failing, or NULL if it is healthy. */
const char *report_failing(const struct worker *w);
/* Call in each loop iteration.  Sends the status if the result of report_failing() has changed. */
void	report_health(struct worker *w);

#endif
