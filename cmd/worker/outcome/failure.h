/* SPDX-License-Identifier: MIT */
/* failure - gathers the facts for disposition.h, carries out its decisions, and alone counts a task's attempts */
#ifndef FAILURE_H
#define FAILURE_H

#include "worker/outcome/outcome.h"

/* For a task or a batch.  `why' is for the warning; NULL: the result of the job says it. */
void	failure_handle(struct outcomes *o, struct task *t, enum exit_action action, const char *why);
/* For what happens to a task afterwards; warns unless `why' is NULL.  Returns false if it stays as it is. */
bool	failure_event(struct outcomes *o, struct task *t, enum disposition_event event, const char *why);
struct disposition failure_decide(const struct outcomes *o, const struct task *t, enum disposition_event event);
/* Before each job.  Returns true if earlier failures keep it from running now, and the task has been dealt with. */
bool	failure_preempts(struct outcomes *o, struct task *t, bool redelivered);

#endif
