/* SPDX-License-Identifier: MIT */
/* causes - reports why sessions with --keep-trying are waiting: each new cause once, and then the recovery */
#ifndef CONNECT_CAUSES_H
#define CONNECT_CAUSES_H

#include <rmq.h>

#define CAUSES_ADVICE "; --keep-trying waits until that is resolved"

void	causes_report(struct rmq *const *sessions, size_t nsessions);	/* before each poll */
void	causes_reported(const struct rmq_event *e);	/* the caller has printed this RMQ_LOST or RMQ_READY */
void	causes_observe(void (*observer)(const char *cause));	/* also gets each cause of the first session */
int	causes_status(int otherwise);	/* at a time limit: the exit status of a refusal that is being retried */

#endif
