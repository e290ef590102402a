/* SPDX-License-Identifier: MIT */
/* plan - what follows from a receiver's options; computed once */
#ifndef CONSUME_PLAN_H
#define CONSUME_PLAN_H

#include "consume/consume.h"
#include "consume/mode.h"
#include "match/match.h"

struct consume_plan {
	enum mode	 mode;
	struct match_list *filters;
	bool		 selects;		/* --filter or --judge */
	bool		 expects_stream;	/* an option says that the queues are streams */
	bool		 has_offset;		/* the subscriptions do, so the broker should refuse other queues */
	bool		 browses;		/* a peek without an offset; see settle/browse.h */
	uint64_t	 limit;			/* of the unsettled deliveries of each queue */
	bool		 limit_is_default;	/* --until-empty would lift it */
	uint16_t	 prefetch;		/* at most the limit */
	bool		 prefetch_is_fixed;
	bool		 keeps_trying;
	bool		 syncs;			/* output files */
	int64_t		 rate;			/* see loop/rate.h */
};

/* Checks the options and opens a checkpoint; exits if that fails. */
struct consume_plan consume_plan(const struct consume *what, const struct rmq_config *config);

#endif
