/* SPDX-License-Identifier: MIT */
/*
 * The subscription of a worker, and the time that it asks the broker for.
 *
 * Since RabbitMQ 4.3 a consumer of a quorum queue may say how long it takes to
 * acknowledge: https://www.rabbitmq.com/docs/consumers#acknowledgement-timeout
 * Other queues do not know it.
 */
#include <inttypes.h>
#include <stdio.h>

#include "connect/version.h"
#include "loop/limits.h"
#include "message/arguments.h"
#include "message/consumer.h"
#include "message/declare.h"
#include "message/headers.h"
#include "tool/tool.h"
#include "worker/worker.h"

#define ARGUMENT "x-consumer-timeout"
enum { BREAKER_TIME = 5 * 60 * 1000, MARGIN = 60 * 1000 };	/* ms */

/* A message is in hand for some attempts, while others' commands run, and maybe while the breaker is open. */
static int64_t
longest_in_hand(const struct worker *w)
{
	int64_t one = policy_options.job_timeout + policy_options.kill_after, all = one, delay;
	unsigned attempt = 1;

	while (attempt <= POLICY_DELAYS && policy_held(delay = policy_delay(attempt++)))
		all += delay + one;
	return all * (int64_t)((w->hold + w->load - 1) / w->load) + BREAKER_TIME + MARGIN;
}

static bool
may_ask_for_time(const struct worker *w)
{
	return policy_options.job_timeout > 0 && version_reaches(w->mq, 4, 3) &&
	    !headers_have(consumer_arguments, ARGUMENT);
}

/*
 * Where streams are the default type, a declaration does not reveal one.  But only a stream refuses a consumer
 * priority, even the default one.
 */
static void
refuse_streams(struct rmq_table *arguments)
{
	bool accepted = declare_options.how >= DECLARE_PASSIVE && !limit_options.until_empty;

	if (!accepted && !rmq_table_has(arguments, STREAM_OFFSET))
		arguments_suggest_number(arguments, "x-priority", 0);
}

const char *
worker_advice(const struct rmq_error *error)
{
	if (!rmq_refusal_rejects(&error->refusal, "x-priority") || error->refusal.queue_type != RMQ_QUEUE_STREAM)
		return "";
	return " (it is a stream, which receive --offset=first reads; create work queues with --queue-type=quorum)";
}

void
worker_subscribe(struct worker *w)
{
	struct rmq_error error = { 0 };
	struct rmq_table *table = rmq_table_copy(consumer_arguments);
	const char *asked = may_ask_for_time(w) ? ARGUMENT : NULL;
	const struct worker_queue *q;

	if (table == NULL ||
	    (asked != NULL && !rmq_table_set_integer(table, asked, RMQ_INT64, longest_in_hand(w), &error)))
		tool_fail(EX_OSERR, "cannot subscribe: out of memory");
	refuse_streams(table);
	QUEUES_FOREACH(q, w)
		rmq_consume(w->mq, &(struct rmq_consumer){
		    .queue = q->name, .prefetch = (uint16_t)q->hold, .arguments = table, .optional = asked,
		    .probe_optional = w->nqueues > 1 });
	rmq_table_free(table);
	w->serving = SUBSCRIBED;
	w->consuming = true;
	w->active = rmq_now();
}
