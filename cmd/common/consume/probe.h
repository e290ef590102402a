/* SPDX-License-Identifier: MIT */
/*
 * probe - finds the end of a stream, which AMQP does not report, with short-lived extra consumers
 *
 * For --until-empty, an end probe starts at "next".  Its first message is the first one published after the start,
 * and reading stops before it.
 *
 * For a new --checkpoint with a relative --offset, a tail probe starts at "last".  If the main consumer gets nothing,
 * the checkpoint is set behind the last message that the probe has seen.  The probe subscribes second, so whatever
 * it alone sees is older than the main consumer's position.
 */
#ifndef CONSUME_PROBE_H
#define CONSUME_PROBE_H

#include "consume/stream.h"
#include "driver/driver.h"

/* Subscribes the extra consumers; call after the main ones.  A probe reads queue (its number % nqueues). */
void	probe_start(struct rmq *mq, const struct consume *what, const struct consume_plan *plan);
void	probe_ready(struct driver *driver);			/* call on RMQ_READY */
/* Handles a delivery to one of the extra consumers.  Returns true if it should restart the idle timer. */
bool	probe_delivered(struct driver *driver, struct stream *stream, const struct rmq_delivery *d);
/* Call with each offset that the main consumer gets.  The first one starts a new checkpoint, and ends the search. */
void	probe_preempt(struct rmq *mq, uint64_t offset);
void	probe_lost(struct driver *driver);			/* call on RMQ_LOST, before bookmark_lost() */
/* When a stop may cancel the consumers, which is later while the stream's end is sought; -1: at once. */
int64_t	probe_cancel_time(const struct rmq *mq);
int64_t	probe_deadline(void);					/* when probe_save() is next due; -1: never */
/* Saves the stream's end as a new checkpoint's offset, once the probe is quiet, or at a stop or a lost connection. */
void	probe_save(struct driver *driver, bool lost);

#endif
