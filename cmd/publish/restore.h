/* SPDX-License-Identifier: MIT */
/*
 * restore - send envelopes back to the queue that they were taken from
 *
 * A replay publishes to the original exchange, so every bound queue gets the message again.  A restore reaches
 * one queue.  The envelope functions are for target.rewrite_envelope.
 */
#ifndef RESTORE_H
#define RESTORE_H

#include <rmq.h>

/* user publishes the messages; queue replaces the one that each envelope names, unless it is NULL. */
void	restore_start(const char *user, const char *queue);
/* The new headers are valid until the next call. */
bool	restore_envelope(struct rmq_envelope *envelope, struct rmq_original *original, struct rmq_error *why);
/* For a replay: warns once if the input looks like a queue's backup.  A copy that kept its key goes to its queue. */
bool	restore_suggest(struct rmq_envelope *envelope, struct rmq_original *original, struct rmq_error *why);
/* For a replay with another routing key, which a return exchange would ignore: a copy gets the default exchange. */
bool	restore_rekey(struct rmq_envelope *envelope, struct rmq_original *original, struct rmq_error *why);
/* For every envelope, with the options that override its address or NULL.  A copy by name loses the CC of 0.6.0. */
bool	restore_replay_keys(struct rmq_envelope *envelope, const char *exchange, const char *key, struct rmq_error *why);

#endif
