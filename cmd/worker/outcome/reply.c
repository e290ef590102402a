/* SPDX-License-Identifier: MIT */
/* See reply.h. */

#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "loop/status.h"
#include "message/outcome.h"
#include "message/properties.h"
#include "tool/tool.h"
#include "worker/outcome/attempt.h"
#include "worker/outcome/content.h"
#include "worker/outcome/reply.h"

enum { MAX_LOSSES = 2 };

struct reply {
	char		 to[256], id[256];
	uint8_t		 to_len, id_len;
	bool		 has_id;
	struct outcome	 outcome;
	char		 error[400];	/* the error that the reply reports; "": none */
	bool		 no_body;	/* the body could not be sent */
	unsigned	 losses;	/* connections lost while this reply was unconfirmed */
};

/* The server of https://www.rabbitmq.com/tutorials/tutorial-six-python.  fib(92) is the last that fits in 64 bits. */
#define FIBONACCI \
	"read -r n; case $n in [0-9]|[1-8][0-9]|9[0-2]) ;; *) exit 65;; esac; a=0 b=1; " \
	"while [ $n -gt 0 ]; do a=$((a + b)); b=$((a - b)); n=$((n - 1)); done; printf %s $a"

char **
reply_tutorial_command(void)
{
	static char shell[] = "sh", option[] = "-c", script[] = FIBONACCI;
	static char *argv[] = { shell, option, script, NULL };

	return argv;
}

static void
keep(char *to, uint8_t *len, struct rmq_bytes from)
{
	*len = (uint8_t)from.len;
	if (from.len > 0)
		memcpy(to, from.data, from.len);
}

struct reply *
reply_new(const struct rmq_properties *p)
{
	struct rmq_bytes id = p->correlation_id.data != NULL ? p->correlation_id : p->message_id;
	struct reply *r;

	if ((r = calloc(1, sizeof *r)) == NULL)
		return NULL;
	keep(r->to, &r->to_len, p->reply_to);
	keep(r->id, &r->id_len, id);
	r->has_id = id.data != NULL;
	return r;
}

static bool
read_body(const struct task *t, struct rmq_buffer *body, struct rmq_error *e)
{
	if (t->result.reason == REASON_OUTPUT_LIMIT)
		return rmq_fail(e, RMQ_BAD_RECORD, 0, JOB_OUTPUT_TOO_LONG);
	return job_output_read(&t->output, body, e);
}

static bool
submit(struct outbox *to, struct task *t, const struct rmq_buffer *body, struct rmq_error *e)
{
	const struct reply *r = t->reply;
	const char *error = r->error[0] != '\0' ? r->error : NULL;
	struct rmq_properties p = *properties_make();
	const struct rmq_message m = {
		.exchange = rmq_bytes(""),
		.routing_key = { r->to_len, r->to },
		.properties = &p,
		.body = { body->len, body->data },
		.mandatory = true,
	};
	struct rmq_table *headers;
	bool submitted;

	if (r->has_id)
		p.correlation_id = (struct rmq_bytes){ r->id_len, r->id };
	p.headers = NULL;	/* the worker's own trace context is not that of the request */
	if ((headers = content_apply(&p)) == NULL)
		return rmq_fail(e, RMQ_SYSTEM, 0, "out of memory");
	submitted = outcome_set(headers, &r->outcome, error, e) && outbox_submit(to, &m, &t->outgoing, t, e);
	rmq_table_free(headers);
	return submitted;
}

/* Returns false if the reply can never be sent as it is. */
static bool
build_and_submit(struct outbox *outbox, struct task *t, struct rmq_error *e)
{
	struct rmq_buffer body = { 0 };
	bool submitted;

	if (t->reply->no_body)
		return submit(outbox, t, &body, e);
	if (!job_output_has_file(&t->output))
		return submit(outbox, t, &t->output.text, e);
	submitted = read_body(t, &body, e) && submit(outbox, t, &body, e);
	rmq_buffer_free(&body);
	return submitted;
}

void
reply_with_error(struct outcomes *o, struct task *t, const char *error)
{
	t->reply->outcome.status = -1;
	strlcpy(t->reply->error, error, sizeof t->reply->error);
	schedule_move(o->schedule, t, TASK_REPLYING);
}

static void
explain_error(struct task *t)
{
	result_explain(t->result, policy_options.job_timeout, t->reply->error, sizeof t->reply->error);
	tool_warn("%s: %s; replying with the error", task_called(t), t->reply->error);
}

