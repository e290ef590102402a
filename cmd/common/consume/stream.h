/* SPDX-License-Identifier: MIT */
/*
 * stream - the options for streams; decides whether a source is a stream, and tracks its offset
 *
 * https://www.rabbitmq.com/docs/streams#consuming
 */
#ifndef CONSUME_STREAM_H
#define CONSUME_STREAM_H

#include "consume/plan.h"

enum {
	STREAM_QUIET_MS = 200,		/* this long without a delivery marks a stream's end */
	STREAM_FIRST_MESSAGE_MS = 2000	/* how long a stream, or a peek, may take to deliver its first message */
};

/* What is known of one queue that may be a stream.  Read-only outside stream.c. */
struct stream {
	enum source_kind kind;
	int64_t		 offset;	/* the last delivery's offset; -1 before the first, or for an ordinary queue */
	int64_t		 end;		/* for --until-empty: the first offset published after the run began */
	bool		 at_end;
	enum rmq_count	 count;		/* what the last count showed: queue or stream; RMQ_COUNT_NONE before one */
};
#define STREAM_INITIAL ((struct stream){ .offset = -1, .end = INT64_MAX })

void	stream_insist(void);	/* adds a default x-stream-offset, so that the broker refuses other queue types */
void	stream_check(void);			/* checks the stream options; exits with status 64 if they are wrong */
/* Warns if the number of --offset looks like a recent time or date, unless a checkpoint overrides it. */
void	stream_warn_of_time_as_offset(void);
const char *stream_checkpoint(void);		/* returns the file of --checkpoint, or NULL */
bool	stream_filters(void);			/* whether --stream-filter is given */
bool	stream_expected(void);			/* whether the options imply that the queues are streams */
int64_t	stream_lookback(void);		/* the N of --offset -N; 0 without it, or if a checkpoint overrides it */
/* Whether --offset depends on when we subscribe: next, last or an age. */
bool	stream_offset_is_relative(void);
bool	stream_skips_offsets(void);		/* whether the broker filters, so that offsets have gaps */
bool	stream_reads_backlog(void);	/* whether reading starts at old messages, so a non-empty stream must deliver */

/* Adds a consumer whose only argument is this offset, such as "next". */
void	stream_subscribe(struct rmq *mq, struct rmq_consumer consumer, const char *offset);
int64_t	stream_offset_of(struct rmq *mq, const struct rmq_delivery *d);	/* the delivery's x-stream-offset, or -1 */
/* Records a delivery, after which a reconnect resumes.  Returns false if --stream-filter or the checkpoint skips it. */
bool	stream_delivered(struct stream *s, const struct consume_plan *plan, struct rmq *mq,
	    const struct rmq_delivery *d);
void	stream_counted(struct stream *s, const struct consume_plan *plan, const struct rmq_event *count);
void	stream_ends_at(struct stream *s, int64_t offset);
/* Whether a reconnect would miss what was published meanwhile, because no offset is known yet. */
bool	stream_misses(const struct stream *s);
/* Whether the queue is a stream, and reading began at its end because --offset was not given. */
bool	stream_began_at_end(const struct stream *s, const struct consume_plan *plan);

#endif
