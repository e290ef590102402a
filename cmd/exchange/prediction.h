/* SPDX-License-Identifier: MIT */
/*
 * prediction - follows a message from an exchange to its queues, as the broker would route it
 * https://www.rabbitmq.com/docs/e2e, https://www.rabbitmq.com/docs/ae and https://www.rabbitmq.com/docs/sender-selected
 */
#ifndef EXCHANGE_PREDICTION_H
#define EXCHANGE_PREDICTION_H

#include <jansson.h>
#include <stdbool.h>

struct prediction {
	const json_t	*exchanges;	/* from routes_fetch(), after routes_add_policies() */
	const json_t	*keys;		/* an array: the routing key, then those of CC and BCC */
	const json_t	*headers;
	/* The results, which the caller releases. */
	json_t		*reached;	/* for tree_print(): the exchanges, with matching bindings and notes */
	json_t		*queues;	/* an object whose names are the queues that certainly get the message */
	bool		 is_uncertain;	/* other queues may get it too; a warning has said why */
};

void	prediction_make(struct prediction *prediction, const char *exchange);

#endif
