/* SPDX-License-Identifier: MIT */
/*
 * restore - send envelopes back to the queue that they were taken from
 *
 * A replay publishes to the original exchange, so every bound queue gets the message again.  A restore reaches
 * one queue.  Without restore_start(), envelopes are replayed, with one warning if they look like a queue's backup.
 */
#ifndef RESTORE_H
#define RESTORE_H

#include <rmq.h>

/* user publishes the messages; queue replaces the one that each envelope names, unless it is NULL. */
void	restore_start(const char *user, const char *queue);
/* exchange and key are the caller's overrides, or NULL.  The new headers are valid until the next call. */
bool	restore_envelope(struct rmq_envelope *envelope, const char *exchange, const char *key,
	    struct rmq_original *original, struct rmq_error *why);

#endif
