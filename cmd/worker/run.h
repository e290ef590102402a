/* SPDX-License-Identifier: MIT */
/* run - prepares a task for its next attempt, and passes it to the runner */
#ifndef WORKER_RUN_H
#define WORKER_RUN_H

#include "worker/worker.h"

void	run_open(struct worker *w);	/* opens the kind of runner that the options ask for */
void	run_command(struct worker *w, struct task *t, const struct rmq_delivery *d);
void	run_batch(struct worker *w, struct task *leader, int input_file);	/* the caller closes the file */
void	run_fail_batch(struct worker *w, struct task *leader, int error);	/* if its input cannot be written */
unsigned run_attempts_before(const struct rmq_table *headers);

/* These are the parts of run_command().  run_look() returns false if it has dealt with the task without running it. */
bool	run_look(struct worker *w, struct task *t, const struct rmq_delivery *d, struct rmq_properties *p);
struct environ_source run_message(const struct worker *w, const struct task *t, const struct rmq_delivery *d,
	    const struct rmq_properties *p);

#endif
