/* SPDX-License-Identifier: MIT */
/*
 * probe - finds out how a work queue was declared
 *
 * AMQP shows a queue's arguments only by refusing a declaration, and naming one difference.  The probe adopts each
 * difference and declares again, until the broker agrees.  A refusal closes a channel and is logged, so the probe has a
 * connection of its own, and runs only while a question is open.  What a policy sets is invisible.
 */
#ifndef PROBE_H
#define PROBE_H

#include <rmq.h>

enum probe_question {
	PROBE_AUTO_DELETE,
	PROBE_EXPIRES,
	PROBE_SINGLE_ACTIVE,
	PROBE_DEAD_EXCHANGE,	/* whether the queue has an x-dead-letter-exchange */
	PROBE_FIXED_KEY,	/* whether the queue has an x-dead-letter-routing-key */
	PROBE_DEAD_ROUTE,	/* whether the queue dead-letters to the queue of policy_dead_name() */
	PROBE_QUESTIONS
};

enum probe_answer { PROBE_PENDING, PROBE_NO, PROBE_YES, PROBE_UNKNOWN };

/* Read-only outside probe.c. */
struct probe {
	enum probe_answer answers[PROBE_QUESTIONS];
	struct rmq	*mq;		/* the probe's connection, which the caller polls; NULL: no probe is running */
	const struct rmq_config *config;
	struct rmq_queue queue;		/* the declaration to try next */
	struct rmq_table *arguments;
	struct rmq_refusal last;
	unsigned	 refusals;
	bool		 needs_arguments;
};

/* Initialises the probe, and frees what an earlier use has left. */
void	probe_reset(struct probe *p, const struct rmq_config *config, const char *queue);
/* Starts to find out the answer if necessary.  Ask again while the result is PROBE_PENDING. */
enum probe_answer probe_ask(struct probe *p, enum probe_question question);
void	probe_run(struct probe *p);	/* call in each loop iteration */

#endif
