/* SPDX-License-Identifier: MIT */
/*
 * Refusals that an operator can repair while the session waits: see keep_trying in struct rmq_config.
 *
 * Such a refusal drops the connection, so that its pauses and limits are those of reconnecting, and refused records are
 * sent again in their order.
 */
#include <stdlib.h>
#include <string.h>

#include "session/session.h"

enum { MIN_PAUSE_MS = 250, MAX_PAUSE_MS = 30000, VHOST_CLOSE_MS = 5000 };

const struct rmq_error *
rmq_retry_cause(const struct rmq *mq)
{
	return &mq->trying.cause;
}

void
rmq_retry_records(struct rmq *mq, enum rmq_record_retry level)
{
	mq->trying.records = level;
}

/*
 * Whether keep_trying retries this error.  Of protocol and configuration errors, it retries only the transport's, such
 * as a TLS failure, and not the refusal of a broker that is too old.
 */
bool
keep_trying_covers(const struct rmq *mq, const struct rmq_error *e)
{
	bool connecting = mq->state == SESSION_CONNECTING || mq->connection.guessing;

	if (e->status == RMQ_PROTOCOL || e->status == RMQ_CONFIG)
		return connecting && mq->connection.cause.status == e->status;
	if (e->code == AMQP_NOT_ALLOWED && mq->config.vhost_may_be_denied)
		return false;
	return e->status == RMQ_DENIED || e->status == RMQ_NO_DESTINATION;
}

void
keep_trying_advise(struct rmq *mq)
{
	const struct rmq_advice *all = &mq->config.advice;
	const char *advice = keep_trying_covers(mq, &mq->error) ? all->refused :
	    rmq_is_outage(mq->error.status) ? all->gave_up : NULL;

	if (advice != NULL && !mq->config.keep_trying)
		strlcat(mq->error.text, advice, sizeof mq->error.text);
}

/* Reconnects if keep_trying covers the error, or else fails.  Declarations that were skipped are then tried again. */
bool
keep_trying_or_fail(struct rmq *mq, const struct rmq_error *e)
{
	struct step *s;

	if (!mq->config.keep_trying || !keep_trying_covers(mq, e)) {
		mq->error = *e;
		keep_trying_advise(mq);
		return session_failed(mq);
	}
	TAILQ_FOREACH(s, &mq->steps, next)
		step_unskip(s);
	return connection_down(&mq->connection, e->status, e->code, "%s", e->text);
}

bool
keep_trying_record(struct rmq *mq, const struct rmq_error *e)
{
	mq->trying.record_refused = true;
	return keep_trying_or_fail(mq, e);
}

void
keep_trying_unroutable(struct rmq *mq, const struct returned *m)
{
	struct rmq_error e = { 0 };

	rmq_fail(&e, RMQ_NO_DESTINATION, m->code, "cannot publish: no queue receives '%.*s' via '%.*s' (%.*s)",
	    RMQ_TEXT(m->routing_key), RMQ_TEXT(m->exchange), RMQ_TEXT(m->text));
	keep_trying_record(mq, &e);
}

/* A broker that deletes a virtual host cancels its consumers first, so the connection gets some time to be closed. */
void
keep_trying_queue_deleted(struct rmq *mq)
{
	struct rmq_error e = { 0 };

	rmq_fail(&e, RMQ_NO_DESTINATION, 0, "cannot consume from queue '%s': it was deleted", mq->named_queue);
	if (!mq->config.keep_trying || mq->closing || mq->queue_deleted) {
		session_fail(mq, e.status, 0, "%s", e.text);
		return;
	}
	keep_trying_note(mq, &e);
	strlcpy(mq->trouble, e.text, sizeof mq->trouble);
	mq->queue_deleted = true;
	mq->state = SESSION_RESTING;
	mq->retry_at = rmq_now() + VHOST_CLOSE_MS;
}

/* Records why the session is waiting.  After a refused publish, only the first message is sent until it is accepted. */
void
keep_trying_note(struct rmq *mq, const struct rmq_error *e)
{
	struct keep_trying *k = &mq->trying;

	if (!mq->config.keep_trying)
		return;
	if (k->cause.status != e->status)
		k->since = rmq_now();
	k->cause = *e;
	if (k->record_refused)
		publisher_send_alone(&mq->publisher);
}

void
keep_trying_recovered(struct rmq *mq, bool answered)
{
	if (mq->trying.cause.status != RMQ_OK && (answered || (!mq->trying.record_refused && mq->orders == NULL)))
		mq->trying = (struct keep_trying){ .records = mq->trying.records };
}

/* Returns the pause before a retry: about a quarter of the refusal's age at most, so that a quick repair shows soon. */
int64_t
keep_trying_pause(const struct rmq *mq)
{
	int64_t ms = (rmq_now() - mq->trying.since) / 4;

	ms = ms < MIN_PAUSE_MS ? MIN_PAUSE_MS : ms > MAX_PAUSE_MS ? MAX_PAUSE_MS : ms;
	return ms - arc4random_uniform((uint32_t)ms / 2);
}
