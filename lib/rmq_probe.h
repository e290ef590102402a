/* SPDX-License-Identifier: MIT */
/* Counts, probes and other one-time requests; an addition to rmq.h. */
#ifndef RMQ_PROBE_H
#define RMQ_PROBE_H

#include <rmq.h>

/*
 * Orders: done once, in turn, after the topology; each is answered by one
 * RMQ_ANSWERED.  A refusal (404, 403, 406) is an answer, not the session's failure.
 * If the connection is lost before the answer, a look is repeated.  A purge, delete or
 * unbind is not, since it could destroy something newer: the session fails with RMQ_UNCONFIRMED.
 * Consecutive counts are pipelined in a session that neither consumes nor confirms; the answers keep their order.
 * The result is the cookie that the answer will carry, or 0 if the session has ended.  Cookies count up from 1.
 */
typedef uint64_t rmq_order(struct rmq *mq, const char *name);
/* Two zeros are RMQ_COUNT_UNKNOWN.  With several hosts they are verified every 15 s, to notice a cut-off node. */
uint64_t	 rmq_look_at_queue(struct rmq *, const char *queue);
/*
 * A broker reports no messages and no consumers also for a queue that has no leader or is busy.  rmq_count_queue()
 * verifies that answer; rmq_verify_empty() also verifies "no messages" beside consumers, which a leader may still say
 * after it was cut off.  Unless the session consumes from the queue, this takes a basic.get: a message that arrives at
 * that moment is requeued.  Without the read permission, a prompt answer is believed.
 */
uint64_t	 rmq_count_queue(struct rmq *mq, const char *queue);
uint64_t	 rmq_verify_empty(struct rmq *mq, const char *queue);
/* As rmq_count_queue(), but also finds out whether "no consumers" beside messages is due to a stream. */
uint64_t	 rmq_count_consumers(struct rmq *mq, const char *queue);
/* Declarations of something known to exist: a refusal names the first property that differs. */
uint64_t	 rmq_probe_queue(struct rmq *mq, const struct rmq_queue *queue);
uint64_t	 rmq_probe_exchange(struct rmq *mq, const char *exchange, const char *type, bool durable);
uint64_t	 rmq_purge_queue(struct rmq *, const char *queue);
void		 rmq_delete_queue(struct rmq *, const char *queue, bool if_unused, bool if_empty);
uint64_t	 rmq_look_at_exchange(struct rmq *, const char *exchange);	/* is it there */
void		 rmq_delete_exchange(struct rmq *, const char *exchange, bool if_unused);
void		 rmq_unbind(struct rmq *, const struct rmq_binding *);

/*
 * A browsing consumer reads a classic queue with basic.get, so it neither triggers auto-delete nor waits for a single
 * active consumer.  Once it has found the queue empty, it continues only when rmq_look_at_queue() reports messages;
 * that answer counts it as a consumer.  Not for use with no_ack, exclusive or a stream offset.
 * After three lost connections without progress the session fails with RMQ_UNCONFIRMED, since a message may cause them;
 * other consumers then have a prefetch of 1 until they are past the requeued messages.
 * A browser knows its queue's type by its first delivery; other consumers may learn it later.
 * A queue with a very long name is only known to be one of the other two types, and is read with basic.get.
 * Some brokers accept a stream offset for any queue.  RMQ_QUEUE_STREAM therefore becomes RMQ_QUEUE_NOT_STREAM with the
 * first delivery that has no offset.
 */
enum rmq_queue_type rmq_queue_type(const struct rmq *mq, unsigned consumer);
/* Starts to find out an unknown type, unless another inspection is running.  The broker logs this as an error. */
void		 rmq_probe_type(struct rmq *mq, unsigned consumer);
/* After RMQ_READY.  Nothing is known without the configure permission, of amq.*, or of what a policy sets. */
struct rmq_exchange_facts {
	const char	*type;			/* NULL: unknown */
	bool		 has_alternate;
};
struct rmq_exchange_facts rmq_exchange_facts(const struct rmq *mq, const char *exchange);
/* After RMQ_READY: true if declaring this exchange has shown that it is not durable. */
bool		 rmq_exchange_is_transient(const struct rmq *mq, const char *exchange);

#endif
