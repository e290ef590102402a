/* SPDX-License-Identifier: MIT */
/* host - what consumers need from the session that carries them.  They see nothing else of it. */
#ifndef RMQ_CONSUMER_HOST_H
#define RMQ_CONSUMER_HOST_H

#include "wire/codec.h"
#include "wire/inspection.h"

#define NO_DEADLINE INT64_MAX

struct consumer;

/* A basic.ack, basic.nack or basic.reject that is to be sent. */
struct settlement {
	amqp_method_number_t	 id;
	uint64_t		 tag;
	bool			 multiple, requeue;
};

/* The session's callbacks.  One that returns false has already failed the session or dropped the connection. */
struct consumer_host {
	struct rmq	*mq;
	/* Sends an AMQP method.  Its reply or refusal is passed to `sender', unless that is NULL. */
	bool		 (*request)(struct rmq *mq, amqp_method_number_t id, void *method, struct consumer *sender);
	bool		 (*settle)(struct rmq *mq, const struct settlement *s);
	void		 (*inspect)(struct rmq *mq, enum inspect_request request, const char *queue);
	void		 (*report)(struct rmq *mq, enum rmq_event_type type);
	bool		 (*no_memory)(struct rmq *mq);
	/* Whether the user is known to have the permission for a passive declare of the queue. */
	bool		 (*may_declare)(const struct rmq *mq, const char *queue);
	const char	*(*named_queue)(const struct rmq *mq);
	/* Whether this broker reveals a queue's type only by refusing a declaration, which it then fills in. */
	bool		 (*type_by_declare)(const struct rmq *mq, const char *queue, amqp_queue_declare_t *declare);
	bool		 (*limits_replies)(const struct rmq *mq);	/* see gets.h */
	int64_t		 (*answer_time)(const struct rmq *mq);
};

#endif
