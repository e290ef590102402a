/* SPDX-License-Identifier: MIT */
/*
 * expect - does a message come that is as it should be?
 *
 * A queue of its own is bound to the exchange; then the command runs, and what
 * comes is compared until there is enough of it or the time is over.  Nobody
 * else misses a message.  What came while there was no connection is lost to
 * us, so a lost connection ends the test, and it has not passed.
 */
#ifndef EXPECT_H
#define EXPECT_H

#include <stdbool.h>
#include <stdint.h>

#include "tool/opt.h"

extern const struct opt opt_traits[];	/* --body, --body-json, --header, --judge */
extern const struct opt opt_reports[];	/* --tap, --junit, --name */

struct expect {
	const char	*exchange;
	struct opt_list	 keys;		/* of the bindings */
	int64_t		 count;		/* messages that must fit */
	bool		 exact;		/* no more than that may fit */
	int64_t		 within;	/* ms from the binding on */
	char		**command;	/* ended by NULL, which may be the first */
	bool		 chats;		/* people, or a script, hear when the binding stands */
};

int	expect(const char *program, const struct expect *);	/* the exit status */

#endif
