/* SPDX-License-Identifier: MIT */
/* dlx_result - what can happen to a dead letter, and how the results of several routes combine */
#ifndef QUEUE_DLX_RESULT_H
#define QUEUE_DLX_RESULT_H

#include <jansson.h>

/*
 * Outcomes of a dead letter, as bits from worst to best.  The queue's dead-letter strategy turns DLX_UNROUTED into
 * DLX_DROPPED, or into DLX_HELD if the queue keeps the message.
 */
enum { DLX_UNROUTED = 1, DLX_DROPPED = 2, DLX_HELD = 4, DLX_ARRIVES = 8, DLX_ANY = 15 };

enum dlx_reason {
	DLX_NO_REASON, DLX_NO_EXCHANGE, DLX_NO_QUEUE, DLX_NO_BINDING, DLX_EXCHANGE_LOOP, DLX_EXPIRES, DLX_CYCLE,
	DLX_OLD_STREAM,
	DLX_BY_MESSAGE, DLX_FULL,	/* the outcome varies with the message or the moment */
	/* The route could not be checked. */
	DLX_UNKNOWN_EXCHANGE, DLX_UNKNOWN_QUEUE, DLX_UNKNOWN_TYPE, DLX_TOO_COMPLEX
};

struct dlx_result {
	unsigned	 outcomes;	/* a bit for each possible outcome; 0 before the first route */
	enum dlx_reason	 reason;
	/* The exchange or queue that the reason concerns, or else the target queue; not owned. */
	const char	*name;
};

/* Combines two routes that each get a copy of the message: the better outcome counts. */
struct dlx_result dlx_result_of_both(struct dlx_result a, struct dlx_result b);
/* Combines two routes of which the message takes one; its key or headers decide at the named exchange. */
struct dlx_result dlx_result_of_either(struct dlx_result a, struct dlx_result b, const char *deciding_exchange);
/* Returns an object with the members "outcome", "queue", "reason" and "cycle". */
json_t	*dlx_result_json(struct dlx_result result);

#endif
