/* SPDX-License-Identifier: MIT */
/* See settle/copies.h. */
#include <sys/param.h>

#include <stdlib.h>

#include "loop/loop.h"
#include "settle/copies.h"
#include "settle/duplicate.h"
#include "settle/rescue.h"
#include "tool/tool.h"

enum {
	CONFIRM_TIMEOUT_MS = 5000,	/* how long a shutdown waits for the next confirm */
	NACK_LIMIT_MS = 2000,
	BACKOFF_MS = 1000
};

enum copy_state { DUE, IN_FLIGHT, FAILED, TO_RECLAIM, RECLAIMED, STATES };

struct copies {
	struct rmq	*mq;
	struct notices	*notices;
	struct outbox	*outbox;
	struct held_list originals[STATES];
	struct rescue	 rescue;	/* the messages that went back without a copy */
	struct copies_errors errors;
	uint64_t	 failed_for;	/* a bit for each consumer */
	int64_t		 retry_at;	/* when to publish nacked copies again; -1: at once */
	int64_t		 give_up_at;	/* when a shutdown stops waiting for confirms */
	bool		 by_exchange, shutdown;
};

struct copies *
copies_new(const struct rmq_config *config, struct rmq *mq, struct notices *notices)
{
	struct copies *c = malloc(sizeof *c);
	struct rmq_config own = *config;

	if (c == NULL)
		tool_fail(EX_OSERR, "cannot keep a message: out of memory");
	own.nack_limit = NACK_LIMIT_MS;
	*c = (struct copies){ .mq = mq, .notices = notices, .outbox = outbox_new(&own, "requeued messages"),
	    .retry_at = -1 };
	for (enum copy_state state = DUE; state < STATES; state++)
		TAILQ_INIT(&c->originals[state]);
	return c;
}

void
copies_use_exchange(struct copies *c)
{
	c->by_exchange = true;
}

static bool
has_pending(const struct copies *c)
{
	return !TAILQ_EMPTY(&c->originals[DUE]) || !TAILQ_EMPTY(&c->originals[IN_FLIGHT]);
}

bool
copies_idle(const struct copies *c)
{
	return !has_pending(c) && TAILQ_EMPTY(&c->originals[TO_RECLAIM]);
}

bool
copies_refused(const struct copies *c)
{
	return outbox_nacked(c->outbox);
}

void
copies_start(struct copies *c, struct held_message *m)
{
	if (copies_idle(c))
		c->give_up_at = rmq_now() + CONFIRM_TIMEOUT_MS;
	held_move(m, &c->originals[DUE]);
	outbox_connect(c->outbox);
}

bool
copies_reclaim(struct copies *c, struct rmq_delivery *d)
{
	struct held_message *m = TAILQ_FIRST(&c->originals[TO_RECLAIM]);

	held_forget_all(&c->originals[RECLAIMED]);
	if (m == NULL)
		return false;
	held_move(m, &c->originals[RECLAIMED]);
	*d = m->delivery;
	return true;
}

void
copies_shutdown(struct copies *c)
{
	if (!c->shutdown)
		c->give_up_at = rmq_now() + CONFIRM_TIMEOUT_MS;
	c->shutdown = true;
}

bool
copies_failed_for(const struct copies *c, unsigned consumer)
{
	return (c->failed_for & notices_bit_of(consumer)) != 0;
}

static void
give_up(struct copies *c, struct held_message *m, const char *why)
{
	bool reclaim = m->optional && !c->shutdown;

	outbox_cancel(m->copy);
	held_move(m, &c->originals[reclaim ? TO_RECLAIM : FAILED]);
	m->given_up = true;
	c->errors.cannot_replace |= m->optional;
	if (!m->needs_copy)
		notices_suspect(c->notices, m->queue);
	if (reclaim)
		return;
	if (!m->needs_copy) {
		notices_requeued(c->notices);
		return;
	}
	notices_not_copied(c->notices, &m->delivery, m->queue, why);
	if (wear_may_be_last(c->mq, &m->delivery))
		rescue_add(&c->rescue, c->mq, &m->delivery, m->queue);
	c->errors.not_copied = true;
	c->failed_for |= notices_bit_of(m->delivery.consumer);
}

static void
give_up_all(struct copies *c, const char *why)
{
	struct held_message *m, *following;

	for (int state = IN_FLIGHT; state >= DUE; state--)
		TAILQ_FOREACH_SAFE(m, &c->originals[state], next, following)
			give_up(c, m, why);
}

/* Only the optional copies are summed up here; the others get their warning through give_up(). */
static void
time_out(struct copies *c)
{
	const struct held_message *m;
	size_t unconfirmed = 0;

	TAILQ_FOREACH(m, &c->originals[IN_FLIGHT], next)
		unconfirmed += !m->needs_copy;
	notices_unconfirmed(unconfirmed);
	give_up_all(c, "the broker did not confirm the copy within 5 s");
}

int64_t
copies_awaited_until(const struct copies *c)
{
	return c->give_up_at;
}

