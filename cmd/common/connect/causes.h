/* SPDX-License-Identifier: MIT */
/* causes - reports why a connection is being retried under --keep-trying: each new cause once, then the recovery */
#ifndef CONNECT_CAUSES_H
#define CONNECT_CAUSES_H

#include <rmq.h>

#define CAUSES_ADVICE "; --keep-trying waits until that is resolved"

/* Prints any new reason for which the sessions are retrying, or their recovery.  Call it before each poll. */
void	causes_report(struct rmq *const *sessions, size_t nsessions);
/* Notes that the caller has printed this RMQ_LOST or RMQ_READY event, so that causes_report() does not repeat it. */
void	causes_reported(const struct rmq_event *e);
/* Registers a callback that gets the reason whenever the first session is found to be retrying. */
void	causes_observe(void (*observer)(const char *cause));
/* Returns the exit status for a timeout: that of the broker's refusal if one is being retried, or else `otherwise'. */
int	causes_status(int otherwise);

#endif
