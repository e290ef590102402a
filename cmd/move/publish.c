/* SPDX-License-Identifier: MIT */
/*
 * The target that publishes.  It has its own connection, so that a broker that blocks publishers still gets the acks
 * of the source.
 */
#include <inttypes.h>

#include "connect/connect.h"
#include "loop/link.h"
#include "loop/status.h"
#include "move/plan.h"
#include "move/target.h"
#include "tool/tool.h"

struct publishing_target {
	struct move_target target;
	struct link	 link;
	uint64_t	 abandoned;	/* coming RMQ_NACKED events that only report a cancelled retry */
	bool		 closing;
	bool		 warned_unroutable;
};

static bool
submit(struct move_target *t, const struct rmq_message *copy, const struct rmq_delivery *original,
    struct rmq_error *error)
{
	(void)original;
	return rmq_publish(t->session, copy, error);
}

static uint64_t
settled_through(const struct move_target *t)
{
	return rmq_counts(t->session).settled_through;
}

/* With nothing unconfirmed, one message is taken even if the broker is away; that starts the session's timeout. */
static bool
has_room(const struct move_target *t)
{
	return rmq_can_publish(t->session) || rmq_counts(t->session).unsettled == 0;
}

static void
follow_link(struct publishing_target *p, const struct rmq_event *e)
{
	struct move_target *t = &p->target;
	const char *words = link_event(&p->link, e);

	link_check_retry(&p->link, e);
	if (e->type == RMQ_BLOCKED || (e->type == RMQ_LOST && t->plan->talk && !p->closing && !rmq_failed(t->session)))
		tool_warn("%s%s", words, t->plan->target_label);
	else if (e->type == RMQ_LOST && !p->closing && !rmq_failed(t->session))
		t->unreported_loss = p->link.lost;
	if (e->type == RMQ_LOST && !rmq_failed(t->session)) {
		t->resent += rmq_counts(t->session).in_doubt;
		t->lacked_confirm = e->lacks_confirm;
	}
	t->stalled = !p->link.up || p->link.blocked[0] != '\0';
	if (e->type == RMQ_READY && t->state == TARGET_OPENING)
		t->state = TARGET_OPEN;
	if (e->type == RMQ_CLOSED)
		t->state = TARGET_CLOSED;
}

/* Whether a returned copy is a failure.  With --require-route=warn it counts as moved: the exchange may keep it. */
static bool
return_is_failure(struct publishing_target *p, const struct rmq_event *e)
{
	if (p->target.plan->route == ROUTE_YES)
		return true;
	if (!p->warned_unroutable)
		tool_warn("warning: no queue receives '%.*s' via '%.*s' (%.*s); such messages count as moved",
		    RMQ_TEXT(e->routing_key), RMQ_TEXT(e->exchange), RMQ_TEXT(e->text));
	p->warned_unroutable = true;
	p->target.unrouted++;
	return false;
}

static bool
is_failure(struct publishing_target *p, const struct rmq_event *e, struct move_failure *failure)
{
	*failure = (struct move_failure){ .cookie = e->cookie, .text = e->text, .exchange = e->exchange,
	    .routing_key = e->routing_key };
	switch (e->type) {
	case RMQ_RETURNED:
		failure->reason = STAY_RETURNED;
		return return_is_failure(p, e);
	case RMQ_NACKED:
		failure->reason = STAY_NACKED;
		if (e->given_up && p->abandoned > 0)
			p->abandoned--;
		else
			p->target.nacks++;
		return e->given_up;
	case RMQ_REFUSED:
		failure->reason = STAY_REFUSED;
		failure->status = status_of_refusal(e->code, EX_DATAERR);
		return true;
	default:
		return false;
	}
}

static bool
next_failure(struct move_target *t, struct move_failure *failure)
{
	struct publishing_target *p = (struct publishing_target *)t;
	struct rmq_event e;

	while (rmq_next(t->session, &e)) {
		follow_link(p, &e);
		if (is_failure(p, &e, failure))
			return true;
	}
	if (rmq_failed(t->session))
		t->state = TARGET_FAILED;
	return false;
}

static void
stop_retrying(struct move_target *t)
{
	uint64_t before = rmq_counts(t->session).nacked;

	rmq_stop_retrying(t->session);
	((struct publishing_target *)t)->abandoned += rmq_counts(t->session).nacked - before;
}

static void
close_session(struct move_target *t)
{
	((struct publishing_target *)t)->closing = true;
	rmq_close(t->session);
}

static int
finish(struct move_target *t)
{
	const struct rmq_error *error = rmq_error(t->session);
	int status = status_in_doubt(error->status, rmq_counts(t->session).unsettled > 0);
	bool has_url = t->plan->target_label[0] != '\0';

	if (error->status == RMQ_NO_DESTINATION)
		tool_warn("%s%s; create it with 'rmq %s%s'%s", error->text, t->plan->target_label,
		    t->plan->target != NULL ? "queue declare NAME" : "exchange declare NAME TYPE",
		    has_url ? " -u TARGET-URL" : "", has_url ? "" : connect_same_options(ADVISED_HERE));
	else if (status != EX_OK)
		tool_warn("%s%s", error->text, t->plan->target_label);
	rmq_free(t->session);
	return status;
}

static void
summarize(const struct move_plan *plan, const struct target_totals *n)
{
	const uint64_t *stayed = n->ledger.stayed;

	(void)plan;
	tool_warn("moved=%" PRIu64 " returned=%" PRIu64 " refused=%" PRIu64 " nacked=%" PRIu64 " unmatched=%" PRIu64
	    " without-origin=%" PRIu64 " in-doubt=%" PRIu64 "%s", n->ledger.moved, stayed[STAY_RETURNED] + n->unrouted,
	    stayed[STAY_REFUSED] + stayed[STAY_UNTRANSFORMED], stayed[STAY_NACKED], stayed[STAY_UNMATCHED],
	    stayed[STAY_NOWHERE], n->in_doubt, n->ready_field);
}

static const struct target_ops ops = {
	.effect = "moved",
	.submit = submit,
	.settled_through = settled_through,
	.has_room = has_room,
	.next_failure = next_failure,
	.stop_retrying = stop_retrying,
	.close = close_session,
	.finish = finish,
	.summarize = summarize,
};

/* The queue or exchange must exist: messages are not moved to a name that was mistyped. */
struct move_target *
move_open_publisher(const struct move_plan *plan, const struct rmq_config *config)
{
	struct move_target *t = target_new(sizeof(struct publishing_target), &ops, plan, "moved");

	t->state = TARGET_OPENING;
	t->stalled = true;
	t->session = connect_open(config);
	if (plan->target != NULL)
		rmq_declare_queue(t->session, &(struct rmq_queue){
		    .name = plan->target, .declare = RMQ_FIND, .denied_will_do = plan->route == ROUTE_YES });
	if (plan->exchange != NULL && *plan->exchange != '\0')
		rmq_declare_exchange(t->session, &(struct rmq_exchange){
		    .name = plan->exchange, .type = "", .declare = RMQ_FIND });
	return t;
}
