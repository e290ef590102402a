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

#include "driver/driver.h"
#include "expect/result.h"

struct browser;

struct scan_config browser_scan(const char *const *queue, int64_t timeout);	/* for the driver */
struct browser *browser_open(struct driver *driver);	/* starts to consume from the queue; free(3) the result */
/*
 * Call this with each event that the sink gets.  Returns false if the test should ignore the event, because it is a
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
int64_t	browser_run(struct browser *browser, struct test_result *result);

#endif
