/* SPDX-License-Identifier: MIT */
/* Decides how a step starts, and what follows a refusal.  It does no I/O and changes nothing. */
#include "data/amqp_compat.h"
#include "data/delivery_limit.h"
#include "session/step.h"

enum { MAX_TRIES = 5 };

/* A look reveals no arguments, so a queue that has some is declared first. */
bool
step_starts_passive(const struct step *s)
{
	return s->request.declare == RMQ_FIND || s->attempt.find_only || (s->request.kind == STEP_QUEUE &&
	    s->request.declare == RMQ_FIND_OR_MAKE && rmq_table_count(s->history.arguments) == 0);
}

bool
step_sends_optional(const struct step *s)
{
	return !s->attempt.passive && s->request.optional != NULL &&
	    rmq_table_has(s->history.arguments, s->request.optional);
}

static bool
may_create_after_look(const struct step *s)
{
	return s->request.kind == STEP_QUEUE && s->request.declare == RMQ_FIND_OR_MAKE && !s->attempt.find_only;
}

/* A look needs fewer permissions than a declaration.  A publisher notices a missing exchange even without a look. */
static struct step_decision
denied(const struct step *s, const struct step_facts *facts)
{
	const struct step_request *q = &s->request;

	if (s->attempt.passive) {
		if (q->denied_will_do || facts->checked_by_use || (q->kind == STEP_EXCHANGE && facts->publishes))
			return (struct step_decision){ STEP_SKIP, STEP_DENIED };
	} else if (q->declare == RMQ_FIND_OR_MAKE && q->denied_will_do)
		return (struct step_decision){ STEP_SKIP, STEP_DENIED };
	else if (q->declare == RMQ_MAKE_OR_FIND || (may_create_after_look(s) && !step_starts_passive(s)))
		return (struct step_decision){ STEP_LOOK, STEP_DENIED };
	return (struct step_decision){ STEP_FAIL, STEP_DENIED, RMQ_DENIED };
}

static struct step_decision
missing(const struct step *s)
{
	bool may_create = may_create_after_look(s);

	if (s->attempt.invalid[0] != '\0')
		return (struct step_decision){ STEP_FAIL, STEP_INVALID, may_create ? RMQ_CONFIG : RMQ_NO_DESTINATION };
	if (may_create && s->attempt.passive && !s->attempt.denied)
		return (struct step_decision){ STEP_DECLARE, STEP_MISSING };
	return (struct step_decision){ STEP_FAIL, STEP_MISSING, s->attempt.denied ? RMQ_DENIED : RMQ_NO_DESTINATION };
}

/* Another connection's exclusive queue exists and accepts messages, but is not durable. */
static struct step_decision
locked(const struct step_request *q, const struct step_facts *facts)
{
	if (q->kind == STEP_QUEUE && facts->publishes && !q->exclusive &&
	    (q->declare == RMQ_FIND || q->declare == RMQ_FIND_OR_MAKE))
		return (struct step_decision){ STEP_SKIP, STEP_LOCKED };
	/* After a reconnect, this session's lost connection may still hold the queue. */
	return (struct step_decision){ STEP_RECONNECT, STEP_LOCKED, facts->was_ready ? RMQ_UNAVAILABLE : RMQ_CONFIG };
}

static bool
tolerates(const struct step_request *q, const struct rmq_refusal *cause)
{
	if (q->kind == STEP_BIND || (q->declare != RMQ_FIND_OR_MAKE && q->declare != RMQ_MAKE_OR_FIND) ||
	    cause->kind == RMQ_REFUSAL_EXCHANGE_TYPE || (q->no_stream && cause->queue_type == RMQ_QUEUE_STREAM))
		return false;
	if (q->kind == STEP_EXCHANGE)
		return !rmq_refusal_differs(cause, "type");
	return q->declare == RMQ_FIND_OR_MAKE || !rmq_refusal_differs(cause, "durable");
}

/* A refusal of invalid arguments does not show whether the queue or exchange exists, so a look follows that too. */
static struct step_decision
mismatched(const struct step *s, const struct rmq_refusal *cause, unsigned release)
{
	bool declared_queue = s->request.kind == STEP_QUEUE && !s->attempt.passive;
	bool exists = cause->kind == RMQ_REFUSAL_INEQUIVALENT;

	if (declared_queue && delivery_limit_can_match(s->history.arguments, cause, release))
		return (struct step_decision){ STEP_DECLARE, STEP_DIFFERENT };
	if (declared_queue && delivery_limit_is_harmful(s->history.arguments, cause, release))
		return (struct step_decision){ STEP_LOOK, STEP_DIFFERENT };	/* an earlier release declared it */
	if (!s->attempt.passive && tolerates(&s->request, cause))
		return (struct step_decision){ STEP_LOOK, exists ? STEP_DIFFERENT : STEP_INVALID };
	return (struct step_decision){ STEP_FAIL, STEP_DIFFERENT, RMQ_CONFIG };
}

struct step_decision
step_decide(const struct step *s, const struct refusal *r, const struct step_facts *facts)
{
	if (facts->temporary)
		return (struct step_decision){ STEP_RECONNECT, STEP_OTHER, RMQ_UNAVAILABLE };
	if (s->attempt.look_first)
		return (struct step_decision){ STEP_DECLARE, r->code == AMQP_NOT_FOUND ? STEP_MISSING : STEP_OTHER };
	if (step_sends_optional(s))
		return (struct step_decision){ STEP_DECLARE, STEP_OPTIONAL };
	if (s->request.declare == RMQ_MAKE_IF_ALLOWED &&
	    (r->code == AMQP_ACCESS_REFUSED || r->code == AMQP_PRECONDITION_FAILED))
		return (struct step_decision){ STEP_SKIP, STEP_OPTIONAL };
	if (s->attempt.tries >= MAX_TRIES)
		return (struct step_decision){ STEP_FAIL, STEP_OTHER, RMQ_CONFIG };
	switch (r->code) {
	case AMQP_ACCESS_REFUSED:
		return denied(s, facts);
	case AMQP_NOT_FOUND:
		return missing(s);
	case AMQP_RESOURCE_LOCKED:
		return locked(&s->request, facts);
	case AMQP_PRECONDITION_FAILED:
		return mismatched(s, &r->cause, facts->release);
	default:
		return (struct step_decision){ STEP_RECONNECT, STEP_OTHER, RMQ_CONFIG };
	}
}
