/* SPDX-License-Identifier: MIT */
/*
 * expect - does a message come that is as it should be?
 *
 * A temporary queue is bound to the exchange, or an existing queue is browsed.
 * Then the command runs, and messages are compared until enough of them match or
 * the time is over.  Messages that arrive without a connection would be missed,
 * so a lost connection fails the test.
 */
#ifndef EXPECT_H
#define EXPECT_H

#include <stdint.h>

#include "tool/opt.h"

extern const struct opt opt_traits[];	/* --body, --body-json, --header, --judge */
extern const struct opt opt_reports[];	/* --tap, --junit, --name */

struct expect {
	const char	*exchange, *queue;	/* one is NULL */
	bool		 overridden;	/* another one was named first, and is not watched */
	struct opt_list	 keys;		/* of the bindings */
	int64_t		 count;		/* messages that must fit */
	bool		 exact;		/* no more than that may fit */
	int64_t		 within;	/* ms from the binding on */
	bool		 within_is_given;
	char		**command;	/* ended by NULL, which may be the first */
	bool		 chats;		/* people, or a script, hear when the binding stands */
};

int	expect(const char *program, const struct expect *);	/* the exit status */

#endif
