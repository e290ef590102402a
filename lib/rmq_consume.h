/* SPDX-License-Identifier: MIT */
/* Consuming with acknowledgements; part of rmq.h. */
#ifndef RMQ_CONSUME_H
#define RMQ_CONSUME_H

#include <rmq_session.h>

struct rmq_consumer {
	const char	*queue;			/* NULL: the one the broker named */
	uint16_t	 prefetch;		/* 0: no limit; https://www.rabbitmq.com/docs/consumer-prefetch */
	bool		 no_ack, exclusive;
	bool		 browse;		/* see rmq_queue_type() */
	bool		 may_subscribe;		/* with browse: a consumer is harmless to a classic queue too */
	const struct rmq_table *arguments;
	const char	*optional;		/* one of these, for queues that know it; a constant, or NULL */
	bool		 probe_optional;	/* test it first: a refusal requeues other consumers' deliveries */
};

void		 rmq_consume(struct rmq *, const struct rmq_consumer *);
/*
 * From its next subscription on the n-th rmq_consume() reads its stream from this offset, whatever its
 * arguments say; or as they say, should the broker know no offsets there.
 */
void		 rmq_read_from(struct rmq *, unsigned consumer, uint64_t offset);

/*
 * Consuming.  https://www.rabbitmq.com/docs/confirms#consumer-acknowledgements
 * A tag is good for one connection: with a tag of a lost one these do nothing
 * and return false.  The broker then delivers the message again.
 */
bool		 rmq_ack(struct rmq *, uint64_t tag, bool all_before);
/* nack: given back, not the message's fault; reject: the attempt failed, which counts from RabbitMQ 4.3 on. */
bool		 rmq_nack(struct rmq *, uint64_t tag, bool all_before, bool requeue);
bool		 rmq_reject(struct rmq *, uint64_t tag, bool requeue);
/* Ends the n-th rmq_consume() for good, if there is one.  Deliveries in transit still arrive. */
void		 rmq_cancel(struct rmq *mq, unsigned consumer);
/* True while deliveries can be in flight: from sending a subscription, even before RMQ_READY, until RMQ_STOPPED. */
bool		 rmq_consuming(const struct rmq *mq);
/* RMQ_STOPPED follows, at once if no subscription was sent.  What was delivered can still be settled. */
void		 rmq_stop_consuming(struct rmq *);
void		 rmq_resume_consuming(struct rmq *);	/* after RMQ_STOPPED; before it, nothing happens */
/* The result borrows from the session until the next call of this function on it. */
bool		 rmq_decode_properties(struct rmq *, const struct rmq_delivery *, struct rmq_properties *,
		    struct rmq_error *);

#endif
