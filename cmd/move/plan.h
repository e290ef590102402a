/* SPDX-License-Identifier: MIT */
/* plan - the options of a move */
#ifndef MOVE_PLAN_H
#define MOVE_PLAN_H

#include <stdbool.h>
#include <stdint.h>

#include "match/match.h"
#include "message/route.h"

enum move_origin { ORIGIN_NONE, ORIGIN_QUEUE, ORIGIN_EXCHANGE };

/* What the user asked for. */
struct move_plan {
	const char	*source;
	const char	*target;	/* a queue, or NULL */
	const char	*exchange;	/* or NULL */
	const char	*routing_key;	/* NULL: each message's own */
	int		 origin;	/* enum move_origin */
	enum route	 route;		/* ROUTE_YES: what no queue takes stays */
	struct match_list filters;
	bool		 dry_run;
	bool		 discard;	/* there is no target: what fits is acknowledged, */
	const char	*file;		/* and before that a line of this file; NULL: nothing */
	int64_t		 rate;		/* see rate.h */
	int64_t		 count, timeout;	/* -1: none */
	int64_t		 prefetch;
	const char	*user;		/* who publishes */
	bool		 talk;		/* standard error is a terminal, or --verbose */
};

#endif
