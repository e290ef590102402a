/* SPDX-License-Identifier: MIT */
/* Takes the replies of rpc-call -l to the output, and the lines without a success to the reject file. */
#include <errno.h>
#include <stdlib.h>

#include "message/outcome.h"
#include "output/print.h"
#include "rpc/run.h"
#include "settle/duplicate.h"
#include "tool/tool.h"

void
rpc_take_reply(struct rpc_run *run, const struct rmq_delivery *d)
{
	struct rmq_properties p;
	struct rmq_error error;
	struct request *r;
	uint64_t number;

	if (!rmq_decode_properties(run->mq, d, &p, &error)) {
		if (error.status == RMQ_SYSTEM)
			output_fail(&run->out, ENOMEM);
		else
			tool_warn("ignored a reply whose properties cannot be read: %s", error.text);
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
	run->active_at = rmq_now();
}

static bool
make_tag(struct rpc_run *run, const struct request *r, struct rmq_buffer *tag)
{
	const struct rmq_delivery request = { .body = { r->len, r->line } };

	return format_label(&run->tag, &(struct received){ .delivery = &request }, run->out.escape, tag) &&
	    rmq_buffer_add(tag, "", 1);
}

static void
print_reply(struct rpc_run *run, const struct request *r)
{
	struct rmq_buffer tag = { 0 };

	if (r->reply.body.len == 0 && print_is_plain())
		output_end(&run->out, r->cookie);
	else if (lines_options.tag && !make_tag(run, r, &tag))
		output_fail(&run->out, ENOMEM);
	else
		print_lines(&run->out, run->mq, &r->reply, run->queue.name, r->cookie, tag.data);
	rmq_buffer_free(&tag);
}

/* Returns false if the report must wait.  With 2>&1, it could otherwise split a reply or block the loop. */
static bool
report_failure(struct rpc_run *run, const struct request *r)
{
	struct rmq_properties p;
	struct rmq_error error;

	output_finish(&run->out);
	if (output_pending(&run->out) || !rpc_can_report(0))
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
		if (run->next == NULL || (run->next->state == REQUEST_FAILED && !report_failure(run, run->next)))
			break;
		print_reply(run, run->next);
		run->next = NULL;
	}
	output_finish(&run->out);
}

void
rpc_finish_requests(struct rpc_run *run, bool abandoned)
{
	struct request *r;

	while ((r = requests_next_done(&run->requests, run->out.settled, abandoned)) != NULL) {
		if (r->rejected)
			rejects_write_piece(&run->rejects, (struct rmq_bytes){ r->len, r->line }, true);
		duplicate_free(r->reply_bytes, &r->reply);
		free(r);
	}
	rpc_check_rejects(run);
}
