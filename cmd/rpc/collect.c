/* SPDX-License-Identifier: MIT */
/* Takes the replies of rpc-call -l to the output, and the lines without a success to the reject file. */
#include <errno.h>
#include <stdlib.h>

#include "message/outcome.h"
#include "output/print.h"
#include "rpc/reply.h"
#include "rpc/run.h"
#include "settle/duplicate.h"

/* A reply shows that the servers are at work, so the limits of --idle-timeout and --retry-time start again. */
static void
note_progress(struct rpc_run *run)
{
	run->active_at = rmq_now();
	rpc_backoff_restart(&run->backoff);
}

void
rpc_take_reply(struct rpc_run *run, const struct rmq_delivery *d)
{
	struct rmq_properties p;
	struct request *r;
	uint64_t number;

	if (!rpc_reply_decode(&run->out, run->mq, d, &p))
		return;
	if (reply_queue_is_earlier_id(&run->queue, p.correlation_id)) {
		note_progress(run);
		return;
	}
	if ((number = reply_queue_line(&run->queue, p.correlation_id)) == 0)
		run->ignored = true;
	if ((r = requests_find(&run->requests, number)) == NULL)
		return;
	r->reply = *d;
	r->reply.received_at = print_receipt_time();
	if ((r->reply_bytes = duplicate_bytes(&r->reply)) == NULL)
		output_fail(&run->out, ENOMEM);
	else
		requests_settle(&run->requests, r, outcome_failed(p.headers) ? REQUEST_FAILED : REQUEST_SUCCEEDED);
	note_progress(run);
}

static void
print_reply(struct rpc_run *run, const struct request *r)
{
	struct rmq_bytes tag = { r->len, run->target.what->tags ? r->line : NULL };

	if (r->reply.body.len == 0 && print_is_plain())
		output_end(&run->out, r->cookie);
	else
		rpc_reply_print(&run->out, run->mq, &r->reply, run->queue.name, r->cookie, tag);
}

/* Returns false if the report must wait.  With 2>&1, it could otherwise split a reply or block the loop. */
static bool
report_failure(struct rpc_run *run, const struct request *r)
{
	struct rmq_properties p;
	struct rmq_error error;

	output_io(&run->out, 0);
	if (output_events(&run->out) != 0 || !rpc_can_report(0))
		return false;
	if (rmq_decode_properties(run->mq, &r->reply, &p, &error))
		outcome_report(p.headers, rpc_line_name(r), false);
	return true;
}

void
rpc_print_replies(struct rpc_run *run)
{
	while (!output_full(&run->out)) {
		if (run->next == NULL)
			run->next = requests_next_due(&run->requests);
		if (run->next == NULL)
			break;
		if (run->next->state == REQUEST_FAILED && !report_failure(run, run->next))
			break;
		print_reply(run, run->next);
		run->next = NULL;
	}
	if (run->requests.closed)
		output_finish(&run->out);
	else
		output_io(&run->out, 0);
}

/* A printed reply is an outcome even if it tells of a failure, so only a named file gets that line. */
static bool
needs_saving(const struct rpc_run *run, const struct request *r)
{
	bool has_outcome = r->state == REQUEST_FAILED && r->cookie <= run->out.settled;

	return r->rejected && (run->rejects.name != NULL || !has_outcome);
}

void
rpc_finish_requests(struct rpc_run *run, bool abandoned)
{
	struct request *r;

	while ((r = requests_next_done(&run->requests, run->out.settled, abandoned)) != NULL) {
		if (run->requests.gapless)
			rpc_pass_line(run, r);
		else if (needs_saving(run, r))
			rejects_write_piece(&run->rejects, (struct rmq_bytes){ r->len, r->line }, true);
		if (r == run->next)
			run->next = NULL;
		duplicate_free(r->reply_bytes, &r->reply);
		free(r);
	}
	rpc_check_rejects(run);
}
