/* SPDX-License-Identifier: MIT */
/* How a move begins: its sessions, and what it watches. */

#include <unistd.h>

#include "connect/connect.h"
#include "connect/urls.h"
#include "loop/loop.h"
#include "match/hooks.h"
#include "move/discard.h"
#include "move/intake.h"
#include "move/preview.h"
#include "output/progress.h"

enum { PREFETCH = 500, PREFETCH_HOLDING = UINT16_MAX };

static bool
leaves_messages(const struct move_plan *plan)
{
	return plan->dry_run || plan->filters.count > 0 || hooks_options()->judge != NULL ||
	    hooks_options()->transform != NULL;
}

/* What is held cannot be moved, so it must not fill the room of what can. */
static void
choose_prefetch(struct move_plan *plan)
{
	bool holding = leaves_messages(plan);

	if (plan->prefetch == 0)
		plan->prefetch = holding ? PREFETCH_HOLDING : PREFETCH;
	if (!holding && plan->origin == ORIGIN_NONE && plan->count >= 0 && plan->count < plan->prefetch)
		plan->prefetch = plan->count;
	if (!holding && rate_in_hand(plan->rate) < plan->prefetch)
		plan->prefetch = rate_in_hand(plan->rate);
}

/* It must be there: messages are not moved to a name that was mistyped. */
static void
find_target(struct rmq *mq, const struct move_plan *plan)
{
	if (plan->target != NULL)
		rmq_declare_queue(mq, &(struct rmq_queue){
		    .name = plan->target, .declare = RMQ_FIND, .denied_will_do = plan->route == ROUTE_YES });
	if (plan->exchange != NULL && *plan->exchange != '\0')
		rmq_declare_exchange(mq, &(struct rmq_exchange){
		    .name = plan->exchange, .type = "", .declare = RMQ_FIND });
}

static void
open_sessions(struct mover *m, struct move_plan *plan, const char *program, const struct urls *target)
{
	struct rmq_config from, to;

	from = to = connect_config(program);
	if (target->count > 0) {
		to.uris = target->uris;
		to.nuris = target->count;
		to.new_passwords = false;
		connect_warn(target);
	}
	to.confirm = true;
	to.own_exchanges = plan->origin == ORIGIN_EXCHANGE;
	plan->user = to.uris[0].user;
	m->from = connect_open(&from);
	rmq_declare_queue(m->from, &(struct rmq_queue){
	    .name = plan->source, .declare = RMQ_FIND, .denied_will_do = true });
	giveback_begin(&m->back, &from, m->from);
	m->back.browsing = leaves_messages(plan);
	if (plan->dry_run || plan->discard)
		return;
	m->to = connect_open(&to);
	find_target(m->to, plan);
}

int
move(struct move_plan *plan, const char *program, const struct urls *target)
{
	struct mover m = { .plan = plan, .end_at = -1, .give_up_at = -1 };

	choose_prefetch(plan);
	m.talk = connect_verbose || isatty(STDERR_FILENO);
	if (plan->timeout >= 0)
		m.end_at = rmq_now() + plan->timeout;
	progress_start(!plan->dry_run);
	rate_start(&m.rate, plan->rate);
	discard_open(&m);
	preview_open(&m);
	intake_open(&m);
	open_sessions(&m, plan, program, target);
	loop_catch_end();
	return move_run(&m);
}
