/* SPDX-License-Identifier: MIT */
/* See reply_queue.h. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <rmq_probe.h>

#include "message/arguments.h"
#include "message/properties.h"
#include "rpc/reply_queue.h"
#include "tool/tool.h"

enum { EXPIRES_MS = 30 * 60 * 1000 };
enum { DELETE_MS = 2000 };	/* The broker confirms a quorum queue's deletion late while one of its nodes is down. */

const char *const reply_queue_types[] = { [REPLY_QUEUE_CLASSIC] = "classic", [REPLY_QUEUE_QUORUM] = "quorum", NULL };

void
reply_queue_open(struct reply_queue *q, struct rmq *mq, const struct rmq_config *config, enum reply_queue_type type)
{
	bool has_several_hosts = config->nuris > 1 || config->uris[0].nhosts > 1;
	struct rmq_bytes uuid = properties_new_id();
	struct rmq_table *arguments = rmq_table_new();
	struct rmq_error error;

	if (arguments == NULL || !rmq_table_set_integer(arguments, "x-expires", RMQ_INT32, EXPIRES_MS, &error))
		tool_fail(EX_OSERR, "cannot prepare the output: out of memory");
	q->type = type == REPLY_QUEUE_DEFAULT && has_several_hosts ? REPLY_QUEUE_QUORUM : type;
	if (q->type != REPLY_QUEUE_DEFAULT)
		arguments_set(arguments, "x-queue-type", reply_queue_types[q->type]);
	snprintf(q->name, sizeof q->name, REPLY_QUEUE_PREFIX "%.*s", RMQ_TEXT(uuid));
	q->prefix_len = (size_t)snprintf(q->id, sizeof q->id, "%.*s.", RMQ_TEXT(uuid));
	rmq_declare_queue(mq, &(struct rmq_queue){ .name = q->name, .declare = RMQ_MAKE, .arguments = arguments });
	rmq_table_free(arguments);
	/* The window bounds the replies.  A prefetch would stop them during an alarm, which also blocks the acks. */
	rmq_consume(mq, &(struct rmq_consumer){ .queue = q->name });
}

struct rmq_bytes
reply_queue_id(struct reply_queue *q, uint64_t line)
{
	snprintf(q->id + q->prefix_len, sizeof q->id - q->prefix_len, "%ju", (uintmax_t)line);
	return rmq_bytes(q->id);
}

uint64_t
reply_queue_line(const struct reply_queue *q, struct rmq_bytes id)
{
	char text[sizeof q->id] = "";

	if (id.len <= q->prefix_len || id.len >= sizeof text || memcmp(id.data, q->id, q->prefix_len) != 0)
		return 0;
	memcpy(text, id.data, id.len);
	return (uint64_t)strtonum(text + q->prefix_len, 1, INT64_MAX, NULL);
}

void
reply_queue_delete(struct reply_queue *q, struct rmq *mq, const struct rmq_config *config)
{
	if (mq == NULL)
		mq = q->spare = rmq_open(config);
	if (mq != NULL)
		rmq_stop_consuming(mq);	/* A consumer would declare its deleted queue again. */
	q->deleter = mq;
	q->delete_by = rmq_now() + DELETE_MS;
}

void
reply_queue_step(struct reply_queue *q)
{
	struct rmq_event e;

	while (q->deleter != NULL && rmq_next(q->deleter, &e)) {
		if (e.type == RMQ_STOPPED)
			q->order = rmq_delete_queue(q->deleter, q->name, false, false);
		else if (e.type == RMQ_ANSWERED && e.cookie == q->order)
			rmq_close(q->deleter);
		else if (e.type == RMQ_CLOSED || e.type == RMQ_LOST)	/* A reconnect would resend requests. */
			q->deleter = NULL;
	}
	if (q->deleter != NULL && (rmq_failed(q->deleter) || rmq_now() >= q->delete_by))
		q->deleter = NULL;
}

void
reply_queue_free(struct reply_queue *q)
{
	rmq_free(q->spare);
}
