/* SPDX-License-Identifier: MIT */
/* Builds the error for a declaration or binding that the broker has refused, with advice where the cause is known. */
#include <string.h>

#include "session/session.h"

static const char *
subject(const struct step *s)
{
	if (s->request.exchange != NULL)
		return s->request.exchange;
	return s->request.queue != NULL ? s->request.queue : "";
}

/* The words after "cannot" for each kind of request: the normal form, and the passive one. */
static const char *const verbs[][2] = {
	[STEP_QUEUE] = { "declare queue", "find queue" },
	[STEP_EXCHANGE] = { "declare exchange", "find exchange" },
	[STEP_BIND] = { "bind a queue to exchange" },
};

static const char *
verb(const struct step *s)
{
	return s->request.destination != NULL ? "bind an exchange to exchange" :
	    verbs[s->request.kind][s->attempt.passive];
}

static bool
not_durable(struct rmq *mq, const struct step *s, const struct refusal *r)
{
	bool acceptable = s->request.accept != NULL;

	return session_fail(mq, RMQ_CONFIG, r->code, "cannot %s '%s': %.*s "
	    "(%s%s%suse another one, or delete the queue and thereby its messages)",
	    verb(s), subject(s), RMQ_TEXT(r->text), acceptable ? "accept it with " : "",
	    acceptable ? s->request.accept : "", acceptable ? ", " : "");
}

/* Fails because the exchange has another type.  Only built-in types get advice, since every caller accepts those. */
static bool
wrong_type(struct rmq *mq, const struct step *s, int code, const char *type)
{
	bool built_in = strcmp(type, "fanout") == 0 || strcmp(type, "direct") == 0 || strcmp(type, "topic") == 0 ||
	    strcmp(type, "headers") == 0;
	const char *advice = built_in && s->request.type_advice != NULL ? s->request.type_advice(type) : NULL;

	if (advice != NULL)
		session_fail(mq, RMQ_CONFIG, code, "'%s' is a %s exchange; %s", s->request.exchange, type, advice);
	else
		session_fail(mq, RMQ_CONFIG, code, "cannot declare exchange '%s' as %s: it exists with type %s",
		    s->request.exchange, s->request.type, type);
	return false;
}

/* A queue with arguments is left out, because its dead-letter exchange needs other permissions. */
static bool
creates_missing_queue(const struct step *s)
{
	return s->request.kind == STEP_QUEUE && s->history.was_missing && rmq_table_count(s->history.arguments) == 0;
}

bool
step_error_fail(struct rmq *mq, const struct step *s, enum rmq_status status, const struct refusal *r)
{
	struct rmq_error e = { 0 };
	const char *advice = "";

	if (s->request.kind == STEP_EXCHANGE && s->request.type != NULL && rmq_refusal_differs(&r->cause, "type") &&
	    r->cause.current[0] != '\0')
		return wrong_type(mq, s, r->code, r->cause.current);
	if (s->request.kind == STEP_QUEUE && rmq_refusal_differs(&r->cause, "durable"))
		return not_durable(mq, s, r);
	if (s->attempt.denied && r->code == AMQP_NOT_FOUND)
		advice = ", and the user lacks the configure permission to create it";
	if (r->code == AMQP_ACCESS_REFUSED && creates_missing_queue(s))
		advice = "; the queue may be missing, and the user lacks the configure permission to create it";
	if (s->attempt.passive && r->code == AMQP_ACCESS_REFUSED)
		advice = RMQ_FIND_DENIED;
	if (s->request.no_stream && r->cause.queue_type == RMQ_QUEUE_STREAM)
		advice = " (it is a stream, which cannot requeue or remove messages; "
		    "read it with receive --offset=first)";
	rmq_fail(&e, status, r->code, "cannot %s '%s': %.*s%s", verb(s), subject(s), RMQ_TEXT(r->text), advice);
	return keep_trying_or_fail(mq, &e);
}

bool
step_error_drop(struct rmq *mq, const struct step *s, enum rmq_status status, const struct refusal *r)
{
	if (r->code == AMQP_RESOURCE_LOCKED && mq->config.confirm && s->request.accept != NULL && !s->request.exclusive)
		return connection_down(&mq->connection, status, r->code, "cannot %s '%s': it is exclusive to another "
		    "connection, and so not durable (accept it with %s)", verb(s), subject(s), s->request.accept);
	return connection_down(&mq->connection, status, r->code, "cannot %s '%s': %s", verb(s), subject(s),
	    r->cause.kind == RMQ_REFUSAL_QUEUE_DOWN ? REFUSAL_OUTAGE : mq->refused_text);
}
