/* SPDX-License-Identifier: MIT */
/*
 * restore - sends saved messages (JSON envelopes) back to the queue that they were taken from
 *
 * A replay publishes to the original exchange, so every bound queue gets the message again.  A restore reaches one
 * queue.  Without restore_start(), envelopes are replayed, but a queue's dump only if that is asked for, or harmless.
 */
#ifndef RESTORE_H
#define RESTORE_H

#include <rmq.h>

/* Enables --restore.  `user' is the publishing user.  `queue', unless NULL, replaces the queue in each envelope. */
void	restore_start(const char *user, const char *queue);
void	restore_allow_replay(void);	/* --replay */
bool	restore_refused_replay(void);	/* whether an envelope was refused for the lack of either option */
/* Returns what to add to the error if a restore misses this queue: "", unless it is one that it must not create. */
const char *restore_advice_if_missing(struct rmq_bytes queue);
/*
 * Adjusts a saved message's destination and headers before it is published.  `exchange' and `key' are the caller's
 * overrides, or NULL.  The new headers are valid until the next call.
 */
bool	restore_envelope(struct rmq_envelope *envelope, const char *exchange, const char *key,
	    struct rmq_original *original, struct rmq_error *why);

#endif
