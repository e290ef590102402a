/* SPDX-License-Identifier: MIT */
/* Counts, probes and other one-time requests; an addition to rmq.h. */
#ifndef RMQ_PROBE_H
#define RMQ_PROBE_H

#include <rmq.h>

/*
 * One-time requests ("orders").  They are sent in turn after the declarations, and each is answered by one
 * RMQ_ANSWERED.  A refusal (404, 403, 406) is an answer, and does not fail the session.  If the connection is lost
 * before the answer, a passive declare is repeated.  A purge, delete or unbind is not, since it could destroy something
 * newer: the session fails with RMQ_UNCONFIRMED.  Consecutive counts are pipelined in a session that neither consumes
 * nor confirms; the answers keep their order.  The result is the request's number, counting from 1, which the answer
 * carries as its cookie; or 0 if the session has ended.
 */
typedef uint64_t rmq_order(struct rmq *mq, const char *name);
/*
 * Counts a queue with a passive declare.  No messages and no consumers gives RMQ_COUNT_UNKNOWN.  With several hosts,
 * that answer is verified every 15 s, to notice a node that is cut off from its cluster.
 */
uint64_t	 rmq_look_at_queue(struct rmq *mq, const char *queue);
/*
 * A broker reports no messages and no consumers also for a queue that has no leader or is busy.  rmq_count_queue()
 * verifies that answer; rmq_verify_empty() also verifies "no messages" beside consumers, which a leader may still say
 * after it was cut off.  Unless the session consumes from the queue, this takes a basic.get: a message that arrives at
 * that moment is requeued.  Without the read permission, a prompt answer is believed.
 * If the session is the queue's only consumer and lacks messages of earlier counts, both check whether a lagging
 * replica has yet to deliver those.  The count then leaves them out, and rmq_window() reports `lags_since'.
 */
uint64_t	 rmq_count_queue(struct rmq *mq, const char *queue);
uint64_t	 rmq_verify_empty(struct rmq *mq, const char *queue);
/*
 * As rmq_count_queue(), but also finds out whether "no consumers" beside messages is due to a stream.  If that probe
 * gets no answer, the numbers are given as reported, and the event has a constant text that says so.
 */
uint64_t	 rmq_count_consumers(struct rmq *mq, const char *queue);
/* As rmq_count_queue(), but the answer for a queue without ready messages also has its `queue_type'. */
uint64_t	 rmq_identify_queue(struct rmq *mq, const char *queue);
/* Sets the queue type for the counts that are requested next, which spares them a probe that the broker would log. */
void		 rmq_assume_queue_type(struct rmq *mq, enum rmq_queue_type type);
/* These redeclare a queue or exchange that is known to exist, so that a refusal names the first differing property. */
uint64_t	 rmq_probe_queue(struct rmq *mq, const struct rmq_queue *queue);
uint64_t	 rmq_probe_exchange(struct rmq *mq, const char *exchange, const char *type, bool durable);
uint64_t	 rmq_purge_queue(struct rmq *mq, const char *queue);
uint64_t	 rmq_delete_queue(struct rmq *mq, const char *queue, bool if_unused, bool if_empty);
uint64_t	 rmq_look_at_exchange(struct rmq *mq, const char *exchange);	/* checks that the exchange exists */
void		 rmq_delete_exchange(struct rmq *mq, const char *exchange, bool if_unused);
void		 rmq_unbind(struct rmq *mq, const struct rmq_binding *b);
/* While a purge, delete or unbind awaits its answer, returns its effect, such as "the queue was purged"; else NULL. */
const char	*rmq_order_in_doubt(const struct rmq *mq);

/*
 * Unless it may subscribe, a browsing consumer reads a classic queue with basic.get, so it neither triggers auto-delete
 * nor waits for a single active consumer.  Once it has found the queue empty, it continues only when
 * rmq_look_at_queue() reports messages; that answer counts it as a consumer.  Not for use with no_ack, exclusive or a
 * stream offset.
 * After three lost connections without progress the session fails with RMQ_UNCONFIRMED, since a message may cause them;
 * other consumers then have a prefetch of 1 until they are past the requeued messages.
 * A browser knows its queue's type by its first delivery; other consumers may learn it later.
 * A queue with a very long name is only known to be one of the other two types, and is read with basic.get.
 * Some brokers accept a stream offset for any queue.  RMQ_QUEUE_STREAM therefore becomes RMQ_QUEUE_NOT_STREAM with the
 * first delivery that has no offset.
 */
enum rmq_queue_type rmq_queue_type(const struct rmq *mq, unsigned consumer);
/* Starts to find out the type of a consumer's queue, unless the second channel is busy.  The broker logs an error. */
void		 rmq_probe_type(struct rmq *mq, unsigned consumer);
/* After RMQ_READY: the ready messages of a declared queue, before the session took any.  0 can also mean unknown. */
uint32_t	 rmq_declared_length(const struct rmq *mq, const char *queue);
/*
 * What is known of an exchange after RMQ_READY.  That is nothing without the configure permission or for amq.*, and
 * never what a policy sets.
 */
struct rmq_exchange_facts {
	const char	*type;			/* the exchange's type; NULL if unknown */
	bool		 has_alternate;
};
struct rmq_exchange_facts rmq_exchange_facts(const struct rmq *mq, const char *exchange);
/* After RMQ_READY: true if declaring this exchange has shown that it is not durable. */
bool		 rmq_exchange_is_transient(const struct rmq *mq, const char *exchange);

/* What is known without asking of an amq.* exchange that the broker creates. */
struct rmq_predefined {
	const char	*name, *type;		/* NULL for any other exchange, including the default one */
	bool		 in_every_vhost;	/* otherwise a plugin or a setting creates it in one */
};
struct rmq_predefined rmq_predefined_exchange(const char *name);

#endif
