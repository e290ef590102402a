/* SPDX-License-Identifier: MIT */
/*
 * blame - keeps an output that is gone, or a full TMPDIR, from being blamed on messages
 *
 * A job cannot write to a closed terminal, or to a pipe or socket without a reader, and its status does not show
 * whether that is why it has failed.  So if it has inherited such an output, its failure uses no attempt.  The worker
 * then stops, because every later job could fail alike.  The same holds if a captured output finds no room, unless it
 * could never fit.
 *
 * A worker whose queue would be deleted with it goes on instead, unless a job has died of SIGPIPE.
 */
#ifndef WORKER_BLAME_H
#define WORKER_BLAME_H

#include "worker/worker.h"

enum blame {
	BLAME_JOB,	/* its result counts */
	BLAME_WORKER,	/* the worker is stopping, and the task must be requeued */
	BLAME_PENDING	/* a queue is being probed; ask again in the next loop iteration */
};

/* Call for a job that has ended. */
enum blame blame_output(struct worker *w, const struct task *t);
bool	blame_stop_deletes_queue(struct worker *w);	/* as far as that is known without a probe */

#endif
