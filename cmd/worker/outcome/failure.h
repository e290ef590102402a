/* SPDX-License-Identifier: MIT */
/* failure - gathers the facts for disposition.h, and carries out its decisions; only it counts a task's attempts */
#ifndef FAILURE_H
#define FAILURE_H

#include "worker/outcome/outcome.h"

/* Handles the failed job of a task or batch.  `why' goes into the warning; if NULL, the job's result is described. */
void	failure_handle(struct outcomes *o, struct task *t, enum exit_action action, const char *why);
/* Decides again on a task after `event', and warns unless `why' is NULL.  Returns false if the task stays as it is. */
bool	failure_event(struct outcomes *o, struct task *t, enum disposition_event event, const char *why);
struct disposition failure_decide(const struct outcomes *o, const struct task *t, enum disposition_event event);
/* Call before each job.  True if earlier failures keep it from running now, and the task has been dealt with. */
bool	failure_preempts(struct outcomes *o, struct task *t, bool redelivered);

#endif
