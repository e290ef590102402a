/* SPDX-License-Identifier: MIT */
/* Connects the consumers (see consumer/consumers.h) to the session and to the calls of rmq.h. */
#include <string.h>

#include "session/session.h"

enum { IDLE_LIMIT_MS = 10000 };	/* the time limit for the reply to an idle check */

static bool
request(struct rmq *mq, amqp_method_number_t id, void *method, struct consumer *sender)
{
	if (!awaited_ask(mq, id, method, NULL))
		return false;
	mq->awaited[mq->nawaited - 1].consumer = sender;
	if (id == AMQP_BASIC_CONSUME_METHOD || id == AMQP_BASIC_GET_METHOD)
		long_message_credited(mq);
	if (sender != NULL)
		consumer_sent(sender);
	return true;
}

/*
 * Sends the request for an idle check.  A publishing session's server-named queue is not checked: it carries only RPC
 * traffic, which is not worth the load.
 */
static void
inspect(struct rmq *mq, enum inspect_request what, const char *queue)
{
	if (what == INSPECT_STREAM && !session_has_other_host(mq))
		what = INSPECT_DECLARE;
	if (what != INSPECT_UNBIND)
		inspect_queue(mq, mq->consumers, what, queue, IDLE_LIMIT_MS);
	else if (!mq->config.confirm && steps_bound_exchange(mq) != NULL)
		inspect_binding(mq, mq->consumers, steps_bound_exchange(mq), IDLE_LIMIT_MS);
}

static void
report(struct rmq *mq, enum rmq_event_type type)
{
	if (type == RMQ_STOPPED || mq->state == SESSION_READY)
		session_event(mq, (struct rmq_event){ .type = type });
}

bool
consume_limits_replies(const struct rmq *mq)
{
	return rmq_server_release(mq) >= RMQ_VERSION(4, 4);
}

struct consumers *
consume_new(struct rmq *mq)
{
	return consumers_new(&(struct consumer_host){
	    .mq = mq, .request = request, .settle = parking_settle, .inspect = inspect, .report = report,
	    .no_memory = session_no_memory, .may_declare = permission_allows_look, .named_queue = rmq_named_queue,
	    .type_by_declare = inspect_by_declare, .limits_replies = consume_limits_replies,
	    .answer_time = rmq_answer_time });
}

bool
consume_any(const struct rmq *mq)
{
	return consumers_at(mq->consumers, 0) != NULL;
}

bool
consume_has_subscription(const struct rmq *mq, const struct consumer *except)
{
	const struct consumer *c;

	for (size_t i = 0; (c = consumers_at(mq->consumers, i)) != NULL; i++)
		if (c != except && consumer_status(c).confirmed)
			return true;
	return false;
}

enum consumer_turn
consume_turn(const struct rmq *mq)
{
	if (mq->closing)
		return TURN_LAST;
	if (mq->state != SESSION_READY || long_message_is_arriving(mq))
		return TURN_STOPS;
	return mq->looked ? TURN_READY : TURN_BACKLOG;
}

void
consume_run(struct rmq *mq, enum consumer_turn turn)
{
	if (mq->state < SESSION_LEAVING)
		consumers_run(mq->consumers, turn);
}

void
rmq_consume(struct rmq *mq, const struct rmq_consumer *config)
{
	struct rmq_error e = { 0 };

	if (rmq_failed(mq) || !session_takes_name(mq, config->queue))
		return;
	if (config->arguments != NULL && !table_sendable(config->arguments, &e))
		session_fail(mq, RMQ_USAGE, 0, "%s", e.text);
	else if (!consumers_add(mq->consumers, config))
		session_no_memory(mq);
	else
		parking_subscribe(mq);
}

void
rmq_cancel(struct rmq *mq, unsigned consumer)
{
	struct consumer *c = consumers_at(mq->consumers, consumer);

	if (c != NULL)
		consumer_set_goal(c, CONSUMER_END);
	consume_run(mq, TURN_STOPS);
}

void
rmq_exclude(struct rmq *mq, unsigned consumer, bool excluded)
{
	struct consumer *c = consumers_at(mq->consumers, consumer);

	if (c == NULL || !consumer_exclude(c, excluded) || consumers_stopping(mq->consumers))
		return;
	consumer_set_goal(c, CONSUMER_RUN);
	parking_subscribe(mq);
	consume_run(mq, TURN_STOPS);
}

