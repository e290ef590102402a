/* SPDX-License-Identifier: MIT */
/*
 * restore - sends saved messages (JSON envelopes) back to the queue that they were taken from
 *
 * A replay publishes to the original exchange, so every bound queue gets the message again.  A restore reaches one
 * queue.  Without restore_start(), envelopes are replayed, with one warning if they look like a queue's backup.
 */
#ifndef RESTORE_H
#define RESTORE_H

#include <rmq.h>

/* Enables --restore.  `user' is the publishing user.  `queue', unless NULL, replaces the queue in each envelope. */
void	restore_start(const char *user, const char *queue);
/*
 * Adjusts a saved message's destination and headers before it is published.  `exchange' and `key' are the caller's
 * overrides, or NULL.  The new headers are valid until the next call.
 */
bool	restore_envelope(struct rmq_envelope *envelope, const char *exchange, const char *key,
	    struct rmq_original *original, struct rmq_error *why);

#endif
