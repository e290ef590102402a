/* SPDX-License-Identifier: MIT */
/* What follows when the broker closes the channel over a return exchange.  See return_exchange.h. */
#include "session/record.h"
#include "session/session.h"

enum { MAX_VANISHED = 3 };	/* between its declaration and the probe */

/* While its queue is down, copies keep their key, and are retried when the broker returns them: see absent.c. */
static void
probe_refused(const struct rmq *mq, struct return_exchange *x, amqp_method_number_t method, const struct refusal *r)
{
	bool not_found = r->code == AMQP_NOT_FOUND, binding = method == AMQP_QUEUE_BIND_METHOD;
	bool no_queue = binding && not_found && refusal_names_queue(r, x->queue_name);

	if (r->cause.kind == RMQ_REFUSAL_QUEUE_DOWN) {
		x->state = RETURN_USABLE;
	} else if (x->state == PROBE_DECLARED && not_found && !no_queue && ++x->vanished < MAX_VANISHED) {
		return;
	} else if (binding) {
		x->queue_missing = no_queue;
		x->state = PROBE_CLEANED_UP;
	} else if (method == AMQP_BASIC_PUBLISH_METHOD || rmq_refusal_differs(&r->cause, "type")) {
		return_exchange_give_up(mq, x);
	} else {
		x->state = PROBE_EXISTING;
	}
}

/*
 * An exchange has vanished, or its permission.  The refusal does not say which record it is about, so all exchanges are
 * probed again, and other records go one by one.  Those before the refused one may have arrived without a confirm.
 */
static bool
recover(struct rmq *mq)
{
	struct publisher *p = &mq->publisher;
	uint64_t copies = 0, others = 0;

	for (uint64_t i = p->first; i < p->unsent + publisher_in_record(p); i++)
		if (!(record_at(p, i)->flags & RECORD_DONE))
			*(record_at(p, i)->copy != 0 ? &copies : &others) += 1;
	if (copies == 0)
		return false;
	return_exchange_reset_usable(mq);
	if (others > 0)
		p->careful_until = p->unsent + 1;
	p->counts.repeated += copies + others - 1;
	channel_replace(mq, copies + others == 1);
	return true;
}

bool
return_exchange_refused(struct rmq *mq, amqp_method_number_t method, const struct refusal *r)
{
	struct return_exchange *x = return_exchange_probed(mq);
	bool of_record = method == AMQP_BASIC_PUBLISH_METHOD;

	if (of_record && r->code != AMQP_ACCESS_REFUSED && r->code != AMQP_NOT_FOUND)
		return false;
	if (x == NULL)
		return of_record && recover(mq);
	if (r->code == AMQP_ACCESS_REFUSED && login_has_ended(mq)) {
		connection_down(&mq->connection, RMQ_DENIED, r->code, "cannot publish: %.*s", RMQ_TEXT(r->text));
		return true;
	}
	probe_refused(mq, x, method, r);
	channel_replace(mq, true);
	return true;
}
