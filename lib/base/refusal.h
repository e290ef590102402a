/* SPDX-License-Identifier: MIT */
/* Brokers say in words what their reply codes do not tell apart. */
#ifndef RMQ_REFUSAL_H
#define RMQ_REFUSAL_H

#include <rmq.h>

/* A refusal that passes by itself: a limit is reached, the node of a queue is down. */
bool	refusal_passes(int code, struct rmq_bytes text);
/* The queue exists, but is unavailable for now. */
bool	refusal_is_outage(struct rmq_bytes text);
#define REFUSAL_OUTAGE "the queue is unavailable: its node is down or in maintenance"

#endif
