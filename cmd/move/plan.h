/* SPDX-License-Identifier: MIT */
/* plan - the options of a move */
#ifndef MOVE_PLAN_H
#define MOVE_PLAN_H

#include <stdbool.h>
#include <stdint.h>

#include "match/match.h"
#include "match/selector.h"
#include "message/route.h"

enum move_origin { ORIGIN_NONE, ORIGIN_QUEUE, ORIGIN_EXCHANGE };

/* What the user asked for. */
struct move_plan {
	char		 source_label[400], target_label[400];	/* appended to errors; "" without --target-url */
	const char	*source;
	const char	*target;	/* a queue, or NULL */
	const char	*exchange;	/* or NULL */
	const char	*routing_key;	/* NULL: each message's own */
	struct selector	*exchange_from, *routing_key_from;	/* or NULL */
	int		 origin;	/* enum move_origin */
	enum route	 route;		/* ROUTE_YES: what no queue takes stays */
	struct match_list filters;
	bool		 dry_run;
	bool		 detailed;	/* --long */
	bool		 discard;	/* there is no target: what fits is acknowledged, */
	const char	*file;		/* and before that a line of this file; NULL: nothing */
	int64_t		 rate;		/* see rate.h */
	int64_t		 count, timeout;	/* -1: none */
	int64_t		 prefetch;
	const char	*user;		/* who publishes */
	bool		 talk;		/* standard error is a terminal, or --verbose */
};

opt_set	plan_set_field;		/* a struct selector *, which it allocates */
/* Ends the program if the operands and options do not name one source and one target. */
void	plan_take_operands(struct move_plan *plan, int argc, char **argv, bool has_target_url);
bool	plan_selects(const struct move_plan *plan);
bool	plan_leaves_messages(const struct move_plan *plan);	/* in the source, on purpose */
bool	plan_routes_each(const struct move_plan *plan);	/* each message names its own destination, or stays */

#endif
