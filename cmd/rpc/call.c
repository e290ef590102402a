/* SPDX-License-Identifier: MIT */
/*
 * See call.h.  The stages: until the queue was looked at; until the request
 * is handed to the session; until its reply is there; until that is printed.
 */
#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "connect/causes.h"
#include "connect/connect.h"
#include "input/source.h"
#include "loop/link.h"
#include "loop/loop.h"
#include "loop/status.h"
#include "message/headers.h"
#include "message/outcome.h"
#include "message/properties.h"
#include "message/route.h"
#include "output/print.h"
#include "rpc/call.h"
#include "rpc/reply.h"
#include "rpc/target.h"
#include "tool/tool.h"

static const char reply_queue[] = "amq.rabbitmq.reply-to";

enum stage { LOOKING, READY_TO_SEND, SENT, ANSWERED };

enum { COLLECT_MS = 2000 };	/* the default limit of --replies all, from the confirm */

struct caller {
	const struct call *what;
	struct rmq	*mq;
	struct input	*in;
	struct rmq_bytes body;		/* absent until all of the input is read */
	char		 id[256];	/* the correlation-id, and its length */
	size_t		 id_len;
	enum stage	 stage;
	struct link	 link;
	struct rpc_target target;
	bool		 over;
	int		 status;
	int64_t		 limit, deadline;	/* ms and rmq_now(); -1: none yet */
	int64_t		 replies;	/* that were printed */
	bool		 nacked;	/* the request, as yet */
	bool		 warned_host;	/* of a reply from a host that --from does not list */
	const char	*ignored;	/* what a timeout says about a reply that did not match; NULL: none came */
	struct output	 out;
	struct folder	 folder;
};

/* One line, the first one: after it there is nothing more to wait for. */
static void __attribute__((format(printf, 3, 4)))
fail(struct caller *c, int status, const char *fmt, ...)
{
	char text[1024];
	va_list ap;

	if (c->over)
		return;
	va_start(ap, fmt);
	vsnprintf(text, sizeof text, fmt, ap);
	va_end(ap);
	tool_warn("%s", text);
	c->over = true;
	c->status = status;
}

/* A retry would reach the exchange's other servers again, whose second replies would hide a missing one. */
static bool
takes_nack_as_confirm(const struct call *what)
{
	return what->replies != 0 && what->queue == NULL;
}

static bool
is_confirmed(const struct caller *c)
{
	return rmq_counts(c->mq).confirmed > 0 || (c->nacked && takes_nack_as_confirm(c->what));
}

/* Somebody may have the request, or get it. */
static bool
in_doubt(const struct caller *c)
{
	return c->stage == SENT && (rmq_counts(c->mq).in_doubt > 0 || is_confirmed(c));
}

static bool
collects_briefly(const struct caller *c)
{
	return c->what->replies == CALL_ALL && c->what->limit < 0;
}

/* Sending. */

/* Returns false if more input is needed. */
static bool
take_request(struct caller *c)
{
	enum input_status got = input_next(c->in, &c->body);

	if (got == INPUT_TOO_LONG)
		fail(c, EX_DATAERR, "cannot send %s: longer than %zu bytes (see --max-message)", source_place(c->in, 1),
		    c->in->max_message);
	if (got == INPUT_FAILED)
		fail(c, c->in->error == ENOMEM ? EX_OSERR : EX_IOERR, "cannot read %s: %s", c->in->name,
		    strerror(c->in->error));
	return got != INPUT_MORE;
}

/* A pipe is read only once the queue is found, because its writer may acknowledge whatever is read. */
static void
await_request(struct caller *c)
{
	if (tool_is_pipe(c->in->fd)) {
		while (poll(&(struct pollfd){ .fd = c->in->fd, .events = POLLIN }, 1, -1) == -1 && errno == EINTR)
			;
		return;
	}
	while (!take_request(c))
		input_await(c->in);
}

/* Waiting for the writer does not count against the time limit. */
static void
read_pipe(struct caller *c)
{
	struct pollfd input = { .fd = c->in->fd, .events = POLLIN };
	int64_t since = rmq_now();

	loop_wait(&c->mq, 1, &input, 1, -1);
	if (input.revents != 0)
		input_read(c->in);
	c->deadline += rmq_now() - since;
}