/* A copy is not overdue while its upload moves.  The caller's own limit, as after a signal, still applies. */
static int64_t
confirm_deadline(const struct copies *c)
{
	const struct rmq *mq = outbox_session(c->outbox);
	int64_t by_upload = mq != NULL ? rmq_progress(mq).uploaded_at + CONFIRM_TIMEOUT_MS : 0;

	return by_upload > c->give_up_at ? by_upload : c->give_up_at;
}

static void
report_failed(struct copies *c)
{
	notices_flush(c->notices);
	if (rescue_commit(&c->rescue))
		rescue_advise(&c->rescue, c->notices->took);
	c->errors.not_saved = c->rescue.failed;
}

static void
requeue_failed(struct copies *c)
{
	const struct held_message *m;

	if (TAILQ_EMPTY(&c->originals[FAILED]))
		return;
	report_failed(c);
	TAILQ_FOREACH(m, &c->originals[FAILED], next)
		rmq_nack(c->mq, m->delivery.tag, false, true);
	held_forget_all(&c->originals[FAILED]);
}

static void
take_outcome(struct copies *c, const struct outbox_event *e, int64_t now)
{
	struct held_message *m = e->owner;

	if (e->type == OUTBOX_CONFIRMED) {
		c->errors.cannot_publish = false;
		if (!m->optional)
			notices_copying(c->notices, m->queue);
		rmq_ack(c->mq, m->delivery.tag, false);
		held_forget(m);
		c->give_up_at = now + CONFIRM_TIMEOUT_MS;
	} else if (e->type == OUTBOX_NACKED && !c->shutdown && !m->optional) {
		notices_nacked(c->notices, m->queue);
		held_move(m, &c->originals[DUE]);
		c->retry_at = now + BACKOFF_MS;
	} else if (e->type == OUTBOX_NACKED) {
		give_up(c, m, "the queue is full or unavailable");
	} else if (e->type == OUTBOX_UNROUTABLE) {
		give_up(c, m, "there is no such queue, or its node is down");
	} else if (e->type == OUTBOX_FAILED) {
		c->errors.cannot_publish = true;
		give_up_all(c, e->error->text);
	} else if (m != NULL) {
		give_up(c, m, e->error->text);
	}
}

static void
submit_due(struct copies *c)
{
	struct held_message *m;

	while ((m = TAILQ_FIRST(&c->originals[DUE])) != NULL && outbox_ready(c->outbox)) {
		struct rmq_error error = { 0 };

		held_move(m, &c->originals[IN_FLIGHT]);
		if (!duplicate_submit(c->outbox, c->mq, &m->delivery, m->queue, c->by_exchange, &m->copy, m, &error))
			give_up(c, m, error.text);
	}
}

/* On a distant link, the login alone can take as long as the wait for a confirm. */
static void
extend_during_login(struct copies *c)
{
	const struct rmq *mq = outbox_session(c->outbox);

	if (mq != NULL && has_pending(c))
		c->give_up_at = MAX(c->give_up_at, rmq_progress(mq).handshake_at + CONFIRM_TIMEOUT_MS);
}

void
copies_run(struct copies *c, int64_t now, bool together)
{
	struct outbox_event e;

	while (outbox_next(c->outbox, &e))
		take_outcome(c, &e, now);
	extend_during_login(c);
	if (c->shutdown && now >= confirm_deadline(c))
		time_out(c);
	if (now >= c->retry_at) {
		c->retry_at = -1;
		submit_due(c);
	}
	if (!together || !has_pending(c))
		requeue_failed(c);
}

void
copies_abort(struct copies *c, const char *why)
{
	give_up_all(c, why);
	requeue_failed(c);
}

void
copies_close(struct copies *c)
{
	outbox_close(c->outbox);
}

void
copies_each(const struct copies *c, held_visitor *visit, void *arg)
{
	for (enum copy_state state = DUE; state < RECLAIMED; state++)
		held_each(&c->originals[state], visit, arg);
}

/* The broker redelivers the originals after a lost connection, so unconfirmed copies must not be resent. */
void
copies_lost(struct copies *c)
{
	report_failed(c);
	if (!TAILQ_EMPTY(&c->originals[IN_FLIGHT]))
		outbox_reset(c->outbox);
	for (enum copy_state state = DUE; state < STATES; state++)
		held_forget_all(&c->originals[state]);
}

int64_t
copies_deadline(const struct copies *c)
{
	int64_t deadline = -1;

	if (!TAILQ_EMPTY(&c->originals[TO_RECLAIM]))
		return 0;
	if (!TAILQ_EMPTY(&c->originals[DUE]) && outbox_ready(c->outbox))
		deadline = c->retry_at >= 0 ? c->retry_at : 0;
	return c->shutdown && !copies_idle(c) ? loop_earlier(deadline, confirm_deadline(c)) : deadline;
}

struct rmq *
copies_session(const struct copies *c)
{
	return outbox_session(c->outbox);
}

struct copies_errors
copies_errors(const struct copies *c)
{
	return c->errors;
}

void
copies_free(struct copies *c)
{
	copies_lost(c);
	outbox_free(c->outbox);
	rescue_close(&c->rescue);
	free(c);
}
