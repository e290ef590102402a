/* SPDX-License-Identifier: MIT */
/*
 * exits - what the end of a command means for its message
 *
 * 0 acknowledges it, 65 and 100 say that the message will never be any good,
 * 75 that it is too early for it; all else is a failure and tried again.  --exit-map changes that, so that
 * commands written for rabbitmq-cli-consumer work as they are:
 * https://github.com/corvus-ch/rabbitmq-cli-consumer
 */
#ifndef EXITS_H
#define EXITS_H

#include "tool/opt.h"
#include "worker/job/result.h"

/* Those up to ACTION_LATER follow the retry policy. */
enum exit_action {
	ACTION_RETRY,
	ACTION_DEAD,
	ACTION_LATER,		/* tried again, and no failure */
	ACTION_ACK,
	ACTION_REJECT,		/* dropped, or where the queue's own dead-letter exchange leads */
	ACTION_REJECT_REQUEUE,
	ACTION_NACK,
	ACTION_NACK_REQUEUE,
	ACTION_STOP		/* the worker: it goes back as it came */
};

opt_set	exit_map_set;
enum exit_action exit_map_action(struct result result);
bool	exit_map_requeues(void);	/* for any status */
bool	exit_map_retries(void);	/* some status follows the retry policy */

#endif
