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
#include "settle/scan.h"

/* After the main subscriptions.  A probe's consumer number is then that of its source, modulo their count. */
void	probe_start(struct rmq *mq, const struct consume *what, const struct consume_plan *plan);
void	probe_ready(const struct scan *scan);			/* on RMQ_READY */
bool	probe_delivered(const struct scan *scan, struct stream *stream, const struct rmq_delivery *d);	/* activity? */
void	probe_preempt(struct rmq *mq, uint64_t offset);		/* the main consumer has got this offset */
void	probe_lost(const struct scan *scan);			/* on RMQ_LOST, before bookmark_lost() */
int64_t	probe_cancel_time(const struct rmq *mq);		/* for scan_stop() */
int64_t	probe_deadline(void);					/* for probe_save(); -1: none */
void	probe_save(const struct scan *scan, bool lost);		/* a new checkpoint's position, when it is due */

#endif
