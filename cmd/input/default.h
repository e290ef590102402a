/* SPDX-License-Identifier: MIT */
/* default - a sender that was given no message sends the tutorials' default text */
#ifndef INPUT_DEFAULT_H
#define INPUT_DEFAULT_H

#include <stdbool.h>

/* Where the user said that messages should go; NULL: not given. */
struct destination_options {
	const char	*queue, *exchange, *routing_key;
	const char	*key_operand;		/* a routing key that precedes the message's words */
	bool		 header_operands;	/* NAME=VALUE pairs and "--" precede them */
};

/*
 * Does nothing if there are words or an input option.  Otherwise exits 64 if standard input is a pipe or a file,
 * which the user probably meant to send, and warns if an option chose the destination.  Standard input is not read.
 * other_input is the option to suggest besides "-", or NULL.
 */
void	default_check(int words, const struct destination_options *destination, const char *other_input);
/*
 * For a sender without a destination: returns whether the first word may have been meant as one.  If a pipe stays
 * unread, a terminal gets a line that sends it, with that word after `option' unless that is NULL.
 */
bool	default_check_name(const char *option, int nwords, char *words[]);

#endif
