/* SPDX-License-Identifier: MIT */
/* pattern - expands the operands of `queue stat' and `queue check' that are globs */
#ifndef PATTERN_H
#define PATTERN_H

#include <jansson.h>

#include "order/order.h"

#define PATTERN_CHARACTERS "*?["

struct selected_queue {
	const char	*name;
	bool		 matched;	/* by a glob, so it is no error if it has vanished since */
};

struct selection {
	struct selected_queue	*queues;
	size_t			 count;
	json_t			*matches;	/* owns the names that are not operands */
};

/*
 * An operand stays as it is if it is no glob, is a queue's name, or matches nothing.  Otherwise it is replaced by the
 * matching queues that are not selected yet, except exclusive ones, which AMQP cannot count.  `selection' is all zero
 * or an earlier result.  False as order_answer(); a failure of the management API ends the program.
 */
bool	pattern_select(struct order_session *s, char **operands, struct selection *selection);

#endif
