/* SPDX-License-Identifier: MIT */
/*
 * browser - watches an existing queue for expect -q, and leaves its messages in it
 *
 * Every delivery stays unacknowledged until the end, so that none is seen twice, and is then requeued.  The messages
 * already in the queue (the backlog) are read before the test starts; that separates old messages from new ones in a
 * priority queue too.
 */
#ifndef EXPECT_BROWSER_H
#define EXPECT_BROWSER_H

#include <rmq.h>

#include "expect/result.h"

struct browser;

/* Starts to consume from the queue.  The arguments must outlive the browser.  `timeout' is for the scan. */
struct browser *browser_open(struct rmq *mq, const struct rmq_config *config, const char *queue, int64_t timeout);
/*
 * Call this with every event of the session.  Returns false if the test should ignore the event, because it is a
 * message of the backlog or the reply to one of the browser's own requests.
 */
bool	browser_event(struct browser *browser, const struct rmq_event *event);
/* Whether messages from before the test are still being read, so that the test cannot start yet. */
bool	browser_has_backlog(const struct browser *browser);
/* Whether the queue is a stream.  This is known once browser_has_backlog() is false. */
bool	browser_is_stream(const struct browser *browser);
bool	browser_is_shared(const struct browser *browser);	/* whether the queue had another consumer */
/*
 * Call this in every iteration of the event loop.  Polls the queue, and records a failure in `result' if the queue
 * cannot be watched.  Returns the next deadline, or -1.
 */
int64_t	browser_run(struct browser *browser, struct result *result);
/*
 * Call this before every poll.  Asks for more messages, and records a failure in `result' if the broker has a memory
 * alarm.  Stores further sessions to poll in `sessions'.  Returns a deadline, or -1.
 */
int64_t	browser_prepare(struct browser *browser, struct result *result, struct rmq *sessions[static 2]);

struct browser_end {
	int	 signal;		/* that arrived meanwhile, or 0 */
	bool	 closed;		/* the session is closed; otherwise the caller must close it */
	bool	 may_have_dropped;	/* a line has said so, and has named any backup */
};

/*
 * Requeues all messages and frees the browser.  Records a failure in `result' if the queue may drop a message.  Only a
 * second signal cuts the wait short; `signalled' says that the first has already arrived.
 */
struct browser_end browser_close(struct browser *browser, struct result *result, bool signalled);

#endif
