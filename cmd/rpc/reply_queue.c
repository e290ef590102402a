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
enum { DISCONNECTED_MS = 1000 };	/* RabbitMQ 4.3 otherwise holds a dead node's deliveries for a minute. */
enum { MAX_COUNTS = 5 };	/* A busy broker's count of zero proves nothing, so it is repeated. */
enum { DELETE_MS = 2000 };	/* The broker confirms a quorum queue's deletion late while one of its nodes is down. */

const char *const reply_queue_types[] = { [REPLY_QUEUE_CLASSIC] = "classic", [REPLY_QUEUE_QUORUM] = "quorum", NULL };

void
reply_queue_init(struct reply_queue *q, const struct rmq_config *config, enum reply_queue_type type)
{
	bool has_several_hosts = config->nuris > 1 || config->uris[0].nhosts > 1;
	struct rmq_bytes uuid = properties_new_id();

	q->may_fall_back = type == REPLY_QUEUE_DEFAULT && has_several_hosts;
	q->type = q->may_fall_back ? REPLY_QUEUE_QUORUM : type;
	q->prefix_len = (size_t)snprintf(q->id, sizeof q->id, "%.*s.", RMQ_TEXT(uuid));
}

static void
set_time(struct rmq_table *arguments, const char *name, int32_t ms)
{
	struct rmq_error error;

	if (arguments == NULL || !rmq_table_set_integer(arguments, name, RMQ_INT32, ms, &error))
		tool_fail(EX_OSERR, "cannot prepare the output: out of memory");
}

static void
declare(const struct reply_queue *q, struct rmq *mq)
{
	struct rmq_table *arguments = rmq_table_new();

	set_time(arguments, "x-expires", EXPIRES_MS);
	if (q->type != REPLY_QUEUE_DEFAULT)
		arguments_set(arguments, "x-queue-type", reply_queue_types[q->type]);
	if (q->type == REPLY_QUEUE_QUORUM)	/* A classic queue would refuse this argument. */
		set_time(arguments, "x-consumer-disconnected-timeout", DISCONNECTED_MS);
	rmq_declare_queue(mq, &(struct rmq_queue){ .name = q->name, .declare = RMQ_MAKE, .arguments = arguments });
	rmq_table_free(arguments);
}

static void
subscribe(struct reply_queue *q, struct rmq *mq)
{
	/* The window bounds the replies.  A prefetch would stop them during an alarm, which also blocks the acks. */
	rmq_consume(mq, &(struct rmq_consumer){ .queue = q->name });
	q->state = REPLY_QUEUE_SUBSCRIBING;
}

static void
count_consumers(struct reply_queue *q, struct rmq *mq)
{
	rmq_count_queue(mq, q->name);
	q->counts++;
	q->state = REPLY_QUEUE_COUNTING;
}

void
reply_queue_open(struct reply_queue *q, struct rmq *mq, const char *earlier_uuid)
{
	struct rmq_bytes uuid = earlier_uuid != NULL ? rmq_bytes(earlier_uuid) : properties_new_id();

	q->is_reused = earlier_uuid != NULL;
	q->is_unavailable = false;
	snprintf(q->name, sizeof q->name, PREFIX "%.*s", RMQ_TEXT(uuid));
	declare(q, mq);
	if (q->is_reused)
		count_consumers(q, mq);
	else
		subscribe(q, mq);
}

/* The broker may still hold the connection of a killed run, whose consumer would take every second reply. */
static void
on_count(struct reply_queue *q, struct rmq *mq, const struct rmq_event *e)
{
	if (e->count == RMQ_COUNT_EXACT && e->consumers == 0)
		subscribe(q, mq);
	else if (e->count == RMQ_COUNT_UNKNOWN && q->counts < MAX_COUNTS)
		count_consumers(q, mq);
	else
		q->state = REPLY_QUEUE_TAKEN;
}

void
reply_queue_prepare(struct reply_queue *q, struct rmq *mq, const struct rmq_event *e)
{
	if (e->type == RMQ_ANSWERED)
		on_count(q, mq, e);
	else if (q->state == REPLY_QUEUE_SUBSCRIBING)
		q->state = REPLY_QUEUE_IN_USE;
}

static bool
was_refused(const struct rmq *mq)
{
	return rmq_error(mq)->status == RMQ_CONFIG && rmq_error(mq)->code != 0;
}

/* A late answer counts only when the session has given up, because a healthy cluster can be slow. */
static bool
cannot_be_made(const struct reply_queue *q, const struct rmq *mq)
{
	switch (rmq_setup_problem(mq, q->name)) {
	case RMQ_SETUP_FAILED:
		return true;
	case RMQ_SETUP_LATE:
		return rmq_is_outage(rmq_error(mq)->status);
	default:
		/* An earlier run's queue is also refused if it has another type, and a new one may still succeed. */
		return was_refused(mq) && !q->is_reused;
	}
}

