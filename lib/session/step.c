/* SPDX-License-Identifier: MIT */
/* See step.h. */
#include <stdio.h>
#include <string.h>

#include "data/delivery_limit.h"
#include "session/session.h"

enum { MOST_TRIES = 5 };

/* A look reveals no arguments, so a queue that has some is declared first. */
static bool
step_starts_passive(const struct step *s)
{
	return s->request.declare == RMQ_FIND || s->attempt.find_only || (s->request.kind == STEP_QUEUE &&
	    s->request.declare == RMQ_FIND_OR_MAKE && rmq_table_count(s->history.arguments) == 0);
}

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

/*
 * What was deleted while in use is not created again, because its operator may be about to declare it with other
 * settings.  The exception is a queue that probably went with its virtual host.
 */
void
step_reset(struct rmq *mq, struct step *s, const struct rmq_error *e)
{
	struct step_history *h = &s->history;
	bool limit_matched = s->attempt.limit_matched;

	h->cancelled &= !(e->status == RMQ_DENIED && e->code == AMQP_NOT_ALLOWED);
	h->existed |= s->request.kind == STEP_QUEUE && s->attempt.done && !s->request.exclusive;
	h->looked |= s->request.kind == STEP_EXCHANGE && !s->attempt.look_first;
	step_begin(s, h->cancelled || (mq->trying.record_refused && e->status == RMQ_NO_DESTINATION));
	if (limit_matched && !delivery_limit_reset(h->arguments, &mq->error))
		session_failed(mq);
	if (s->description != NULL)
		describe_reset(s->description, false);
}

void
step_unskip(struct step *s)
{
	s->history.skipped = false;
	if (s->description != NULL)
		describe_reset(s->description, true);
}

bool
step_is_skipped(const struct step *s)
{
	return s->history.skipped || (s->description != NULL && s->description->exhausted);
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
		s->history.cancelled = cancelled;
}

static void
report_creation(struct rmq *mq, const struct step *s)
{
	session_event(mq, (struct rmq_event){ .type = RMQ_MADE, .exchange = rmq_bytes(s->request.exchange),
	    .text = rmq_bytes(s->request.kind == STEP_QUEUE ? s->request.queue : s->request.exchange),
	    .vanished = s->history.existed, .rebound = s->history.existed && steps_have_binding(mq, &s->request) });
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
	if (s->attempt.look_first) {
		s->attempt.look_first = false;
		return false;
	}
	s->attempt.done = true;
	if (s->attempt.invalid[0] != '\0')
		report_difference(mq, s, rmq_bytes(s->attempt.invalid));
	if (s->history.was_missing && reports_creation(s))
		report_creation(mq, s);
	s->history.was_missing = false;
	return true;
}

static bool
skip_optional(struct step *refused, int code)
{
	if (refused->request.declare != RMQ_MAKE_IF_ALLOWED ||
	    (code != AMQP_ACCESS_REFUSED && code != AMQP_PRECONDITION_FAILED))
		return false;
	for (struct step *s = refused; s != NULL && (s->request.declare == RMQ_MAKE_IF_ALLOWED ||
	    s->request.kind == STEP_BIND);
	    s = TAILQ_NEXT(s, next))
		s->history.skipped = true;
	return true;
}

/* The queue is declared again, because the broker names only the first difference. */
static bool
match_limit(struct rmq *mq, struct step *s, const struct refusal *r)
{
	if (r->cause.unset)
		report_difference(mq, s, rmq_bytes("it has no x-delivery-limit, so the broker's default limit applies "
		    "(20 since RabbitMQ 4.0)"));
	s->attempt.limit_matched = true;
	return delivery_limit_match(s->history.arguments, &r->cause, &mq->error) || session_failed(mq);
}

