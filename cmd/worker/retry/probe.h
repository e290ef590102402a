/* SPDX-License-Identifier: MIT */
/*
 * probe - finds out how a work queue was declared
 *
 * Only the refusal of a declaration tells, by naming one difference.  The probe adopts each until the broker agrees.
 * A refusal closes a channel and is logged, so the probe has a connection of its own, and runs only while a question
 * is open.  What a policy sets is invisible.
 */
#ifndef PROBE_H
#define PROBE_H

#include <rmq.h>

enum probe_question {
	PROBE_AUTO_DELETE,
	PROBE_EXPIRES,
	PROBE_SINGLE_ACTIVE,
	PROBE_FIXED_KEY,	/* its dead letters get one, whatever their own is */
	PROBE_DEAD_ROUTE,	/* they go to QUEUE.dead */
	PROBE_QUESTIONS
};

enum probe_answer { PROBE_PENDING, PROBE_NO, PROBE_YES, PROBE_UNKNOWN };

/* Read-only outside probe.c. */
struct probe {
	enum probe_answer answers[PROBE_QUESTIONS];
	struct rmq	*mq;		/* to be polled; NULL: no probe is running */
	const struct rmq_config *config;
	struct rmq_queue queue;		/* the next declaration */
	struct rmq_table *arguments;
	struct rmq_refusal last;
	unsigned	 refusals;
	bool		 needs_arguments;
};

void	probe_reset(struct probe *p, const struct rmq_config *config, const char *queue);	/* also frees it */
enum probe_answer probe_ask(struct probe *p, enum probe_question question);	/* repeat it while that is pending */
void	probe_run(struct probe *p);	/* at every turn */

#endif