/* The earlier run's queue has a consumer, is down, or cannot be declared, as when it has another type. */
static bool
cannot_be_reused(const struct reply_queue *q, const struct rmq *mq)
{
	if (q->state == REPLY_QUEUE_TAKEN || rmq_setup_problem(mq, q->name) == RMQ_SETUP_DOWN)
		return true;
	return was_refused(mq) || cannot_be_made(q, mq);
}

bool
reply_queue_give_up(struct reply_queue *q, const struct rmq *mq)
{
	if (q->state == REPLY_QUEUE_IN_USE)
		return false;
	if (q->may_fall_back && cannot_be_made(q, mq)) {
		tool_warn("warning: the broker provides no quorum queue for the replies, as when half of its nodes are "
		    "down; using a classic queue, which --reply-queue-type classic selects at once");
		q->type = REPLY_QUEUE_CLASSIC;
		q->may_fall_back = false;
		return true;
	}
	return q->is_reused && cannot_be_reused(q, mq);
}

struct rmq_bytes
reply_queue_uuid(const struct reply_queue *q)
{
	return rmq_bytes(q->name + strlen(PREFIX));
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
reply_queue_watch(struct reply_queue *q, const struct rmq *mq, bool is_reconnecting)
{
	enum rmq_setup_problem problem = rmq_setup_problem(mq, q->name);
	bool seems_down = problem == RMQ_SETUP_DOWN || problem == RMQ_SETUP_LATE;

	q->is_unavailable = problem != RMQ_SETUP_NO_PROBLEM;
	if (is_reconnecting && seems_down && q->type != REPLY_QUEUE_QUORUM)
		note_loss(q, "the reply queue's node went down");
}

void
reply_queue_vanished(struct reply_queue *q)
{
	note_loss(q, "the reply queue has vanished");
}

const char *
reply_queue_outage_advice(const struct reply_queue *q)
{
	if (q->type != REPLY_QUEUE_QUORUM || !q->is_unavailable)
		return "";
	return "; the quorum queue for the replies is unavailable, so try --reply-queue-type classic";
}

/* From the login until the reply queue is in use, the broker is asked for nothing else. */
static const char *
setup_advice(const struct reply_queue *q, const struct rmq_error *error)
{
	enum rmq_refusal_kind kind = error->refusal.kind;

	if (q->state == REPLY_QUEUE_IN_USE)
		return "";
	if (error->code == REPLY_ACCESS_REFUSED && kind == RMQ_REFUSAL_OTHER)
		return "; -l needs the configure and read permissions for '^" PREFIX "'";
	if (q->type == REPLY_QUEUE_DEFAULT && (kind == RMQ_REFUSAL_INVALID_ARGUMENT || kind == RMQ_REFUSAL_NO_PREFETCH))
		return "; replies cannot go to a stream, so give --reply-queue-type classic or quorum";
	return "";
}

/* The cause comes first, because the session's error may name a healthy node that waited for the queue. */
const char *
reply_queue_explain(const struct reply_queue *q, const struct rmq_error *error)
{
	static char text[sizeof q->trouble + sizeof error->text + 256];

	if (q->trouble[0] != '\0')
		snprintf(text, sizeof text, "%s (the last error: %s)", q->trouble, error->text);
	else
		snprintf(text, sizeof text, "%s%s%s", error->text, setup_advice(q, error),
		    reply_queue_outage_advice(q));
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

bool
reply_queue_is_earlier_id(const struct reply_queue *q, struct rmq_bytes id)
{
	const char *text = id.data;

	if (!q->is_reused || id.len <= q->prefix_len)
		return false;
	return text[q->prefix_len - 1] == '.' && memcmp(text, q->id, q->prefix_len) != 0;
}

void
reply_queue_delete(struct reply_queue *q, struct rmq *mq, const struct rmq_config *config)
{
	if (mq == NULL)
		mq = q->spare = rmq_open(config);
	else
		q->is_unavailable = true;	/* until RMQ_STOPPED, for which a quorum queue needs a majority */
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
		if (e.type == RMQ_STOPPED) {
			if (q->deleter != q->spare)
				q->is_unavailable = false;
			q->order = rmq_delete_queue(q->deleter, q->name, false, false);
		} else if (e.type == RMQ_ANSWERED && e.cookie == q->order) {
			rmq_close(q->deleter);
		} else if (e.type == RMQ_CLOSED || e.type == RMQ_LOST) {	/* A reconnect would resend requests. */
			q->deleter = NULL;
		}
	}
	if (q->deleter != NULL && (rmq_failed(q->deleter) || rmq_now() >= q->delete_by))
		q->deleter = NULL;
}

void
reply_queue_free(struct reply_queue *q)
{
	rmq_free(q->spare);
}
