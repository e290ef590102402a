/* SPDX-License-Identifier: MIT */
/* See pause.h. */

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "message/arguments.h"
#include "message/headers.h"
#include "message/pause.h"
#include "message/retry_name.h"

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

struct rmq_bytes
pause_expiration(int64_t ms)
{
	static char text[24];

	snprintf(text, sizeof text, "%" PRId64, ms);
	return rmq_bytes(text);
}

static bool
is_retry_queue(const char *queue, const struct rmq_table *headers)
{
	char *origin = headers_text(headers, "x-origin-queue");
	bool is_retry = origin != NULL && retry_name_delay(queue, origin) >= 0;

	free(origin);
	return is_retry;
}

/* No message enters these queues with an expiration of its publisher: a delay refuses it, and a retry omits it. */
void
pause_remove_expiration(struct rmq_properties *p, struct rmq_bytes queue)
{
	char name[NAME_BYTES + 1];

	if (p->expiration.data == NULL || queue.len == 0)
		return;
	snprintf(name, sizeof name, "%.*s", RMQ_TEXT(queue));
	if (strncmp(name, PAUSE_DELAYS, strlen(PAUSE_DELAYS)) == 0 || is_retry_queue(name, p->headers))
		p->expiration = (struct rmq_bytes){ 0 };
}