static void
keep_id(struct caller *c, struct rmq_properties *p)
{
	if (p->correlation_id.data == NULL)
		p->correlation_id = properties_new_id();
	c->id_len = p->correlation_id.len;
	memcpy(c->id, p->correlation_id.data, c->id_len);
	p->correlation_id.data = c->id;
}

static void
send_request(struct caller *c)
{
	struct rpc_request r = { *properties_make(), c->body, .expires_at = c->deadline, .cookie = 1 };
	struct rmq_error error = { 0 };

	if (collects_briefly(c))
		r.expires_at = rmq_now() + COLLECT_MS;
	keep_id(c, &r.properties);
	r.properties.reply_to = rmq_bytes(reply_queue);
	c->stage = SENT;
	print_chat_body(&c->out, " [x] Requesting ", c->body);
	if (!rpc_target_send(&c->target, c->mq, &r, &error))
		fail(c, status_of(error.status), "cannot send the request: %s", error.text);
}

static void
send_if_possible(struct caller *c)
{
	if (c->stage == READY_TO_SEND && take_request(c) && c->link.up && !c->over && rmq_can_publish(c->mq))
		send_request(c);
}

/* Events. */

static void
check_target(struct caller *c, const struct rmq_event *e)
{
	struct rmq_error why;

	if (c->deadline < 0)
		c->deadline = rmq_now() + c->limit;
	if (!rpc_target_check(&c->target, c->mq, e, &why))
		fail(c, status_of(why.status), "cannot call %s: %s", c->what->name, why.text);
	if (c->stage == LOOKING && c->target.found)
		c->stage = READY_TO_SEND;
}

static void
on_lost(struct caller *c, const struct rmq_event *e)
{
	const char *verb = e->lacks_confirm ? "dropped" : "lost";

	if (in_doubt(c) && c->replies > 0)
		fail(c, EX_TEMPFAIL, "%s the connection, so further replies may be missing: %.*s", verb,
		    RMQ_TEXT(e->text));
	else if (in_doubt(c))
		fail(c, EX_TEMPFAIL, "%s the connection before %s replied, so the request may have run: %.*s", verb,
		    c->what->name, RMQ_TEXT(e->text));
}

/* Returns whether a reply counts, and notes that its host has replied. */
static bool
admit_host(struct caller *c, const char *name)
{
	struct host *host;

	if (c->what->from.count == 0)
		return true;
	if ((host = hosts_find(&c->what->from, name)) != NULL)
		return !host->replied && (host->replied = true);
	if (!c->warned_host && name == NULL)
		tool_warn("warning: ignored a reply without the header '" HOSTS_HEADER "'; give each server -H "
		    HOSTS_HEADER "=NAME");
	else if (!c->warned_host)
		tool_warn("warning: ignored a reply from host '%.255s', which --from does not list", name);
	c->warned_host = true;
	return false;
}

static void
print_reply(struct caller *c, const struct rmq_delivery *d, const struct rmq_table *headers, const char *host)
{
	char request[300];

	if (++c->replies == c->what->replies)
		c->stage = ANSWERED;
	if (host != NULL)
		snprintf(request, sizeof request, "host '%.255s': the request", host);
	else
		snprintf(request, sizeof request, "reply %jd: the request", (intmax_t)c->replies);
	output_finish(&c->out);
	if (outcome_report(headers, request, false) != EX_OK)
		c->status = EX_FEWER;
	rpc_reply_print(&c->out, c->mq, d, reply_queue, 0,
	    c->what->tags ? rmq_bytes(host != NULL ? host : "-") : (struct rmq_bytes){ 0 });
}

static void
collect(struct caller *c, const struct rmq_delivery *d, const struct rmq_table *headers)
{
	char *host;

	errno = 0;
	if ((host = headers_text(headers, HOSTS_HEADER)) == NULL && errno == ENOMEM)
		output_fail(&c->out, ENOMEM);
	else if (admit_host(c, host))
		print_reply(c, d, headers, host);
	free(host);
}

