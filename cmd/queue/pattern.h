/* SPDX-License-Identifier: MIT */
/* pattern - expands the operands of `queue stat' and `queue check' that are globs */
#ifndef PATTERN_H
#define PATTERN_H

#include <jansson.h>

#include "order/order.h"

struct selected_queue {
	const char	*name;
	bool		 matched;	/* a glob matched the queue, so it is no error if it has vanished since */
	enum rmq_queue_type type;	/* known only if a glob matched the queue */
};

struct selection {
	struct selected_queue	*queues;
	size_t			 count;
	json_t			*matches;	/* a set that owns the names of the matched queues */
};

/*
 * Turns operands into queue names.  An operand stays as it is if it is no glob, is a queue's name, or matches nothing.
 * Otherwise it is replaced by the matching queues that are not selected yet, except exclusive ones, which AMQP cannot
 * count.  `selection' is zeroed or an earlier result.  Returns false if the broker does not answer over AMQP; a failure
 * of the management API ends the program.
 */
bool	pattern_select(struct order_session *s, char **operands, struct selection *selection);

#endif
