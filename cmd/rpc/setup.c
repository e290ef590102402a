/* SPDX-License-Identifier: MIT */
/* What rpc-call -l does before its first request: it connects, gets a reply queue, and checks the target. */
#include <sys/param.h>

#include "connect/connect.h"
#include "loop/loop.h"
#include "loop/status.h"
#include "rpc/run.h"

static void
open_session(struct rpc_run *run, const char *earlier_uuid)
{
	struct rmq_config config = *run->config;

	if (run->deadline >= 0)
		config.first_limit = MIN(config.first_limit, MAX(run->deadline - rmq_now(), 1));
	rpc_backoff_init(&run->backoff, &config, run->target.what->queue != NULL);
	run->mq = connect_open(&config);
	run->link = (struct link){ 0 };
	run->active_at = -1;
	reply_queue_open(&run->queue, run->mq, earlier_uuid);
}

void
rpc_connect(struct rpc_run *run)
{
	reply_queue_init(&run->queue, run->config, lines_options.reply_queue_type);
	open_session(run, checkpoint_reply_queue(&run->checkpoint));
}

void
rpc_prepare(struct rpc_run *run, const struct rmq_event *e)
{
	struct rmq_error why;

	if (run->queue.state != REPLY_QUEUE_IN_USE) {
		reply_queue_prepare(&run->queue, run->mq, e);
		if (run->queue.state != REPLY_QUEUE_IN_USE)
			return;
		rpc_save_reply_queue(run);
	}
	if (!rpc_target_check(&run->target, run->mq, e, &why))
		rpc_fail(run, status_of(why.status), "cannot call %s: %s", run->target.what->name, why.text);
}

/* The old session cannot serve: it would declare the old queue on each connection.  That queue is left to expire. */
void
rpc_check_reply_queue(struct rpc_run *run)
{
	bool has_time = run->deadline < 0 || rmq_now() < run->deadline;

	if (!has_time || run->interrupt.signal != 0 || !reply_queue_give_up(&run->queue, run->mq))
		return;
	if (run->link.up)
		interrupt_note(&run->interrupt, loop_goodbye(run->mq));
	rmq_free(run->mq);
	open_session(run, NULL);
}
