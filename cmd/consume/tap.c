/* SPDX-License-Identifier: MIT */
/* See tap.h. */
#include "consume/tap.h"
#include "message/declare.h"
#include "tool/tool.h"

static void
declare_exchange(struct rmq *mq, const struct tap *t)
{
	rmq_declare_exchange(mq, &(struct rmq_exchange){
	    .name = t->exchange,
	    .type = t->type,
	    .declare = declare_how(t->exchange, t->declare),
	    .durable = declare_options.durable,
	    .describe = t->queue == NULL,
	    .tell_made = t->named && tool_has_terminal(),
	    .type_option = DECLARE_TYPE_OPTION,
	});
}

static void
declare_queue(struct rmq *mq, const struct tap *t)
{
	bool exclusive = t->queue == NULL || declare_options.exclusive;

	rmq_declare_queue(mq, &(struct rmq_queue){
	    .name = t->queue,
	    .declare = t->queue == NULL ? RMQ_MAKE : declare_how(t->queue, RMQ_FIND_OR_MAKE),
	    .transient = exclusive,
	    .exclusive = exclusive,
	    .tell_made = t->queue != NULL && tool_has_terminal(),
	    .arguments = declare_options.arguments,
	});
}

static void
bind_key(struct rmq *mq, const struct tap *t, const char *key)
{
	rmq_bind(mq, &(struct rmq_binding){
	    .queue = t->queue, .exchange = t->exchange, .routing_key = key, .arguments = t->headers });
}

void
tap(struct rmq *mq, const struct tap *t)
{
	char **key = t->keys;

	/* Behind a refused exchange, the broker would log an error for each use of a queue that has no name yet. */
	if (t->queue == NULL)
		declare_queue(mq, t);
	declare_exchange(mq, t);
	if (t->queue != NULL)
		declare_queue(mq, t);
	if (*key == NULL)
		bind_key(mq, t, "");
	for (; *key != NULL; key++)
		bind_key(mq, t, *key);
}
