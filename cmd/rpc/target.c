/* SPDX-License-Identifier: MIT */
/* See target.h. */
#include <stdio.h>

#include <rmq_probe.h>

#include "loop/status.h"
#include "rpc/target.h"
#include "tool/tool.h"

/*
 * A busy broker can report no consumers without having counted them.  Such an unknown count is repeated this often, so
 * that one busy moment does not suppress the warning that no server listens.
 */
enum { MAX_RECOUNTS = 2 };

/* Without --retry-time, the wait would end after a minute even with a longer -W. */
#define WAIT_ADVICE "; to wait for its server to start, use --keep-trying --retry-time=forever -W SECS"

/* The queue is down, or it is missing and --keep-trying waits for it. */
static bool
must_await_queue(const struct rpc_target *t, const struct rmq_event *e)
{
	return e->code == RMQ_CODE_UNAVAILABLE || (e->code == REPLY_NOT_FOUND && t->keeps_trying);
}

/* --require-server needs a known count, while the warning can do without one. */
static bool
must_count_again(struct rpc_target *t, const struct rmq_event *e)
{
	if (e->count != RMQ_COUNT_UNKNOWN)
		return false;
	if (e->code != 0 || t->what->needs_server)
		return true;
	return t->recounts++ < MAX_RECOUNTS;
}

/* Only a missing queue is an error.  Another connection's exclusive queue refuses the count, but takes requests. */
static bool
on_count(struct rpc_target *t, struct rmq *mq, const struct rmq_event *e, struct rmq_error *why)
{
	bool is_counted = e->code == 0 && e->count != RMQ_COUNT_UNKNOWN;
	bool unserved = is_counted && e->consumers == 0;

	if (must_await_queue(t, e)) {
		/* Declaring it makes the session retry until the queue exists and is up. */
		rmq_declare_queue(mq, &(struct rmq_queue){ .name = t->what->queue, .declare = RMQ_FIND });
		rmq_count_queue(mq, t->what->queue);
		return true;
	}
	if (must_count_again(t, e)) {
		rmq_count_queue(mq, t->what->queue);
		return true;
	}
	if (e->code == REPLY_NOT_FOUND)
		return rmq_fail(why, RMQ_NO_DESTINATION, 0, "%.*s%s", RMQ_TEXT(e->text),
		    t->what->needs_server ? "" : WAIT_ADVICE);
	if (unserved && t->what->needs_server)
		return rmq_fail(why, RMQ_UNAVAILABLE, 0, "it has no consumers; start the server first");
	if (unserved)
		tool_warn("warning: %s has no consumers yet; waiting for a server", t->what->name);
	if (e->code == REPLY_ACCESS_REFUSED && t->what->needs_server)
		tool_warn("warning: --require-server has no effect, as the user may not count the consumers of %s%s",
		    t->what->name, RMQ_FIND_DENIED);
	if (e->count == RMQ_COUNT_EXACT)
		t->backlog = e->messages;
	t->found = true;
	return true;
}

bool
rpc_target_check(struct rpc_target *t, struct rmq *mq, const struct rmq_event *e, struct rmq_error *why)
{
	*why = (struct rmq_error){ 0 };
	if (e->type == RMQ_ANSWERED)
		return on_count(t, mq, e, why);
	if (t->what->queue == NULL)
		t->found = true;
	else if (!t->asked)
		rmq_count_queue(mq, t->what->queue);
	t->asked = true;
	return true;
}

bool
rpc_target_send(const struct rpc_target *t, struct rmq *mq, const struct rpc_request *r, struct rmq_error *why)
{
	struct rmq_properties p = r->properties;
	char expiration[24];

	if (r->expires_at >= 0 && !t->what->keeps && p.expiration.data == NULL) {
		int64_t left = r->expires_at - rmq_now();

		snprintf(expiration, sizeof expiration, "%jd", (intmax_t)(left > 0 ? left : 1));
		p.expiration = rmq_bytes(expiration);
	}
	return rmq_publish(mq, &(struct rmq_message){ .exchange = rmq_bytes(t->what->exchange),
	    .routing_key = rmq_bytes(t->what->routing_key), .properties = &p, .body = r->body, .mandatory = true,
	    .cookie = r->cookie }, why);
}
