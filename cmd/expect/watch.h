/* SPDX-License-Identifier: MIT */
/* What the files of this room know of a test that runs. */
#ifndef EXPECT_WATCH_H
#define EXPECT_WATCH_H

#include "expect/browser.h"
#include "expect/command.h"
#include "expect/drain.h"
#include "expect/expect.h"
#include "expect/result.h"
#include "expect/routing.h"
#include "expect/sighting.h"
#include "match/hooks.h"

struct watch {
	const struct expect *what;
	const struct traits *traits;
	struct rmq	*mq;
	struct driver	 driver;
	struct tested_command command;
	struct hooks	*judge;		/* NULL: none */
	struct browser	*browser;	/* NULL: an exchange is watched */
	bool		 leaving;	/* the test is over, and the driver ends its run */
	enum routing	 routing;	/* of the watched exchange */
	struct expect_drain drain;
	struct test_result result;	/* a reason in it ends the test */
	int64_t		 deadline;	/* negative: the binding does not stand yet */
	uint64_t	 began_at;	/* the start of the test, in seconds since the epoch */
	uint64_t	 came, fit, judged;	/* messages */
	uint64_t	 ignored;	/* redelivered messages that may be older than the test */
	bool		 undecided;	/* an exact count is unknown, because a condition cannot be evaluated */
	struct sighting	 nearest;	/* of those that do not fit; or the one that fails an exact count */
};

const char *watch_queue(const struct watch *watch);
void	watch_look(struct watch *, const struct rmq_delivery *);
void	watch_judge(struct watch *);		/* what it has decided, and the next message for it */
bool	watch_is_deaf(const struct watch *);	/* what comes from now on is lost to us */
/* No other message would change the result: enough of them fit, or an exact count has failed. */
bool	watch_is_sure(const struct watch *);
void	watch_report(struct watch *);		/* the result, once nothing more is waited for */

#endif
