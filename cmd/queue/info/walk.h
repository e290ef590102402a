/* SPDX-License-Identifier: MIT */
/*
 * walk - follows a dead letter through exchanges and queues, as the broker would route it
 * https://www.rabbitmq.com/docs/dlx#routing and https://www.rabbitmq.com/docs/ae
 */
#ifndef QUEUE_WALK_H
#define QUEUE_WALK_H

#include <stdbool.h>

#include "queue/info/fate.h"

struct walk_key {
	const char	*text;
	bool		 is_pattern;	/* it stands for every key that matches this topic pattern */
};

struct walk {
	const json_t	*report;	/* on the queue in which the message dies */
	bool		 rejected;	/* by a consumer, so that it may return to that queue */
	bool		 follow_ttl;	/* continue from each queue in which it would expire */
	json_t		*destinations;	/* an object that collects the targets of the first exchange, or NULL */
	long		*budget;	/* comparisons of keys that are left for all walks together */
	int		 steps;
};

struct fate walk_dead_letter(struct walk walk, struct walk_key key);
json_t	*walk_destination(const char *type, const char *name, const char *key);	/* as a value of .destinations */

#endif
