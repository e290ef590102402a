/* SPDX-License-Identifier: MIT */
/* See pause.h. */

#include "message/arguments.h"
#include "message/pause.h"

void
pause_declare(struct rmq *mq, const struct pause *p)
{
	struct rmq_table *table = arguments_new(NULL);

	arguments_set(table, "x-queue-type", "quorum");
	arguments_suggest_number(table, "x-message-ttl", p->ms);
	arguments_set(table, "x-dead-letter-exchange", p->exchange);
	if (p->routing_key != NULL)
		arguments_set(table, "x-dead-letter-routing-key", p->routing_key);
	arguments_suggest_safe_dead_lettering(table);
	rmq_declare_queue(mq, &(struct rmq_queue){
	    .name = p->queue, .declare = p->if_allowed ? RMQ_MAKE_IF_ALLOWED : RMQ_MAKE, .arguments = table });
	rmq_table_free(table);
}
