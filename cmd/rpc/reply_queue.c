/* SPDX-License-Identifier: MIT */
/* See reply_queue.h. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <rmq_probe.h>

#include "loop/status.h"
#include "message/arguments.h"
#include "message/properties.h"
#include "rpc/reply_queue.h"
#include "tool/tool.h"

#define PREFIX "rmq-reply-"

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
	snprintf(q->name, sizeof q->name, PREFIX "%.*s", RMQ_TEXT(uuid));
	q->prefix_len = (size_t)snprintf(q->id, sizeof q->id, "%.*s.", RMQ_TEXT(uuid));
	rmq_declare_queue(mq, &(struct rmq_queue){ .name = q->name, .declare = RMQ_MAKE, .arguments = arguments });
	rmq_table_free(arguments);
	/* The window bounds the replies.  A prefetch would stop them during an alarm, which also blocks the acks. */
	rmq_consume(mq, &(struct rmq_consumer){ .queue = q->name });
}

static void
note_loss(struct reply_queue *q, const char *cause)
{
	if (q->trouble[0] != '\0')
		return;
	snprintf(q->trouble, sizeof q->trouble, "%s, so replies may be lost%s", cause,
	    q->type != REPLY_QUEUE_QUORUM ? "; with --reply-queue-type quorum, they survive a node's failure" : "");
	tool_warn("warning: %s", q->trouble);
}

void
reply_queue_check_node(struct reply_queue *q, const struct rmq *mq)
{
	if (q->type != REPLY_QUEUE_QUORUM && rmq_queue_seems_down(mq, q->name))
		note_loss(q, "the reply queue's node went down");
}

void
reply_queue_vanished(struct reply_queue *q)
{
	note_loss(q, "the reply queue has vanished");
}

/* Between the login and the first RMQ_READY, the broker is asked only for the reply queue. */
static const char *
setup_advice(const struct reply_queue *q, const struct rmq_error *error)
{
	enum rmq_refusal_kind kind = error->refusal.kind;

	if (error->code == REPLY_ACCESS_REFUSED && kind == RMQ_REFUSAL_OTHER)
		return "; -l needs the configure and read permissions for '^" PREFIX "'";
	if (q->type == REPLY_QUEUE_DEFAULT && (kind == RMQ_REFUSAL_INVALID_ARGUMENT || kind == RMQ_REFUSAL_NO_PREFETCH))
		return "; replies cannot go to a stream, so give --reply-queue-type classic or quorum";
	return "";
}

/* The cause comes first, because the session's error may name a healthy node that waited for the queue. */
const char *
reply_queue_explain(const struct reply_queue *q, const struct rmq_error *error, bool was_up)
{
	static char text[sizeof q->trouble + sizeof error->text + 32];

	if (q->trouble[0] != '\0')
		snprintf(text, sizeof text, "%s (the last error: %s)", q->trouble, error->text);
	else
		snprintf(text, sizeof text, "%s%s", error->text, was_up ? "" : setup_advice(q, error));
	return text;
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