void
rmq_stop_consuming(struct rmq *mq)
{
	consumers_stop(mq->consumers);
	consume_run(mq, TURN_STOPS);
}

void
rmq_resume_consuming(struct rmq *mq)
{
	if (mq->state < SESSION_LEAVING && consumers_resume(mq->consumers) && !parking_resume(mq))
		parking_subscribe(mq);
}

/*
 * A change of the prefetch drains the old subscription, and acks are deferred meanwhile (see consumer.h).  It begins
 * here instead of in the next loop iteration, so that it also defers the acks that the caller sends before then.
 */
void
rmq_prefetch(struct rmq *mq, unsigned consumer, uint16_t count, size_t set_aside)
{
	struct consumer *c = consumers_at(mq->consumers, consumer);

	if (c != NULL)
		consumer_set_prefetch(c, count, set_aside);
	if (consume_turn(mq) <= TURN_BACKLOG)
		consume_run(mq, TURN_BACKLOG);
}

int64_t
rmq_prefetch_changed_at(const struct rmq *mq)
{
	return consumers_changed_at(mq->consumers);
}

void
rmq_read_from(struct rmq *mq, unsigned consumer, uint64_t offset)
{
	struct consumer *c = consumers_at(mq->consumers, consumer);

	if (c != NULL)
		consumer_read_from(c, offset);
}

void
rmq_ping(struct rmq *mq, unsigned consumer)
{
	struct consumer *c = consumers_at(mq->consumers, consumer);

	if (c != NULL && mq->state == SESSION_READY)
		consumer_ping(c);
}

struct rmq_window
rmq_window(const struct rmq *mq, unsigned consumer)
{
	const struct consumer *c = consumers_at(mq->consumers, consumer);
	struct rmq_window window = c != NULL ? consumer_window(c) : (struct rmq_window){ 0 };

	window.owes_long = window.owed > 0 && mq->long_message.owed > 0;
	return window;
}

void
rmq_expect_messages(struct rmq *mq, unsigned consumer, uint32_t messages)
{
	struct consumer *c = consumers_at(mq->consumers, consumer);

	if (c != NULL)
		consumer_expect(c, messages);
}

size_t
rmq_cancelled_subscriptions(const struct rmq *mq, unsigned consumer)
{
	const struct consumer *c = consumers_at(mq->consumers, consumer);

	return c != NULL ? consumer_subscriptions(c, !consumer_status(c).running) : 0;
}

enum rmq_queue_type
rmq_queue_type(const struct rmq *mq, unsigned consumer)
{
	const struct consumer *c = consumers_at(mq->consumers, consumer);

	return c != NULL ? consumer_type(c) : RMQ_QUEUE_UNKNOWN;
}

void
rmq_probe_type(struct rmq *mq, unsigned consumer)
{
	if (consume_idle_deadline(mq) != SESSION_NEVER && !long_message_postpones(mq))
		consumers_probe_type(mq->consumers, consumer);
}

bool
rmq_consuming(const struct rmq *mq)
{
	const struct consumer *c;

	for (size_t i = 0; (c = consumers_at(mq->consumers, i)) != NULL && mq->state < SESSION_LEAVING; i++)
		if (consumer_status(c).subscribed)
			return true;
	return false;
}

static bool
settle(struct rmq *mq, amqp_method_number_t id, uint64_t tag, bool all_before, bool requeue)
{
	if (mq->state >= SESSION_LEAVING || !connection_usable(&mq->connection) || parking_last_tag(mq, tag) < tag ||
	    !consumers_settle(mq->consumers, &(struct settlement){ id, tag, all_before, requeue }))
		return false;
	long_message_credited(mq);
	return true;
}

bool
rmq_ack(struct rmq *mq, uint64_t tag, bool all_before)
{
	return settle(mq, AMQP_BASIC_ACK_METHOD, tag, all_before, false);
}

bool
rmq_nack(struct rmq *mq, uint64_t tag, bool all_before, bool requeue)
{
	return settle(mq, AMQP_BASIC_NACK_METHOD, tag, all_before, requeue);
}

