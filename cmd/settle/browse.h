/* SPDX-License-Identifier: MIT */
/*
 * browse - lets a browser hold more deliveries than its prefetch
 *
 * A command that selects holds what it passes over until it ends, and these deliveries use up the prefetch.  So the
 * consumers are stopped when that is at least half used up in this way, and resumed with a new one, until the limit.
 * The prefetch thus still bounds the deliveries in flight.
 *
 *	each turn:	browse_run(&browse, mq, consumer, held);
 *	RMQ_STOPPED:	browse_resume(&browse, mq, consumers), unless the program itself is stopping
 */
#ifndef BROWSE_H
#define BROWSE_H

#include <rmq.h>

enum { BROWSE_DEFAULT_LIMIT = UINT16_MAX, BROWSE_MAX_LIMIT = INT32_MAX };

struct browse {
	uint64_t	 limit;		/* of the unsettled deliveries of each queue */
	uint16_t	 prefetch;	/* at most the limit */
	uint16_t	 in_flight;	/* unsettled and not held, when the pause began */
	bool		 pausing;
};

void	browse_run(struct browse *s, struct rmq *mq, unsigned consumer, uint64_t held);
void	browse_resume(struct browse *s, struct rmq *mq, size_t consumers);
void	browse_lost(const struct browse *s, struct rmq *mq, size_t consumers);	/* on RMQ_LOST */

#endif