static void
on_delivered(struct caller *c, const struct rmq_delivery *d)
{
	struct rmq_properties p;

	if (c->stage != SENT || c->over || !rpc_reply_decode(&c->out, c->mq, d, &p))
		return;
	if (p.correlation_id.len != c->id_len || memcmp(p.correlation_id.data, c->id, c->id_len) != 0) {
		c->ignored = p.correlation_id.len > 0 ? "; ignored a reply with another correlation-id" :
		    "; ignored a reply without a correlation-id";
		return;
	}
	if (c->what->replies != 0) {
		collect(c, d, p.headers);
		return;
	}
	c->stage = ANSWERED;
	c->status = outcome_report(p.headers, "the request", c->what->passes_status);
	print_message(&c->out, c->mq, d, reply_queue, 0);
}

static void
on_event(struct caller *c, const struct rmq_event *e)
{
	const char *words;

	switch (e->type) {
	case RMQ_READY:
	case RMQ_ANSWERED:
		check_target(c, e);
		break;
	case RMQ_DELIVERED:
		on_delivered(c, &e->delivery);
		break;
	case RMQ_RETURNED:
		fail(c, EX_NOUSER, "cannot call %s: %s", c->what->name, route_explain(e));
		break;
	case RMQ_NACKED:
		c->nacked = true;
		if (takes_nack_as_confirm(c->what))
			tool_warn("warning: a queue behind %s refused the request, as it is full or its node is down; "
			    "awaiting the other servers", c->what->name);
		else if (e->given_up)
			fail(c, EX_TEMPFAIL, "cannot call %s: the broker rejected the request (is the queue full?)",
			    c->what->name);
		break;
	case RMQ_REFUSED:
		fail(c, EX_DATAERR, "cannot send the request: %.*s", RMQ_TEXT(e->text));
		break;
	case RMQ_LOST:
		on_lost(c, e);
		break;
	default:
		break;
	}
	words = link_event(&c->link, e);
	if (e->type == RMQ_BLOCKED && c->stage != ANSWERED)
		tool_warn("%s", words);
}

static void
take_events(struct caller *c)
{
	struct rmq_event e;

	while (rmq_next(c->mq, &e))
		on_event(c, &e);
	if (collects_briefly(c) && c->limit != COLLECT_MS && is_confirmed(c)) {
		c->limit = COLLECT_MS;
		c->deadline = rmq_now() + COLLECT_MS;
	}
	if (c->what->limit < 0 && c->stage == SENT)	/* The default limit does not end while a reply arrives. */
		c->deadline = link_active_at(c->mq, c->deadline - c->limit) + c->limit;
}

/* The end. */

static void
check_failure(struct caller *c)
{
	const struct rmq_error *error = rmq_error(c->mq);

	if (rmq_failed(c->mq) && c->stage != ANSWERED)
		fail(c, status_in_doubt(error->status, in_doubt(c)), "%s", error->text);
}

/* Until it was connected once, the session's own limit has a better story to tell. */
static int64_t
deadline(const struct caller *c)
{
	if (c->stage == ANSWERED || c->over || c->deadline < 0)
		return -1;
	if (c->what->limit < 0 && rmq_progress(c->mq).uploaded_at + c->limit > c->deadline)
		return rmq_progress(c->mq).uploaded_at + c->limit;
	return c->link.was_up ? c->deadline : c->deadline + LINK_LATE;
}

static void
report_silent_hosts(struct caller *c, double secs)
{
	const struct hosts *from = &c->what->from;

	for (size_t i = 0; i < from->count; i++)
		if (!from->items[i].replied)
			tool_warn("no reply from host '%s' within %g s", from->items[i].name, secs);
}

static void
end_with_silent_hosts(struct caller *c, double secs)
{
	report_silent_hosts(c, secs);
	c->over = true;
	c->status = EX_FEWER;
}