bool
rmq_reject(struct rmq *mq, uint64_t tag, bool requeue)
{
	return settle(mq, AMQP_BASIC_REJECT_METHOD, tag, false, requeue);
}

size_t
rmq_ack_span(const struct rmq *mq, const uint64_t *tags, size_t ntags)
{
	size_t span = consume_any(mq) ? ledger_prefix(consumers_ledger(mq->consumers), tags, ntags) : 0;
	uint64_t last = span > 0 ? parking_last_tag(mq, tags[0]) : 0;

	while (span > 0 && tags[span - 1] > last)
		span--;
	return span;
}

uint64_t
rmq_unacked_through(const struct rmq *mq, size_t n)
{
	const struct ledger *l = consumers_ledger(mq->consumers);

	return consume_any(mq) ? ledger_through(l, n, parking_last_tag(mq, ledger_through(l, 1, UINT64_MAX))) : 0;
}

/*
 * Handles a refused request of a consumer.  A denial is not retried if another consumer is subscribed, because each
 * attempt would requeue that one's deliveries.
 */
bool
consume_refused(struct rmq *mq, struct consumer *asked, amqp_method_number_t id, const struct refusal *r)
{
	struct consumer *c = consumers_refused(mq->consumers, asked, r);
	const char *queue = consumer_status(c).queue;
	bool passing = login_may_help(mq, r) || (r->code == AMQP_RESOURCE_LOCKED && mq->was_ready);
	enum rmq_status status = RMQ_CONFIG;
	struct rmq_error e = { 0 };

	if (!passing && consumer_adapt(c, id, r))
		return true;
	if (r->cause.kind == RMQ_REFUSAL_INEQUIVALENT)
		return session_fail(mq, RMQ_CONFIG, r->code, "cannot consume from queue '%s': it is not a stream",
		    queue);
	if (r->code == AMQP_ACCESS_REFUSED || r->code == AMQP_NOT_FOUND)
		status = r->code == AMQP_NOT_FOUND ? RMQ_NO_DESTINATION : RMQ_DENIED;
	if (passing || (status == RMQ_CONFIG && r->cause.kind != RMQ_REFUSAL_INVALID_ARGUMENT))
		return connection_down(&mq->connection, passing ? RMQ_UNAVAILABLE : status, r->code,
		    "cannot consume from queue '%s': %s", queue,
		    r->cause.kind == RMQ_REFUSAL_QUEUE_DOWN ? REFUSAL_OUTAGE : mq->refused_text);
	rmq_fail(&e, status, r->code, "cannot consume from queue '%s': %s%s", queue, mq->refused_text,
	    rmq_refusal_rejects(&r->cause, STREAM_OFFSET_ARGUMENT) ? " (only a stream has offsets)" : "");
	if (status == RMQ_DENIED && (c != asked || consume_has_subscription(mq, c)))
		return session_fail(mq, status, r->code, "%s", e.text);
	return keep_trying_or_fail(mq, &e);
}

int64_t
consume_idle_deadline(const struct rmq *mq)
{
	int64_t active_at = mq->ready_at > mq->movement.received_at ? mq->ready_at : mq->movement.received_at;

	if (mq->state != SESSION_READY || mq->closing || !inspect_possible(mq) || inspect_busy(mq))
		return SESSION_NEVER;
	return consumers_idle_deadline(mq->consumers, active_at);
}

void
consume_inspected(struct rmq *mq)
{
	const struct inspect_result *r = inspect_take(mq, mq->consumers);
	enum idle_verdict verdict = r != NULL && !mq->closing ? consumers_inspected(mq->consumers, r) : IDLE_PASSED;
	struct connection *c = &mq->connection;

	if (verdict == IDLE_CUT_OFF)
		connection_down(c, RMQ_UNAVAILABLE, 0,
		    "queue '%s' no longer knows this consumer: it has no leader, or %s is cut off from its cluster",
		    mq->inspection.queue, c->peer);
	else if (verdict == IDLE_STALLED)
		connection_down(c, RMQ_UNAVAILABLE, 0, "stream '%s' has grown, but %s delivers nothing",
		    mq->inspection.queue, c->peer);
	else if (verdict == IDLE_UNBOUND)
		connection_down(c, RMQ_UNAVAILABLE, 0, "exchange '%s' was deleted", steps_bound_exchange(mq));
}
