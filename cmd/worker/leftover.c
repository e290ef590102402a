/* SPDX-License-Identifier: MIT */
/* --until-empty does not wait for retry queues, so on a terminal the worker says what is still in them. */
#include <inttypes.h>

#include "connect/connect.h"
#include "loop/limits.h"
#include "loop/loop.h"
#include "tool/plural.h"
#include "tool/tool.h"
#include "worker/worker.h"

enum { LIMIT_MS = 5000 };

/* Returns 0 also if there is no answer: the notice is only a courtesy. */
static uint32_t
count(struct rmq *mq, const char *queue, int64_t deadline)
{
	struct rmq_event e;

	rmq_look_at_queue(mq, queue);
	while (!rmq_failed(mq) && rmq_now() < deadline)
		if (!rmq_next(mq, &e))
			loop_wait(&mq, 1, NULL, 0, deadline);
		else if (e.type == RMQ_ANSWERED)
			return e.code == 0 ? e.messages : 0;
	return 0;
}

static void
tell(const struct worker *w, const struct worker_queue *q)
{
	struct rmq *mq = connect_open(w->config);
	int64_t deadline = rmq_now() + LIMIT_MS, delay;
	char name[POLICY_NAME];
	uint32_t n;

	for (size_t i = 0; (delay = policy_queued_delay(i)) != POLICY_DEAD; i++)
		if (copies_target(&q->copies, delay, name) && (n = count(mq, name, deadline)) > 0)
			tool_warn("'%s' still has %" PRIu32 " job%s to retry; --until-empty does not wait for "
			    "retry queues", name, n, plural(n));
	if (rmq_now() < deadline)
		loop_goodbye(mq);
	rmq_free(mq);
}

void
leftover_tell(const struct worker *w)
{
	const struct worker_queue *q;

	if (!limit_options.until_empty || w->status != EX_OK || w->signal != 0 || w->trouble[0] != '\0' ||
	    policy_queued_delay(0) == POLICY_DEAD || !tool_has_terminal())
		return;
	QUEUES_FOREACH(q, w)
		if (q->copies.state == COPIES_ON)
			tell(w, q);
}
