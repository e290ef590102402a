/* SPDX-License-Identifier: MIT */
/* See probe.h. */
#include <stdlib.h>
#include <string.h>

#include <rmq_probe.h>

#include "message/arguments.h"
#include "message/headers.h"
#include "worker/retry/policy.h"
#include "worker/retry/probe.h"
#include "worker/retry/provision.h"

#define EXCHANGE "x-dead-letter-exchange"
#define KEY "x-dead-letter-routing-key"

enum { MAX_REFUSALS = 24 };

void
probe_reset(struct probe *p, const struct rmq_config *config, const char *queue)
{
	rmq_free(p->mq);
	rmq_table_free(p->arguments);
	*p = (struct probe){ .config = config, .queue.name = queue };
}

/* A passive declaration comes first, so that the probing declarations do not create a queue that was deleted. */
enum probe_answer
probe_ask(struct probe *p, enum probe_question question)
{
	p->needs_arguments |= question != PROBE_AUTO_DELETE;
	if (p->answers[question] == PROBE_PENDING && p->mq == NULL) {
		if (p->arguments == NULL)
			p->queue.arguments = p->arguments = arguments_new(NULL);
		p->mq = provision_connect(p->config);
		rmq_declare_queue(p->mq, &(struct rmq_queue){ .name = p->queue.name, .declare = RMQ_FIND });
		rmq_probe_queue(p->mq, &p->queue);
	}
	return p->answers[question];
}

static bool
argument_is(const struct probe *p, const char *name, const char *value)
{
	char *current = headers_text(p->arguments, name);
	bool equal = current != NULL && strcmp(current, value) == 0;

	free(current);
	return equal;
}

/*
 * Answers the first `count' questions from the declaration, if the broker has `agreed' with that much of it.  Otherwise
 * only what a refusal has named is certain, and the dead-letter arguments may be guesses.
 */
static void
answer(struct probe *p, int count, bool agreed)
{
	char dead[POLICY_NAME];
	const bool yes[PROBE_QUESTIONS] = {
		[PROBE_AUTO_DELETE] = p->queue.auto_delete,
		[PROBE_EXPIRES] = rmq_table_has(p->arguments, "x-expires"),
		[PROBE_SINGLE_ACTIVE] = argument_is(p, "x-single-active-consumer", "true"),
		[PROBE_DEAD_EXCHANGE] = rmq_table_has(p->arguments, EXCHANGE),
		[PROBE_FIXED_KEY] = rmq_table_has(p->arguments, KEY),
		[PROBE_DEAD_ROUTE] = policy_dead_name(p->queue.name, dead) &&
		    argument_is(p, EXCHANGE, "") && argument_is(p, KEY, dead),
	};

	for (int i = 0; i < count; i++)
		if (p->answers[i] == PROBE_PENDING)
			p->answers[i] = yes[i] && (agreed || i < PROBE_FIXED_KEY) ? PROBE_YES :
			    agreed ? PROBE_NO : PROBE_UNKNOWN;
}

/*
 * Changes the next declaration to the value that a refusal reports for the queue.  Returns false if the probe must
 * give up.  A queue that dead-letters to the default exchange was probably made by worker --setup.  So the next
 * declaration gets all arguments that --setup gives, which saves one refusal for each.
 */
static bool
adopt(struct probe *p, const struct rmq_refusal *r)
{
	bool repeated = rmq_refusal_differs(&p->last, r->argument) && strcmp(p->last.current, r->current) == 0;
	bool is_name = rmq_refusal_differs(r, EXCHANGE) || rmq_refusal_differs(r, KEY);

	if (r->kind != RMQ_REFUSAL_INEQUIVALENT || repeated || ++p->refusals > MAX_REFUSALS)
		return false;
	p->last = *r;
	p->queue.transient |= rmq_refusal_differs(r, "durable");
	p->queue.auto_delete |= rmq_refusal_differs(r, "auto_delete");
	if (p->queue.auto_delete || rmq_refusal_flags_match(r))
		answer(p, PROBE_AUTO_DELETE + 1, true);
	if (r->unset || !rmq_refusal_flags_match(r))
		rmq_table_remove(p->arguments, r->argument);
	else if (is_name || !rmq_table_set(p->arguments, r->argument, RMQ_JSON, r->current, &(struct rmq_error){ 0 }))
		arguments_set(p->arguments, r->argument, r->current);
	if (rmq_refusal_differs(r, EXCHANGE) && argument_is(p, EXCHANGE, ""))
		provision_work_arguments(p->arguments, p->queue.name, "quorum");
	return true;
}

void
probe_run(struct probe *p)
{
	struct rmq_event e = { 0 };

	while (p->mq != NULL && e.type != RMQ_CLOSED && rmq_next(p->mq, &e)) {
		if (e.type != RMQ_ANSWERED)
			continue;
		if (e.code == 0 || !adopt(p, e.refusal))
			answer(p, PROBE_QUESTIONS, e.code == 0);
		if (p->answers[p->needs_arguments ? PROBE_DEAD_ROUTE : PROBE_AUTO_DELETE] == PROBE_PENDING)
			rmq_probe_queue(p->mq, &p->queue);
		else
			rmq_close(p->mq);
	}
	if (p->mq == NULL || (e.type != RMQ_CLOSED && !rmq_failed(p->mq)))
		return;
	if (rmq_failed(p->mq))
		answer(p, PROBE_QUESTIONS, false);
	rmq_free(p->mq);
	p->mq = NULL;
}