/* What is there differs from what was declared: will it do? */
static bool
differs(struct rmq *mq, struct step *s, const struct refusal *r)
{
	bool wanted = s->request.declare == RMQ_FIND_OR_MAKE || s->request.declare == RMQ_MAKE_OR_FIND;
	const char *vital = s->request.kind == STEP_EXCHANGE ? "type" : "durable";

	if (s->request.kind == STEP_QUEUE && !s->attempt.passive &&
	    delivery_limit_can_match(s->history.arguments, &r->cause, rmq_server_release(mq)))
		return match_limit(mq, s, r);
	if (s->request.kind == STEP_QUEUE && !s->attempt.passive &&
	    delivery_limit_is_harmful(s->history.arguments, &r->cause, rmq_server_release(mq))) {
		report_difference(mq, s, r->text);	/* declared by an earlier release */
		return s->attempt.passive = true;
	}
	if (!wanted || s->attempt.passive || s->request.kind == STEP_BIND || r->cause.kind == RMQ_REFUSAL_EXCHANGE_TYPE)
		return step_error_fail(mq, s, RMQ_CONFIG, r);
	if ((s->request.kind == STEP_EXCHANGE || s->request.declare == RMQ_MAKE_OR_FIND) &&
	    rmq_refusal_differs(&r->cause, vital))
		return step_error_fail(mq, s, RMQ_CONFIG, r);
	if (s->request.no_stream && r->cause.queue_type == RMQ_QUEUE_STREAM)
		return step_error_fail(mq, s, RMQ_CONFIG, r);
	if (r->cause.kind == RMQ_REFUSAL_INEQUIVALENT)
		report_difference(mq, s, r->text);
	else	/* only the passive declare shows whether it exists */
		snprintf(s->attempt.invalid, sizeof s->attempt.invalid, "%.*s", RMQ_TEXT(r->text));
	s->attempt.other_durability = rmq_refusal_differs(&r->cause, "durable");
	return s->attempt.passive = true;
}

static bool
missing(struct rmq *mq, struct step *s, const struct refusal *r)
{
	bool may_create = s->request.kind == STEP_QUEUE && s->request.declare == RMQ_FIND_OR_MAKE &&
	    !s->attempt.find_only;

	if (s->attempt.invalid[0] != '\0') {
		struct refusal reason = refusal_parse(AMQP_PRECONDITION_FAILED, rmq_bytes(s->attempt.invalid));

		s->attempt.passive = false;
		return step_error_fail(mq, s, may_create ? RMQ_CONFIG : RMQ_NO_DESTINATION, &reason);
	}
	if (may_create && s->attempt.passive && !s->attempt.denied) {
		s->attempt.passive = false;
		s->history.was_missing = true;
		return true;
	}
	return step_error_fail(mq, s, s->attempt.denied ? RMQ_DENIED : RMQ_NO_DESTINATION, r);
}

static bool
declares_first(const struct step *s)
{
	return s->request.declare == RMQ_MAKE_OR_FIND ||
	    (s->request.kind == STEP_QUEUE && s->request.declare == RMQ_FIND_OR_MAKE && !step_starts_passive(s));
}

/* A passive declare needs fewer permissions: what is there will do. */
static bool
denied(struct rmq *mq, struct step *s, const struct refusal *r)
{
	if (permission_can_skip(mq, s))
		return s->history.skipped = true;
	if (!declares_first(s) || s->attempt.passive)
		return step_error_fail(mq, s, RMQ_DENIED, r);
	return s->attempt.denied = s->attempt.passive = true;
}

/* Another connection's exclusive queue exists and accepts messages, but is not durable. */
static bool
locked(struct rmq *mq, struct step *s, const struct refusal *r)
{
	bool any_will_do = s->request.declare == RMQ_FIND || s->request.declare == RMQ_FIND_OR_MAKE;

	if (s->request.kind == STEP_QUEUE && mq->config.confirm && any_will_do && !s->request.exclusive)
		return s->history.skipped = true;
	/* After a reconnect, this session's lost connection may still hold the queue. */
	return step_error_drop(mq, s, mq->was_ready ? RMQ_UNAVAILABLE : RMQ_CONFIG, r);
}

bool
step_refused(struct rmq *mq, struct step *s, const struct refusal *r)
{
	if (login_may_help(mq, r))
		return step_error_drop(mq, s, RMQ_UNAVAILABLE, r);
	if (s->attempt.look_first) {
		s->attempt.look_first = false;
		s->history.was_missing = r->code == AMQP_NOT_FOUND;
		return true;
	}
	if (describe_refused(s, r) || skip_optional(s, r->code))
		return true;
	if (++s->attempt.tries > MOST_TRIES)
		return step_error_fail(mq, s, RMQ_CONFIG, r);
	switch (r->code) {
	case AMQP_ACCESS_REFUSED:
		return denied(mq, s, r);
	case AMQP_NOT_FOUND:
		return missing(mq, s, r);
	case AMQP_RESOURCE_LOCKED:
		return locked(mq, s, r);
	case AMQP_PRECONDITION_FAILED:
		return differs(mq, s, r);
	default:
		return step_error_drop(mq, s, RMQ_CONFIG, r);
	}
}
