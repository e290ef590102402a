/* SPDX-License-Identifier: MIT */
/*
 * worker - the state that the files of this folder share
 *
 * The decisions are made in control/, schedule/ and outcome/, which do not see this header.
 * The files beside it connect those modules to the session, the runner and the output.
 */
#ifndef WORKER_H
#define WORKER_H

#include <rmq_probe.h>

#include "connect/parent.h"
#include "loop/rate.h"
#include "process/capture.h"
#include "tap/tap.h"
#include "worker/fleet.h"
#include "worker/outcome/outcome.h"
#include "worker/queues.h"
#include "worker/subscriber.h"

enum output_mode { OUTPUT_OURS, OUTPUT_LINES, OUTPUT_PIECE };	/* see worker/results.h */

struct worker {
	const struct rmq_config *config;
	char		**command;	/* NULL: the tutorial's simulated work */
	struct worker_queue *queues;
	size_t		 nqueues;
	const struct tap *tap;		/* -e; NULL: none */
	size_t		 jobs;		/* commands that may run at once */
	environ_export	*connection;	/* for the commands' environment */
	char		 broker[PARENT_TEXT];	/* likewise */
	bool		 queues_named;	/* by the user */
	bool		 resident, chats, replies_to;

	struct rmq	*mq;
	struct rmq	*peers_mq;	/* see worker/peers.h; NULL: not open */
	struct rmq	**sessions;	/* all that are polled */
	struct link	 link;
	struct unsettled *unsettled;
	bool		 was_subscribed, session_ended;
	bool		 met_counted;	/* a delivery whose requeue uses up a delivery limit */
	char		 trouble[600];	/* why there was no connection at the shutdown, or "" */
	int64_t		 began, taken_back_at;
	bool		 hold_timed_out;	/* the broker has taken deliveries back during this suspension */
	const char	*failing;	/* as last reported; only compared */

	struct counters	 counters;
	struct admission admission;
	int64_t		 subscriber_at;	/* when subscriber_run() is next due; -1: no time is set */
	struct shutdown	 shutdown;
	struct schedule	 schedule;
	struct outcomes	 outcomes;
	struct runner	*runner;
	struct capture	 check;		/* see worker/check.h */
	struct rate	 rate;
	struct fleet	 fleet;
	struct empty	 empty;
	struct finish	 finish;
	enum finish_verdict round_verdict, last_verdict;	/* of this round of counts, and of the last one */
	int64_t		 next_round_at;
	int64_t		 sampled_at;	/* see worker/backlog.h */
	int64_t		 stall_sampled_at;

	/* See worker/results.h. */
	enum output_mode output;
	struct pipes	 pipes;
	struct output	 out, err;
	uint64_t	 last_cookie;
	bool		 writes;	/* `out' is open */
	bool		 output_linked;	/* standard output is a file that is not known to be deleted */
	bool		 warned_output, warned_no_reader, warned_no_id;
};

/* Needs the first group of members, the limits of the counters, the admission and the grace period. */
int	worker_run(struct worker *w);	/* returns the exit status */

#endif
