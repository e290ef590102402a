/* SPDX-License-Identifier: MIT */
/*
 * walk - follows a dead letter through exchanges and queues, as the broker would route it
 * https://www.rabbitmq.com/docs/dlx#routing and https://www.rabbitmq.com/docs/ae
 */
#ifndef QUEUE_WALK_H
#define QUEUE_WALK_H

#include "queue/info/dlx_result.h"

struct walk_key {
	const char	*text;
	bool		 is_pattern;	/* the text is a topic pattern, and stands for every key that matches it */
};

struct walk {
	const json_t	*report;	/* the report on the queue that dead-letters the message */
	/* A consumer rejected the message, so the broker lets it cycle back to that queue. */
	bool		 rejected;
	bool		 follow_ttl;	/* follow the message on from each queue in which it would expire */
	json_t		*destinations;	/* an object that collects the targets of the first exchange, or NULL */
	long		*budget;	/* how many more key comparisons all walks together may make */
	int		 steps;
};

struct dlx_result walk_dead_letter(struct walk walk, struct walk_key key);
/* Describes a binding's target as a JSON object with "type", "name" and "routing_key". */
json_t	*walk_destination(const char *type, const char *name, const char *key);

#endif
