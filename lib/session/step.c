/* SPDX-License-Identifier: MIT */
/* See step.h. */
#include <stdio.h>
#include <string.h>

#include "data/delivery_limit.h"
#include "session/session.h"

static bool
reports_creation(const struct step *s)
{
	return (s->request.tell_made || s->history.existed) && !s->attempt.passive;
}

void
step_begin(struct step *s, bool find_only)
{
	s->attempt = (struct step_attempt){ 0 };
	s->attempt.find_only = find_only && s->request.kind != STEP_BIND && !s->request.exclusive;
	s->attempt.passive = step_starts_passive(s);
	s->attempt.look_first = reports_creation(s) && !s->history.looked;
}

/* To delete a virtual host, RabbitMQ revokes the permissions, deletes the queues, and then closes the connections. */
static bool
went_with_vhost(const struct rmq *mq, const struct step *s, const struct rmq_error *e)
{
	if (s->attempt.just_cancelled && mq->config.keep_trying)
		return e->status == RMQ_DENIED || refusal_ends_vhost(e);
	return e->status == RMQ_DENIED && e->code == AMQP_NOT_ALLOWED;
}

/*
 * Each refusal costs a channel, and the broker may still count the closed one when its successor is opened.  At a limit
 * on channels, the set-up can therefore advance only if the next connection continues from what this one has learned.
 */
static bool
hit_channel_limit(const struct rmq *mq, const struct rmq_error *e)
{
	return mq->state == SESSION_SETTING_UP && e->refusal.kind == RMQ_REFUSAL_LIMIT && e->code == AMQP_NOT_ALLOWED;
}

/* A passive declaration can find a queue that is not exclusive, whatever the request says. */
static bool
owns_exclusive_queue(const struct step *s)
{
	return s->request.exclusive && s->request.queue != NULL && s->attempt.done && !s->attempt.passive;
}

/*
 * What was deleted while in use is not created again, because its operator may be about to declare it with other
 * settings.  The exception is a queue that probably went with its virtual host.
 */
void
step_reset(struct rmq *mq, struct step *s, const struct rmq_error *e)
{
	struct step_history *h = &s->history;
	bool limit_matched = s->attempt.limit_matched;

	h->cancelled &= !went_with_vhost(mq, s, e);
	h->existed |= s->request.kind == STEP_QUEUE && s->attempt.done && !s->request.exclusive;
	h->exclusive_lost |= mq->was_ready && owns_exclusive_queue(s);
	h->looked |= s->request.kind == STEP_EXCHANGE && !s->attempt.look_first;
	s->attempt.done = false;
	if (hit_channel_limit(mq, e) && !h->cancelled && !h->locked)
		return;
	step_begin(s, h->cancelled || h->locked || (mq->trying.record_refused && e->status == RMQ_NO_DESTINATION));
	if (limit_matched && !delivery_limit_reset(h->arguments, &mq->error))
		session_failed(mq);
	if (s->description != NULL)
		describe_reset(s->description, false);
}

void
step_unskip(struct step *s)
{
	s->history.skipped = s->history.look_refused = false;
	if (s->description != NULL)
		describe_reset(s->description, true);
}

bool
step_is_skipped(const struct step *s)
{
	return s->attempt.skipped || s->history.skipped || (s->description != NULL && s->description->exhausted);
}

bool
step_binds_named_queue(const struct step *s)
{
	return s->request.kind == STEP_BIND && s->request.queue == NULL && s->request.destination == NULL;
}

void
step_set_cancelled(struct step *s, bool cancelled)
{
	if (s != NULL)
		s->history.cancelled = s->attempt.just_cancelled = cancelled;
}

static void
report_creation(struct rmq *mq, const struct step *s)
{
	bool vanished = s->history.existed || s->history.exclusive_lost;

	session_event(mq, (struct rmq_event){ .type = RMQ_MADE, .exchange = rmq_bytes(s->request.exchange),
	    .text = rmq_bytes(s->request.kind == STEP_QUEUE ? s->request.queue : s->request.exchange),
	    .vanished = vanished, .rebound = vanished && steps_have_binding(mq, &s->request),
	    .exclusive = s->history.exclusive_lost });
}

static void
report_difference(struct rmq *mq, struct step *s, struct rmq_bytes text)
{
	if (rmq_table_count(s->history.arguments) == 0 || s->history.difference != NULL)
		return;
	if ((s->history.difference = strndup(text.data, text.len)) == NULL)
		session_no_memory(mq);
	else
		session_event(mq, (struct rmq_event){ .type = RMQ_DIFFERS, .text = rmq_bytes(s->history.difference) });
}

