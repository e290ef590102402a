/* SPDX-License-Identifier: MIT */
/*
 * skipped - reports the messages that are acknowledged without a run, because their jobs are done already
 *
 * A lost connection can bring a whole batch back.  Only the first few redeliveries of a series therefore get a line
 * each.  The others are counted, and reported when none has come for a second.
 *
 * A repeated batch can consist of messages that --once has recorded.  Those get a line each only with -v.  Their count
 * is reported when none has come for a minute.
 */
#ifndef SKIPPED_H
#define SKIPPED_H

#include "worker/job/tasks.h"

struct skipped_series {
	size_t		 count;
	int64_t		 ends_at;
};

/* A zeroed struct has no series. */
struct skipped {
	struct skipped_series redelivered, recorded;
	bool		 verbose;
};

/* `recorded' says that the file of --once has the message. */
void	skipped_report(struct skipped *s, const struct task *t, bool recorded);
void	skipped_run(struct skipped *s, int64_t now);	/* call in each loop iteration */
void	skipped_flush(struct skipped *s);		/* ends both series, as at the worker's exit */
int64_t	skipped_deadline(const struct skipped *s);	/* -1: none */

#endif
