/* SPDX-License-Identifier: MIT */
/* See drain.h. */
#include <sys/param.h>

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "loop/loop.h"
#include "loop/status.h"
#include "management/pages.h"
#include "management/text.h"
#include "message/retry_name.h"
#include "queue/drain.h"
#include "tool/plural.h"
#include "tool/tool.h"

enum { SAMPLE_PAUSE_MS = 500 };

static void
restart(struct queue_drain *d)
{
	for (size_t i = 0; i < d->count; i++)
		d->queues[i].freshness = (struct freshness){ 0 };
	d->empty_polls = 0;
}

static void
add_queue(struct queue_drain *d, const char *name)
{
	for (size_t i = 0; i < d->count; i++)
		if (strcmp(d->queues[i].name, name) == 0)
			return;
	d->queues = text_check(reallocarray(d->queues, d->count + 1, sizeof *d->queues));
	d->queues[d->count] = (struct drain_queue){ 0 };
	strlcpy(d->queues[d->count++].name, name, sizeof d->queues->name);
	restart(d);
}

static void
add_retry_queues(struct queue_drain *d)
{
	json_t *rows = pages_with_prefix("queues", "disable_stats=true&columns=vhost,name", d->queues->name), *row;
	const char *name;
	int64_t delay;

	json_object_foreach(rows, name, row)
		if ((delay = retry_name_delay(name, d->queues->name)) >= 0) {
			add_queue(d, name);
			d->max_pause_ms = loop_earlier(d->max_pause_ms, delay / 2);
		}
	if (!retry_name(d->queues->name, RETRY_NAME_DEAD, false, d->dead) || json_object_get(rows, d->dead) == NULL)
		*d->dead = '\0';
	json_decref(rows);
}

void
drain_start(struct queue_drain *d, const char *queue, bool with_retries)
{
	*d = (struct queue_drain){ .with_retries = with_retries, .max_pause_ms = INT64_MAX };
	add_queue(d, queue);
	strlcpy(d->backlog.queue, queue, sizeof d->backlog.queue);
	if (with_retries)
		add_retry_queues(d);
}

/* Returns whether statistics that were sampled after the last sign of a message show that the queue is empty. */
static bool
poll_queue(struct queue_drain *d, struct drain_queue *q, const struct rmq_event *e, struct drain_backlog *backlog)
{
	struct statistics statistics = statistics_fetch(q->name);

	if (e->code != 0 || e->messages > 0 || (q == d->queues && drain_is_done(d) && e->count == RMQ_COUNT_UNKNOWN))
		q->freshness = (struct freshness){ 0 };
	if (q->denied && statistics.published != q->published)
		restart(d);
	q->published = statistics.published;
	if (e->code == 0 && e->messages == 0)
		statistics_ask_all(&statistics, q->name, false);
	if (q->denied && statistics.missing) {
		backlog->messages = 0;
		return true;
	}
	if (statistics.stream)
		tool_fail(EX_CONFIG, "queue '%s' is a stream, which keeps its messages and never drains", q->name);
	if (q == d->queues)
		d->no_consumer = statistics.consumers == 0;
	strlcpy(backlog->queue, q->name, sizeof backlog->queue);
	backlog->messages = e->code != 0 ? STATISTICS_UNKNOWN : e->messages > 0 ? e->messages : statistics.messages;
	backlog->unacked = q == d->queues && e->messages == 0 && backlog->messages == statistics.unacked;
	return statistics_are_fresh(&q->freshness, &statistics) && backlog->messages == 0;
}

/*
 * Counts a queue over AMQP; returns false at the deadline.  Some brokers refuse that to a user without a permission on
 * the queue, and the answer is then RMQ_COUNT_UNKNOWN.
 */
static bool
ask(struct order_session *s, struct drain_queue *q, rmq_order *count, int64_t deadline, struct rmq_event *answer)
{
	if (!q->denied) {
		count(s->mq, q->name);
		if ((s->late = !order_await(s, RMQ_ANSWERED, deadline, answer)))
			return false;
		q->denied = answer->code != 0 && status_of_refusal(answer->code, EX_CONFIG) == EX_NOPERM;
	}
	if (q->denied)
		*answer = (struct rmq_event){ .count = RMQ_COUNT_UNKNOWN };
	return true;
}

int
drain_poll(struct queue_drain *d, struct order_session *s, const struct rmq_event *e, int64_t deadline)
{
	struct drain_backlog backlog = { 0 };
	struct rmq_event answer = *e;
	bool empty = true;

	if (d->with_retries && d->empty_polls > 0)
		add_retry_queues(d);
	for (struct drain_queue *q = d->queues; q < d->queues + d->count && backlog.messages == 0; q++) {
		if (q != d->queues) {
			if (!ask(s, q, rmq_look_at_queue, deadline, &answer))
				break;
			if (answer.code == REPLY_NOT_FOUND) {
				*q-- = d->queues[--d->count];
				continue;
			}
			if (answer.code != 0 && answer.count != RMQ_COUNT_UNKNOWN)
				return order_refused(s, "count", q->name, &answer);
		}
		if (!poll_queue(d, q, &answer, &backlog) && (empty || backlog.messages != 0)) {
			d->backlog = backlog;
			empty = false;
		}
	}
	if (backlog.messages != 0 && d->count > 1)
		restart(d);
	if (empty && !s->late)
		d->backlog.messages = 0;
	d->empty_polls = empty && !s->late ? d->empty_polls + 1 : 0;
	return EX_OK;
}

bool
drain_is_done(const struct queue_drain *d)
{
	return d->empty_polls >= (d->with_retries ? 2 : 1);
}

static int64_t
count_dead(struct order_session *s, struct drain_queue *q, int64_t deadline)
{
	struct statistics statistics;
	struct rmq_event answer;
	int64_t messages;

	if (!ask(s, q, rmq_count_queue, deadline, &answer))
		return STATISTICS_UNKNOWN;
	if (answer.code == REPLY_NOT_FOUND)
		return 0;
	if (!q->denied)
		return answer.code == 0 && answer.count != RMQ_COUNT_UNKNOWN ?
		    (int64_t)answer.messages : STATISTICS_UNKNOWN;
	do {
		statistics = statistics_fetch(q->name);
		messages = statistics.messages;
		/* statistics_are_fresh() accepts only a sample without messages. */
		statistics.messages = MIN(messages, 0);
		if (statistics_are_fresh(&q->freshness, &statistics))
			return messages;
	} while (!statistics.missing && !statistics.down && order_pause(s, SAMPLE_PAUSE_MS, deadline));
	return STATISTICS_UNKNOWN;
}

void
drain_report_dead(const struct queue_drain *d, struct order_session *s, int64_t deadline)
{
	struct drain_queue dead = { 0 };
	int64_t count;

	strlcpy(dead.name, d->dead, sizeof dead.name);
	count = *dead.name != '\0' ? count_dead(s, &dead, deadline) : 0;
	if (count > 0)
		tool_warn("queue '%s' holds %" PRId64 " failed job%s", dead.name, count, plural((uint64_t)count));
	else if (count < 0)
		tool_warn("warning: cannot tell whether queue '%s' holds failed jobs", dead.name);
}
