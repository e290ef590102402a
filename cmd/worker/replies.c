/* SPDX-License-Identifier: MIT */
/*
 * Replies on their way: a request is acknowledged when its reply was
 * confirmed, whatever became of its command.
 *
 * A caller can name any queue, also one that makes the broker close the
 * connection: RabbitMQ 3.10 and 4.0 do so for some names that begin with
 * amq.rabbitmq.reply-to.  A reply that was under way when the connection was
 * lost is sent alone the next time, and given up if that happens again.
 */
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "loop/status.h"
#include "tool/tool.h"
#include "worker/results.h"
#include "worker/worker.h"

enum { MOST_LOSSES = 2 };

/* https://www.rabbitmq.com/tutorials/tutorial-six-python; fib(92) is the last that fits in 64 bits. */
#define FIBONACCI \
	"read -r n; case $n in [0-9]|[1-8][0-9]|9[0-2]) ;; *) exit 65;; esac; a=0 b=1; " \
	"while [ $n -gt 0 ]; do a=$((a + b)); b=$((a - b)); n=$((n - 1)); done; printf %s $a"

char **
replies_tutorial_command(void)
{
	static char shell[] = "sh", option[] = "-c", script[] = FIBONACCI;
	static char *argv[] = { shell, option, script, NULL };

	return argv;
}

static bool
is_under_way(const struct task *t)
{
	return t->outgoing != NULL;
}

void
replies_send(struct worker *w, struct task *t, const char *error)
{
	if (error != NULL)
		strlcpy(t->reply->error, error, sizeof t->reply->error);
	schedule_move(&w->schedule, t, TASK_REPLYING);
	t->until = 0;
}

/* A command that we ended has not done its work, whatever it says. */
void
replies_outcome(struct worker *w, struct task *t)
{
	char how[64], why[128] = "";

	t->reply->outcome = (struct outcome){ .status = result_has_status(t->result) ? t->result.code : -1,
	    .signal = t->result.kind == RESULT_SIGNALED ? t->result.code : 0 };
	if (t->result.reason != REASON_NONE) {
		if (t->result.reason == REASON_NO_ANSWER && t->result.code == 0)
			t->reply->outcome.status = -1;
		else if (t->result.reason != REASON_NO_ANSWER && t->reply->outcome.signal == 0)
			t->reply->outcome = (struct outcome){ .status = -1, .signal = SIGTERM };
		result_explain(t->result, policy_options.job_timeout, why, sizeof why);
		tool_warn("%s: %s; replying with the error", task_called(t), why);
	} else if (t->reply->outcome.status != 0) {
		result_describe(t->result, how, sizeof how);
		tool_warn("%s: command failed with %s; replying with the error", task_called(t), how);
	}
	replies_send(w, t, why[0] != '\0' ? why : NULL);
}

static void
done(struct worker *w, struct task *t)
{
	bool succeeded = t->reply->outcome.status == 0 && t->reply->error[0] == '\0';

	w->active = rmq_now();
	w->fallen += !succeeded;
	settle_done(w, t, succeeded);
}

/* The work is done, and to do it again would not help. */
static void
give_up(struct worker *w, struct task *t, const char *why)
{
	tool_warn("%s: cannot send the reply to '%.*s': %s; acknowledging the request anyway", task_called(t),
	    (int)t->reply->to_len, t->reply->to, why);
	done(w, t);
}

/* Told once, until a caller is there again. */
static void
no_caller(struct worker *w, struct task *t)
{
	bool told = w->told & TOLD_NO_CALLER;

	w->told |= TOLD_NO_CALLER;
	if (told)
		done(w, t);
	else
		give_up(w, t, "the caller's queue no longer exists");
}

/* The caller gets at least the reason. */
static void
send_without_body(struct worker *w, struct task *t, const char *why)
{
	char text[sizeof t->reply->error] = "the reply cannot be sent: ";

	if (t->reply->no_body) {
		give_up(w, t, why);
		return;
	}
	strlcat(text, why, sizeof text);
	t->reply->no_body = true;
	replies_send(w, t, text);
}

static void
session_failed(struct worker *w, const struct rmq_error *error)
{
	struct task *t, *following;

	tool_warn("cannot send replies: %s", error->text);
	w->obstacle = status_of(error->status);
	SCHEDULE_FOREACH_IN_SAFE(t, &w->schedule, TASK_REPLYING, following)
		settle_nack(w, t);
}

static void
handle(struct worker *w, const struct outbox_event *e)
{
	struct task *t = e->owner;

	switch (e->type) {
	case OUTBOX_CONFIRMED:
		w->told &= ~TOLD_NO_CALLER;
		done(w, t);
		break;
	case OUTBOX_UNROUTABLE:
		no_caller(w, t);
		break;
	case OUTBOX_NACKED:
		give_up(w, t, "the caller's queue rejected it, and may be full");
		break;
	case OUTBOX_REFUSED:
		tool_warn("%s: the broker refused the reply: %s", task_called(t), e->error->text);
		send_without_body(w, t, e->error->text);
		break;
	case OUTBOX_ABORTED:
		if (++t->reply->losses >= MOST_LOSSES)
			give_up(w, t, "the connection was lost twice while sending it");
		break;
	case OUTBOX_DISCONNECTED:
		outbox_reset(w->replies);	/* the session would resend all replies together */
		break;
	case OUTBOX_FAILED:
		session_failed(w, e->error);
		break;
	}
}

/* What goes in its place goes at once: no event would remind us of it. */
static void
send_reply(struct worker *w, struct task *t)
{
	bool has_body = !t->reply->no_body;
	struct rmq_error error = { 0 };

	if (reply_submit(w->replies, t, &error))
		return;
	tool_warn("%s: cannot send the reply: %s", task_called(t), error.text);
	send_without_body(w, t, error.text);
	if (has_body)
		send_reply(w, t);
}

/* What may have done harm goes alone. */
static void
send_replies(struct worker *w)
{
	struct task *t, *following;
	size_t under_way = 0;
	bool suspect = false;

	SCHEDULE_FOREACH_IN(t, &w->schedule, TASK_REPLYING)
		if (is_under_way(t)) {
			under_way++;
			suspect = suspect || t->reply->losses > 0;
		}
	SCHEDULE_FOREACH_IN_SAFE(t, &w->schedule, TASK_REPLYING, following) {
		if (is_under_way(t))
			continue;
		if (suspect || (t->reply->losses > 0 && under_way > 0) || !outbox_ready(w->replies))
			return;
		suspect = t->reply->losses > 0;
		under_way++;
		send_reply(w, t);
	}
}

void
replies_run(struct worker *w)
{
	struct outbox_event e;

	while (outbox_next(w->replies, &e))
		handle(w, &e);
	send_replies(w);
}
