/* SPDX-License-Identifier: MIT */
/*
 * matching - whether a binding, as the management API lists it, matches a message
 * https://www.rabbitmq.com/docs/exchanges#types
 */
#ifndef MANAGEMENT_MATCHING_H
#define MANAGEMENT_MATCHING_H

#include <jansson.h>

enum matching { MATCHING_NEVER, MATCHING_MAYBE, MATCHING_ALWAYS };	/* in order of rising certainty of a match */

struct matching_message {
	const char	*key;
	bool		 is_pattern;	/* `key' is a topic pattern, and stands for every key that matches it */
	const json_t	*headers;	/* an object of the message's headers; NULL if they are unknown */
};

/* Whether we know how this exchange type routes.  For any other type, matching_test() returns MATCHING_MAYBE. */
bool	matching_knows_type(const char *exchange_type);
enum matching matching_test(const char *exchange_type, const json_t *binding, struct matching_message message);
/* Names a headers binding's ignored arguments, and the first that prevents a match.  The caller frees the text. */
char	*matching_explain_headers(json_t *arguments, const json_t *headers);

#endif
