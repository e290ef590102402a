/* SPDX-License-Identifier: MIT */
/* attempt - turns the result of a job into an ack, a reply, an output to forward or a failure */
#ifndef ATTEMPT_H
#define ATTEMPT_H

#include "worker/outcome/outcome.h"

/* Call this once the job's output has been written or, with `output_lost', never will be. */
void	attempt_ended(struct outcomes *o, struct task *t, bool output_lost);
void	attempt_not_started(struct outcomes *o, struct task *t, const char *command, int error);
void	attempt_skip(struct outcomes *o, struct task *t);	/* acknowledges a task whose argument is empty */
void	attempt_resume_due(struct outcomes *o, int64_t now);	/* continues the tasks whose wait has ended */

#endif
