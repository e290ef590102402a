/* SPDX-License-Identifier: MIT */
/*
 * count - decides whether the numbers in queue.declare-ok can be believed
 *
 * For a quorum queue whose leader is down, or takes over 250 ms, RabbitMQ reports 0 messages and 0 consumers (stat/2
 * in rabbit_quorum_queue.erl).  An empty, unused queue and an empty stream look the same.
 *
 * If this session consumes from the queue, a leader would have counted that consumer, so only the queue's type is in
 * question.  Otherwise basic.get decides, because a quorum queue answers it only after a majority has committed it.
 * The consumer may also ask for another count, to learn what has become of messages; see consumer/shortfall.h.
 */
#ifndef RMQ_COUNT_H
#define RMQ_COUNT_H

#include "consumer/consumer.h"
#include "session/inspect.h"

enum count_proof {
	COUNT_AS_REPORTED,	/* take the broker's numbers as they are: rmq_look_at_queue() */
	COUNT_BLANK_VERIFIED,	/* verify "no messages and no consumers": rmq_count_queue() */
	COUNT_IDENTIFIED,	/* also learn the type of a queue without messages: rmq_identify_queue() */
	COUNT_UNUSED_VERIFIED,	/* also verify "no consumers" beside messages: rmq_count_consumers() */
	COUNT_ZERO_VERIFIED	/* also verify "no messages" beside consumers: rmq_verify_empty() */
};

struct count {
	enum count_proof proof;
	char		 queue[256];
	struct consumer	*consumer;		/* this session's subscription to the queue, or NULL */
	int64_t		 sent_at;
	bool		 reported;		/* declare-ok has arrived */
	bool		 slow;	/* the reply was so late that the broker may have timed out and sent zeros */
	bool		 repeat;		/* count_decide() wants the request to be sent again */
	enum inspect_request asked;
	enum rmq_queue_type type, assumed_type;
	uint32_t	 messages, consumers;
};

void	count_sent(struct rmq *mq, struct count *c);
/* Call when the previous pipelined request is answered, so that its duration does not make this count seem slow. */
void	count_is_next(const struct rmq *mq, struct count *c);
void	count_reported(struct rmq *mq, struct count *c, const amqp_queue_declare_ok_t *ok);
/* Call after count_reported() and after each reply on the second channel.  Returns RMQ_COUNT_NONE while undecided. */
enum rmq_count count_decide(struct rmq *mq, struct count *c);
/* Whether the reported numbers hold, although the connection was lost before count_decide() had a result. */
bool	count_survives_loss(const struct count *c);

#endif
