/* SPDX-License-Identifier: MIT */
/*
 * prediction - follows a message from an exchange to its queues, as the broker would route it
 * https://www.rabbitmq.com/docs/e2e, https://www.rabbitmq.com/docs/ae and https://www.rabbitmq.com/docs/sender-selected
 */
#ifndef EXCHANGE_PREDICTION_H
#define EXCHANGE_PREDICTION_H

#include <jansson.h>

struct prediction {
	json_t		*exchanges;	/* from routes_fetch(); remarks are added to their bindings */
	const json_t	*keys;		/* an array: the routing key, then the keys in the CC and BCC headers */
	const json_t	*headers;
	bool		 verbose;	/* list every unmatched binding */
	/* The results, which the caller releases. */
	json_t		*reached;	/* the exchanges that the message reaches, annotated for tree_print() */
	json_t		*queues;	/* an object whose keys are the queues that certainly get the message */
	bool		 is_uncertain;	/* more queues may get the message; a warning has said why */
};

/* Fills in the results for a message that is published to `exchange'.  Call routes_add_policies() first. */
void	prediction_make(struct prediction *prediction, const char *exchange);

#endif