static void
check_time(struct caller *c)
{
	const char *blocked = c->link.blocked[0] != '\0' ? ", because the broker blocks publishers: " :
	    c->nacked && rmq_counts(c->mq).unsettled > 0 ?
	    ", because the broker rejects the request (is the queue full?)" : "";
	const char *trouble = rmq_trouble(c->mq);
	const struct rmq_progress progress = rmq_progress(c->mq);
	double secs = (double)c->limit / 1000;

	if (deadline(c) < 0 || rmq_now() < deadline(c))
		return;
	if (c->replies == 0 && in_doubt(c) && !progress.uploading)
		report_silent_hosts(c, secs);
	if (c->replies > 0 && c->what->replies == CALL_ALL)
		c->stage = ANSWERED;
	else if (c->replies > 0 && c->what->from.count > 0)
		end_with_silent_hosts(c, secs);
	else if (c->replies > 0)
		fail(c, EX_FEWER, "only %jd of %jd replies from %s within %g s%s", (intmax_t)c->replies,
		    (intmax_t)c->what->replies, c->what->name, secs, c->ignored != NULL ? c->ignored : "");
	else if (progress.uploading)
		fail(c, in_doubt(c) ? EX_TEMPFAIL : EX_UNAVAILABLE,
		    "cannot call %s: the request was not sent completely within %g s%s%s%s", c->what->name, secs,
		    blocked, c->link.blocked, in_doubt(c) ? "; it may still arrive" : "");
	else if (in_doubt(c))
		fail(c, EX_TEMPFAIL, "no reply from %s within %g s%s%s%s%s", c->what->name, secs,
		    blocked, c->link.blocked, c->ignored != NULL ? c->ignored : "", progress.allowance_ms > 0 ?
		    "; the request is unconfirmed, and may not have been sent completely" : "");
	else
		fail(c, causes_status(EX_UNAVAILABLE), "cannot call %s: the request was not sent within %g s%s%s%s%s",
		    c->what->name, secs, blocked, c->link.blocked, *trouble != '\0' ? ": " : "", trouble);
}

static void
check_signals(struct caller *c)
{
	int sig;

	if ((sig = loop_signal()) == 0)
		return;
	rmq_free(c->mq);
	loop_die(sig);
}

static void
wait_for_more(struct caller *c)
{
	struct pollfd out = { .fd = c->out.error == 0 ? c->out.fd : -1, .events = output_events(&c->out) };

	loop_wait(&c->mq, rmq_failed(c->mq) || (c->over && !c->link.up) ? 0 : 1, &out, 1, deadline(c));
	output_io(&c->out, out.revents);
}

static void
run(struct caller *c)
{
	for (;;) {
		take_events(c);
		send_if_possible(c);
		check_failure(c);
		check_time(c);
		output_finish(&c->out);
		c->over = c->over || c->out.error != 0;
		if ((c->over && c->replies == 0) || ((c->over || c->stage == ANSWERED) && !output_pending(&c->out)))
			return;
		if (c->stage == READY_TO_SEND && c->body.data == NULL)
			read_pipe(c);
		else
			wait_for_more(c);
		check_signals(c);
	}
}

static void
start(struct caller *c, const struct rmq_config *config)
{
	struct rmq_config own = *config;

	if (takes_nack_as_confirm(c->what))
		own.nack_limit = RMQ_NO_RETRY;
	loop_catch_end();
	print_open(&c->out, &c->folder, false, 1);
	c->target = (struct rpc_target){ .what = c->what, .keeps_trying = config->keep_trying };
	c->mq = connect_open(&own);
	rmq_consume(c->mq, &(struct rmq_consumer){ .queue = reply_queue, .no_ack = true });
}

int
call(const struct rmq_config *config, const struct call *what, struct input *in)
{
	struct caller c = { .what = what, .in = in, .limit = what->limit, .deadline = -1 };

	await_request(&c);
	if (c.over)
		return c.status;
	start(&c, config);
	if (what->limit >= 0)
		c.deadline = rmq_now() + what->limit;
	else
		c.limit = CALL_MS;
	run(&c);
	if (c.out.error != 0)
		c.status = print_failed(&c.out);
	if (c.link.up && (c.stage == ANSWERED || rmq_counts(c.mq).unsettled == 0))
		loop_goodbye(c.mq);
	rmq_free(c.mq);
	print_close(&c.out, &c.folder);
	return c.status;
}
