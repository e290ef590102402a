/* SPDX-License-Identifier: MIT */
/* See alarm.h. */
#include <stdlib.h>

#include "connect/connect.h"
#include "loop/loop.h"
#include "scan/alarm.h"
#include "tool/tool.h"

enum {
	MB = 1000 * 1000, THRESHOLD_BYTES = 64 * MB,
	PROBE_INTERVAL_MS = 100,
	REFUSED_INTERVAL_MS = 3000	/* between probes after one was refused, as the broker logs each refusal */
};

struct alarm {
	struct rmq_config config;
	struct rmq	*mq;		/* publishes the probes; NULL below THRESHOLD_BYTES, and after a failure */
	int64_t		 probe_at;
	bool		 warned, raised;
};

struct alarm *
alarm_new(const struct rmq_config *config)
{
	struct alarm *a = calloc(1, sizeof *a);

	if (a == NULL)
		return NULL;
	a->config = *config;
	a->config.confirm = a->config.own_exchanges = true;
	a->config.retry_limit = -1;
	a->config.keep_trying = false;
	return a;
}

/* Only a healthy connection is closed gracefully: the broker would not answer the close of a blocked one. */
void
alarm_free(struct alarm *a)
{
	if (a->mq != NULL && rmq_can_publish(a->mq) && *rmq_trouble(a->mq) == '\0')
		loop_goodbye(a->mq);
	rmq_free(a->mq);
	free(a);
}

int64_t
alarm_deadline(const struct alarm *a)
{
	return a->mq != NULL && rmq_counts(a->mq).unsettled == 0 ? a->probe_at : -1;
}

static void
probe(struct alarm *a)
{
	struct rmq_counts counts = rmq_counts(a->mq);
	struct rmq_error error;

	a->probe_at = rmq_now() + (counts.refused > 0 ? REFUSED_INTERVAL_MS : PROBE_INTERVAL_MS);
	rmq_publish(a->mq, &(struct rmq_message){ .exchange = rmq_bytes(""), .routing_key = rmq_bytes(""),
	    .body = rmq_bytes(""), .cookie = counts.accepted + 1 }, &error);
}

void
alarm_run(struct alarm *a, double estimated_bytes)
{
	struct rmq_event e;

	if (!a->warned && estimated_bytes > (double)THRESHOLD_BYTES) {
		tool_warn("warning: holding the messages of this scan can take %.0f MB of the broker's memory or more; "
		    "a memory alarm will end it", estimated_bytes / (double)MB);
		a->warned = true;
		a->mq = connect_open(&a->config);
	}
	if (a->mq == NULL)
		return;
	while (rmq_next(a->mq, &e))
		a->raised = a->raised || (e.type == RMQ_BLOCKED && rmq_blocked_by_memory(e.text));
	if (rmq_failed(a->mq)) {
		tool_warn("warning: cannot watch for a memory alarm: %s", rmq_error(a->mq)->text);
		rmq_free(a->mq);
		a->mq = NULL;
	} else if (alarm_deadline(a) >= 0 && rmq_now() >= a->probe_at) {
		probe(a);
	}
}

struct rmq *
alarm_session(const struct alarm *a)
{
	return a->mq;
}

bool
alarm_raised(const struct alarm *a)
{
	return a->raised;
}
