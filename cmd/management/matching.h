/* SPDX-License-Identifier: MIT */
/*
 * matching - whether a binding, as the management API lists it, matches a message
 * https://www.rabbitmq.com/docs/exchanges#types
 */
#ifndef MANAGEMENT_MATCHING_H
#define MANAGEMENT_MATCHING_H

#include <jansson.h>
#include <stdbool.h>

enum matching { MATCHING_NEVER, MATCHING_MAYBE, MATCHING_ALWAYS };	/* in ascending order */

struct matching_message {
	const char	*key;
	bool		 is_pattern;	/* the key stands for every key that matches this topic pattern */
	const json_t	*headers;	/* values from rmq_table_value_json(); NULL if they are unknown */
};

bool	matching_knows_type(const char *exchange_type);	/* if not, each binding may match */
enum matching matching_test(const char *exchange_type, const json_t *binding, struct matching_message message);

#endif