/* A job that timed out, gave no answer or may have lost output is reported as failed, whatever its status. */
void
reply_with_result(struct outcomes *o, struct task *t)
{
	struct reply *r = t->reply;
	char how[64];

	r->outcome = (struct outcome){ .status = result_has_status(t->result) ? t->result.code : -1,
	    .signal = t->result.kind == RESULT_SIGNALED ? t->result.code : 0 };
	if (t->result.reason == REASON_OUTPUT_LIMIT) {
		/* read_body() fails later, and supplies the error text. */
		r->outcome = (struct outcome){ .status = -1 };
	} else if (t->result.reason == REASON_OUTPUT_CUT) {
		r->outcome = (struct outcome){ .status = -1 };
		explain_error(t);
	} else if (t->result.reason != REASON_NONE && t->result.kind != RESULT_REFUSED) {
		if (t->result.reason == REASON_NO_ANSWER && t->result.code == 0)
			r->outcome.status = -1;
		else if (t->result.reason != REASON_NO_ANSWER && r->outcome.signal == 0)
			r->outcome = (struct outcome){ .status = -1, .signal = SIGTERM };
		explain_error(t);
	} else if (t->result.kind == RESULT_REFUSED) {
		strlcpy(r->error, task_refusal(t), sizeof r->error);
		tool_warn("%s: not run: %s; replying with the error", task_called(t), r->error);
	} else if (r->outcome.status != 0) {
		result_describe(t->result, how, sizeof how);
		tool_warn("%s: command failed with %s; replying with the error", task_called(t), how);
	}
	schedule_move(o->schedule, t, TASK_REPLYING);
}

static void
warn_not_retried(void)
{
	static const struct opt *const groups[] = { opt_policy, NULL };
	static bool warned;

	if (!warned && opt_is_given(opt_find(groups, "attempts", strlen("attempts"))))
		tool_warn("warning: requests are not retried, despite --attempts; the caller gets the first failure");
	warned = true;
}

/* The request is acknowledged even if its reply was lost, because running the job again would not help. */
static void
finish(struct outcomes *o, struct task *t, const char *why_lost)
{
	bool succeeded = t->reply->outcome.status == 0 && t->reply->error[0] == '\0';

	if (why_lost != NULL)
		tool_warn("%s: cannot send the reply to '%.*s': %s; acknowledging the request anyway", task_called(t),
		    (int)t->reply->to_len, t->reply->to, why_lost);
	o->counters->active_at = rmq_now();
	if (argument_is_empty(t->argument)) {
		attempt_skip(o, t);
		return;
	}
	if (!succeeded)
		warn_not_retried();
	o->counters->failed += !succeeded;
	outcome_dispose(o, t, succeeded ? FATE_SUCCEEDED : FATE_ACK);
}

/* Makes the reply an error without a body.  If it was one already, gives up the reply and returns false. */
static bool
drop_body(struct outcomes *o, struct task *t, const char *why)
{
	if (t->reply->no_body) {
		finish(o, t, why);
		return false;
	}
	strlcpy(t->reply->error, "the reply cannot be sent: ", sizeof t->reply->error);
	strlcat(t->reply->error, why, sizeof t->reply->error);
	return t->reply->no_body = true;
}

static void
on_event(struct outcomes *o, const struct outbox_event *e)
{
	struct task *t = e->owner;

	switch (e->type) {
	case OUTBOX_CONFIRMED:
		finish(o, t, NULL);
		o->warned_caller = false;
		break;
	case OUTBOX_UNROUTABLE:
		finish(o, t, o->warned_caller ? NULL : "no queue has that name");
		o->warned_caller = true;
		break;
	case OUTBOX_NACKED:
		finish(o, t, "the caller's queue rejected it, and may be full or on a node that is down");
		break;
	case OUTBOX_REFUSED:
		tool_warn("%s: the broker refused the reply: %s", task_called(t), e->error->text);
		drop_body(o, t, e->error->text);
		break;
	case OUTBOX_ABORTED:
		if (++t->reply->losses >= MAX_LOSSES)
			finish(o, t, "the connection was lost twice while sending it");
		break;
	case OUTBOX_DISCONNECTED:
		outbox_reset(o->replies);	/* a reconnect would resend all replies together, not singly */
		break;
	case OUTBOX_FAILED:
		tool_warn("cannot send replies: %s", e->error->text);
		shutdown_request(o->shutdown, SHUTDOWN_ERROR, status_of(e->error->status));
		while ((t = schedule_first(o->schedule, TASK_REPLYING)) != NULL)
			outcome_dispose(o, t, FATE_REQUEUE);
		break;
	}
}

static void
send_reply(struct outcomes *o, struct task *t)
{
	struct rmq_error error = { 0 };

	if (build_and_submit(o->replies, t, &error))
		return;
	tool_warn("%s: cannot send the reply: %s", task_called(t), error.text);
	if (drop_body(o, t, error.text))
		send_reply(o, t);
}

void
reply_run(struct outcomes *o)
{
	bool in_flight = false, suspect = false;
	struct task *t, *following;
	struct outbox_event e;

	while (outbox_next(o->replies, &e))
		on_event(o, &e);
	SCHEDULE_FOREACH_IN(t, o->schedule, TASK_REPLYING) {
		in_flight |= t->outgoing != NULL;
		suspect |= t->outgoing != NULL && t->reply->losses > 0;
	}
	SCHEDULE_FOREACH_IN_SAFE(t, o->schedule, TASK_REPLYING, following) {
		if (t->outgoing != NULL)
			continue;
		if (suspect || (t->reply->losses > 0 && in_flight) || !outbox_ready(o->replies))
			return;
		suspect = t->reply->losses > 0;
		in_flight = true;
		send_reply(o, t);
	}
}
