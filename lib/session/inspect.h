/* SPDX-License-Identifier: MIT */
/*
 * inspect - requests about queues, on a second channel
 *
 * Some of these requests are meant to be refused, and others can block for as long as a queue has no leader.  On a
 * channel of their own, neither affects deliveries or confirms.  The channel is opened on demand.
 * One request is in flight at a time, except that basic.get can be pipelined.
 */
#ifndef RMQ_INSPECT_H
#define RMQ_INSPECT_H

#include "wire/codec.h"
#include "wire/inspection.h"

enum { INSPECT_CHANNEL = 2, INSPECT_MAX_PIPELINED = 32 };

struct pipelined_get {
	const void	*owner;			/* who waits for the result; NULL if nobody does any more */
	const char	*queue;			/* the queue's name, which the owner keeps valid */
};

struct inspection {
	enum { INSPECT_CLOSED, INSPECT_OPENING, INSPECT_OPEN } channel;
	enum inspect_request request;		/* the request that awaits its reply, or INSPECT_NONE */
	const void	*owner;			/* who waits for the request's result; NULL: nobody */
	struct inspect_result result;
	char		 queue[256];
	int64_t		 limit_ms;
	/* Further basic.get requests that were sent after `request'. */
	struct pipelined_get pipelined[INSPECT_MAX_PIPELINED];
	size_t		 npipelined;
	bool		 channel_refused;	/* the broker limits the number of channels */
	bool		 met_stream;		/* basic.get on a stream has closed a connection */
	enum rmq_queue_type assumed_type;	/* from rmq_assume_queue_type(), until the connection is lost */
};

/*
 * RabbitMQ before 3.10 and LavinMQ accept a stream offset for any queue.  A subscription with one then reveals no type,
 * takes messages, and deletes an auto-delete queue when it ends.  For such a broker this returns true, and fills in a
 * declaration whose refusal usually names the type.
 */
bool	inspect_by_declare(const struct rmq *mq, const char *queue, amqp_queue_declare_t *declare);
bool	inspect_possible(const struct rmq *mq);
bool	inspect_busy(const struct rmq *mq);
/* Sends a request about a queue; inspect_busy() must be false.  No reply within limit_ms drops the connection. */
void	inspect_queue(struct rmq *mq, const void *owner, enum inspect_request request, const char *queue,
	    int64_t limit_ms);
void	inspect_binding(struct rmq *mq, const void *owner, const char *exchange, int64_t limit_ms);
/* Pipelines a basic.get behind another; false if it cannot.  The refusal of an earlier one discards it. */
bool	inspect_pipeline_get(struct rmq *mq, const void *owner, const char *queue);
/* Whether this owner has a request in flight, or a result that it has not taken. */
bool	inspect_pending(const struct rmq *mq, const void *owner);
/* Hands out the result of this owner's request once; NULL if it has not arrived. */
const struct inspect_result *inspect_take(struct rmq *mq, const void *owner);
void	inspect_abandon(struct rmq *mq, const void *owner);

void	inspect_frame(struct rmq *mq, const struct frame *f);
void	inspect_timer(struct rmq *mq, int64_t now);
/* Call when the connection is lost.  Returns true if one of these requests caused that; it is then not repeated. */
bool	inspect_lost(struct rmq *mq, const struct rmq_error *e);

#endif
