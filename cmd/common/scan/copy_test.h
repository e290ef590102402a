/* SPDX-License-Identifier: MIT */
/*
 * copy_test - finds out whether copies can be published, and by which route, before a scan depends on them
 *
 * It publishes a message with an invalid expiration.  The broker refuses that after it has checked the permission, so
 * the refusal tells the result, and no queue gets the message.  The default exchange is tested first, as it serves
 * every queue.  If that is denied, each queue's return exchange is tested (see struct rmq_original).
 *
 * The test has a connection of its own, which is closed afterwards.  A refusal would leave the other messages of its
 * channel in doubt.  It also halves the session's window, and an overfull quorum queue takes only the first window of
 * copies before it refuses the rest.
 */
#ifndef SCAN_COPY_TEST_H
#define SCAN_COPY_TEST_H

#include <rmq.h>

struct copy_test;

/* It waits `wait_ms' for an alarm to end, but at least five seconds.  Exits if there is no memory. */
struct copy_test *copy_test_new(const struct rmq_config *config, const struct rmq *source, int64_t wait_ms);
void	copy_test_free(struct copy_test *t);

/* Tests a queue unless the result is known.  The name must outlive the test; NULL is ignored. */
void	copy_test_require(struct copy_test *t, const char *queue);
void	copy_test_run(struct copy_test *t);		/* call in each loop iteration */
void	copy_test_stopping(struct copy_test *t);	/* from now on, it does not wait for an alarm to end */
int64_t	copy_test_deadline(const struct copy_test *t);	/* when copy_test_run() is next due; -1: never */
struct rmq *copy_test_session(const struct copy_test *t);	/* for loop_wait(); NULL once it is closed */

bool	copy_test_pending(const struct copy_test *t);		/* true until each required queue has its result */
bool	copy_test_by_exchange(const struct copy_test *t);	/* true if the default exchange was denied */
/* Returns a line with the cause and the remedy if copies cannot be published, or else NULL. */
const char *copy_test_failure(const struct copy_test *t);

#endif