bool
step_accepted(struct rmq *mq, struct step *s)
{
	s->history.problem = RMQ_SETUP_NO_PROBLEM;
	if (s->attempt.look_first) {
		s->attempt.look_first = false;
		return false;
	}
	s->attempt.done = true;
	if (s->attempt.invalid[0] != '\0')
		report_difference(mq, s, rmq_bytes(s->attempt.invalid));
	if ((s->history.was_missing && reports_creation(s)) || s->history.exclusive_lost)
		report_creation(mq, s);
	s->history.was_missing = s->history.exclusive_lost = s->history.locked = s->history.look_refused = false;
	return true;
}

/*
 * Handles a declaration that was refused only because the existing queue states an unlimited x-delivery-limit in
 * another way, or not at all.  It is repeated with the queue's own value.  A passive declaration would hide any other
 * difference, as the broker's error names only the first one.
 */
static bool
match_limit(struct rmq *mq, struct step *s, const struct refusal *r)
{
	if (r->cause.unset)
		report_difference(mq, s, rmq_bytes("it has no x-delivery-limit, so the broker's default limit applies "
		    "(20 since RabbitMQ 4.0)"));
	s->attempt.limit_matched = true;
	return delivery_limit_match(s->history.arguments, &r->cause, &mq->error) || session_failed(mq);
}

static void
look_next(struct rmq *mq, struct step *s, enum step_reason reason, const struct refusal *r)
{
	s->attempt.passive = true;
	s->attempt.denied |= reason == STEP_DENIED;
	s->attempt.other_durability = rmq_refusal_differs(&r->cause, "durable");
	if (reason == STEP_DIFFERENT)
		report_difference(mq, s, r->text);
	else if (reason == STEP_INVALID)
		snprintf(s->attempt.invalid, sizeof s->attempt.invalid, "%.*s", RMQ_TEXT(r->text));
}

/* A denial lasts for this connection.  An optional step also skips the bindings and optional steps right after it. */
static void
skip(struct step *s, enum step_reason reason)
{
	s->history.look_refused = s->attempt.passive;
	s->history.locked |= reason == STEP_LOCKED;
	if (reason == STEP_DENIED) {
		s->attempt.skipped = true;
		s->history.was_missing = false;
		return;
	}
	do
		s->history.skipped = true;
	while (reason == STEP_OPTIONAL && (s = TAILQ_NEXT(s, next)) != NULL &&
	    (s->request.declare == RMQ_MAKE_IF_ALLOWED || s->request.kind == STEP_BIND));
}

/* Fails with the earlier refusal of the arguments, which explains why the look has found nothing. */
static bool
fail_as_invalid(struct rmq *mq, struct step *s, enum rmq_status status)
{
	struct refusal earlier = refusal_parse(AMQP_PRECONDITION_FAILED, rmq_bytes(s->attempt.invalid));

	s->attempt.passive = false;
	return step_error_fail(mq, s, status, &earlier);
}

bool
step_refused(struct rmq *mq, struct step *s, const struct refusal *r)
{
	struct step_facts facts = { .temporary = login_may_help(mq, r), .publishes = mq->config.confirm,
	    .was_ready = mq->was_ready, .checked_by_use = permission_checked_by_use(mq, s),
	    .release = rmq_server_release(mq) };
	struct step_decision d = step_decide(s, r, &facts);

	s->history.problem = r->cause.kind == RMQ_REFUSAL_QUEUE_DOWN ? RMQ_SETUP_DOWN : RMQ_SETUP_NO_PROBLEM;
	if (!facts.temporary && !s->attempt.look_first && describe_refused(s, r))
		return true;
	s->attempt.tries += !s->attempt.look_first;
	switch (d.action) {
	case STEP_LOOK:
		look_next(mq, s, d.reason, r);
		break;
	case STEP_DECLARE:
		if (d.reason == STEP_DIFFERENT)
			return match_limit(mq, s, r);
		if (d.reason == STEP_OPTIONAL)
			rmq_table_remove(s->history.arguments, s->request.optional);
		s->attempt.passive = s->attempt.look_first = false;
		s->history.was_missing = d.reason == STEP_MISSING;
		break;
	case STEP_SKIP:
		skip(s, d.reason);
		break;
	case STEP_RECONNECT:
		return step_error_drop(mq, s, d.status, r);
	case STEP_FAIL:
		return d.reason == STEP_INVALID ? fail_as_invalid(mq, s, d.status) :
		    step_error_fail(mq, s, d.status, r);
	}
	return true;
}

bool
step_drop_optional(struct rmq *mq, const struct rmq_error *e)
{
	struct step *s = mq->nawaited > 0 ? mq->awaited[0].step : NULL;

	if (s == NULL || e->code == 0 || rmq_is_outage(e->status) || !step_sends_optional(s))
		return false;
	rmq_table_remove(s->history.arguments, s->request.optional);
	return true;
}
