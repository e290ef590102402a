/* SPDX-License-Identifier: MIT */
/*
 * browser - watches an existing queue for expect -q, and leaves its messages in it
 *
 * Every delivery is held until the end, so that none is seen twice, and is then requeued as after a peek.  The
 * backlog is read before the test starts; that separates old messages from new ones in a priority queue too.
 */
#ifndef EXPECT_BROWSER_H
#define EXPECT_BROWSER_H

#include <rmq.h>

#include "expect/result.h"

struct browser;

/* Subscribes.  The arguments must outlive the browser. */
struct browser *browser_open(struct rmq *mq, const struct rmq_config *config, const char *queue);
/* For every event of the session.  Returns false if it is not for the test: an old message, or the browser's answer. */
bool	browser_event(struct browser *browser, const struct rmq_event *event);
bool	browser_has_backlog(const struct browser *browser);	/* the test cannot start yet */
bool	browser_is_stream(const struct browser *browser);	/* once the backlog is read */
bool	browser_is_shared(const struct browser *browser);	/* another consumer may have taken messages */
/* At every turn: polls the queue, and fails the result if it cannot be watched.  Returns the next deadline, or -1. */
int64_t	browser_run(struct browser *browser, struct result *result);
/* Before every wait: asks for the next page, and fails the result at a memory alarm.  Returns a deadline, or -1. */
int64_t	browser_prepare(struct browser *browser, struct result *result, struct rmq *sessions[static 2]);
/*
 * Requeues everything and frees the browser; close the session afterwards.  Fails the result if a message may be
 * dropped.  Returns a signal that arrived meanwhile, or 0.  Only the second one of the run cuts this short.
 */
int	browser_close(struct browser *browser, struct result *result, bool signalled);

#endif
