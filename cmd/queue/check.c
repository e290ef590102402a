/* SPDX-License-Identifier: MIT */
/* queue check: measures queues for a monitoring system */

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "loop/status.h"
#include "management/api.h"
#include "management/text.h"
#include "order/order.h"
#include "queue/queue.h"
#include "queue/statistics.h"
#include "queue/verdict.h"
#include "tool/tool.h"

enum { ATTEMPTS = 3, PAUSE_MS = 300, MAX_CLOCK_SKEW = 60 };

static struct verdict verdict = { .limits = { -1, -1, -1, -1 } };

const struct opt queue_check_options[] = {
	{ .help = "For check" },
	{ 0, "max-ready", "N", opt_number, &verdict.limits[VERDICT_READY], "critical above N ready messages",
	    .max = UINT32_MAX, .common = true },
	{ 0, "min-consumers", "N", opt_number, &verdict.limits[VERDICT_CONSUMERS], "critical below N consumers",
	    .max = UINT32_MAX, .common = true },
	{ 0, "max-unacked", "N", opt_number, &verdict.limits[VERDICT_UNACKED],
	    "critical above N unacknowledged messages", .max = UINT32_MAX, .common = true },
	{ 0, "max-age", "SECS", opt_seconds, &verdict.limits[VERDICT_AGE_MS],
	    "critical if the first message's timestamp is older", .common = true },
	{ 'J', "json", NULL, opt_flag, &verdict.json, "print one JSON object", .common = true },
	{ 0 }
};

void
queue_check_failed(const char *reason)
{
	verdict.failure = reason;
	exit(tool_end(verdict_print(&verdict)));
}

static void
set_reason(struct verdict_queue *q, const char *reason)
{
	strlcpy(q->reason, reason, sizeof q->reason);
}

/* False if it is worth asking again. */
static bool
count(struct order_session *s, struct verdict_queue *q)
{
	struct rmq_event e;

	(verdict.limits[VERDICT_CONSUMERS] > 0 ? rmq_count_consumers : rmq_count_queue)(s->mq, q->name);
	if (!order_answer(s, &e) && rmq_failed(s->mq))
		tool_fail(EX_UNAVAILABLE, "%s", rmq_error(s->mq)->text);
	if (s->late)
		tool_fail(EX_UNAVAILABLE, "the broker did not answer within %g s", (double)s->limit / 1000);
	*q->reason = '\0';
	if (e.count != RMQ_COUNT_UNKNOWN && e.code == REPLY_NOT_FOUND) {
		q->missing = true;
	} else if (e.count == RMQ_COUNT_UNKNOWN || e.code != 0) {
		snprintf(q->reason, sizeof q->reason, "%.*s", RMQ_TEXT(e.text));
	} else {
		q->values[VERDICT_READY] = e.messages;
		if (e.count == RMQ_COUNT_STREAM)
			set_reason(q, "AMQP does not count a stream's consumers");
		else
			q->values[VERDICT_CONSUMERS] = e.consumers;
	}
	return e.count != RMQ_COUNT_UNKNOWN;
}

/* In rounds, so that a queue without a leader does not use up the time of the others. */
static void
count_all(struct order_session *s)
{
	bool *counted = text_check(calloc(verdict.count, sizeof *counted)), complete = false;

	for (int attempt = 0; attempt < ATTEMPTS && !complete; attempt++) {
		if (attempt > 0 && !order_pause(s, PAUSE_MS, s->deadline))
			break;
		complete = true;
		for (size_t i = 0; i < verdict.count; i++) {
			counted[i] = counted[i] || count(s, &verdict.queues[i]);
			complete = complete && counted[i];
		}
	}
	free(counted);
}

/* A timestamp in the future is probably in milliseconds. */
static void
find_age(struct verdict_queue *q, const struct statistics *s)
{
	int64_t age = time(NULL) - s->head_timestamp;

	if (s->messages == 0 && q->values[VERDICT_READY] == 0)
		q->values[VERDICT_AGE_MS] = 0;
	else if (!s->live)
		set_reason(q, "the broker reports ages only for classic queues");
	else if (s->head_timestamp == STATISTICS_UNKNOWN)
		set_reason(q, "the first message has no timestamp, or the statistics do not have it yet");
	else if (age < -MAX_CLOCK_SKEW)
		set_reason(q, "the first message's timestamp is in the future");
	else
		q->values[VERDICT_AGE_MS] = age > 0 ? age * 1000 : 0;
}

static void
add_statistics(struct verdict_queue *q)
{
	const struct statistics s = statistics_fetch(q->name);

	if (s.down) {
		q->values[VERDICT_READY] = q->values[VERDICT_CONSUMERS] = -1;
		set_reason(q, "the queue is down or has no quorum");
	} else if (s.stream) {
		set_reason(q, "the broker reports neither unacknowledged messages nor ages for a stream");
	} else if (s.unacked == STATISTICS_UNKNOWN) {
		set_reason(q, "the broker has no statistics for the queue yet, or they are disabled");
	} else {
		q->values[VERDICT_UNACKED] = s.unacked;
		if (verdict.limits[VERDICT_AGE_MS] >= 0)
			find_age(q, &s);
	}
}

int
queue_check(char **operands)
{
	struct order_session s;

	for (; *operands != NULL; operands++) {
		verdict.queues = text_check(reallocarray(verdict.queues, verdict.count + 1, sizeof *verdict.queues));
		verdict.queues[verdict.count++] = (struct verdict_queue){ *operands, .values = { -1, -1, -1, -1 } };
	}
	order_open(&s, "queue", LINK_ONE_SHOT);
	if (s.deadline < 0)
		s.deadline = rmq_now() + s.limit;
	count_all(&s);
	s.succeeded = true;
	order_close(&s, EX_OK);
	if (verdict.limits[VERDICT_UNACKED] >= 0 || verdict.limits[VERDICT_AGE_MS] >= 0) {
		api_open_with(&s.config, s.deadline);
		for (size_t i = 0; i < verdict.count; i++)
			if (verdict.queues[i].values[VERDICT_READY] >= 0)
				add_statistics(&verdict.queues[i]);
	}
	return verdict_print(&verdict);
}
