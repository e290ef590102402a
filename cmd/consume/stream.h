/* SPDX-License-Identifier: MIT */
/*
 * stream - the options for streams, the verdict on a source's kind, and its position if it has offsets
 *
 * https://www.rabbitmq.com/docs/streams#consuming
 */
#ifndef CONSUME_STREAM_H
#define CONSUME_STREAM_H

#include "consume/plan.h"

/* One for each source.  Read-only outside stream.c. */
struct stream {
	enum source_kind kind;
	int64_t		 offset;	/* of the last delivery; -1: there was none, or it is a queue */
	int64_t		 end;		/* --until-empty: the first offset published after the start */
	bool		 at_end;
	enum rmq_count	 count;		/* of the last known count; RMQ_COUNT_NONE: there was none */
};
#define STREAM_INITIAL ((struct stream){ .offset = -1, .end = INT64_MAX })

void	stream_insist(void);			/* adds the default offset, so that the broker refuses other queues */
void	stream_check(void);			/* exits with 64 */
const char *stream_checkpoint(void);		/* the file, or NULL */
bool	stream_filters(void);			/* --stream-filter */
bool	stream_expected(void);			/* for the plan */
bool	stream_offset_is_relative(void);	/* to the time of the subscription: next, last, an age */
bool	stream_skips_offsets(void);		/* because the broker filters */
bool	stream_reads_backlog(void);		/* so a stream that is not empty must deliver */

int64_t	stream_offset_of(struct rmq *mq, const struct rmq_delivery *d);		/* -1: it has none */
/* A reconnect continues behind this delivery.  False: --stream-filter or the checkpoint skips it. */
bool	stream_delivered(struct stream *s, const struct consume_plan *plan, struct rmq *mq,
	    const struct rmq_delivery *d);
void	stream_counted(struct stream *s, const struct consume_plan *plan, const struct rmq_event *count);
void	stream_ends_at(struct stream *s, int64_t offset);
bool	stream_misses(const struct stream *s);	/* what is published during an outage, for lack of a position */
bool	stream_began_at_end(const struct stream *s, const struct consume_plan *plan);	/* for lack of --offset */

#endif
