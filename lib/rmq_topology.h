/* SPDX-License-Identifier: MIT */
/* Queues, exchanges and bindings; part of rmq.h. */
#ifndef RMQ_TOPOLOGY_H
#define RMQ_TOPOLOGY_H

#include <rmq_session.h>

/*
 * Topology: calls are remembered, carried out in their order together with
 * connecting, and repeated after a reconnect.  A failure is the session's.
 * In a session with confirms, FIND and FIND_OR_MAKE also accept another connection's exclusive queue.
 */
enum rmq_declare {
	RMQ_FIND_OR_MAKE,	/* use what is there, else declare it durable (queues; exchanges as MAKE_OR_FIND);
				   with arguments the other way round, so that a difference is told */
	RMQ_MAKE_OR_FIND,	/* declare; what is there will do, unless it is less durable, and must if we may not */
	RMQ_FIND,		/* it must exist */
	RMQ_MAKE,		/* it must be exactly so */
	RMQ_MAKE_IF_ALLOWED,	/* as MAKE, but a refusal skips it and the bindings and such steps right after it */
	RMQ_ASSUME		/* say nothing to the broker */
};

struct rmq_queue {
	const char	*name;			/* NULL: the broker chooses; the queue dies with the connection */
	enum rmq_declare declare;
	bool		 transient, exclusive, auto_delete;
	bool		 no_stream;		/* MAKE_OR_FIND: a stream will not do */
	bool		 denied_will_do;	/* go on if the user may not look it up; not for RMQ_MAKE */
	bool		 tell_made;		/* send RMQ_MADE; this may cost a passive declare */
	const char	*accept;		/* how users accept one that is less durable, for the error; or NULL */
	const struct rmq_table *arguments;
};

struct rmq_exchange {
	const char	*name, *type;
	enum rmq_declare declare;
	bool		 durable, auto_delete, internal;
	bool		 describe;		/* for rmq_exchange_facts(); the broker may log refusals */
	bool		 tell_made;		/* as for a queue */
	const char	*type_option;		/* precedes the existing type in the error's advice; or NULL */
	const struct rmq_table *arguments;
};

struct rmq_binding {
	const char	*queue;			/* NULL: the one the broker named */
	const char	*destination;		/* not NULL: this exchange, instead of a queue */
	const char	*exchange, *routing_key;
	const struct rmq_table *arguments;
};

void		 rmq_declare_queue(struct rmq *, const struct rmq_queue *);
void		 rmq_declare_exchange(struct rmq *, const struct rmq_exchange *);
void		 rmq_bind(struct rmq *, const struct rmq_binding *);
const char	*rmq_named_queue(const struct rmq *);	/* of the queue without a name; "" before RMQ_READY */

#endif
