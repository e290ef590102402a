/* SPDX-License-Identifier: MIT */
/* How a move begins: its sessions, and what it watches. */

#include <unistd.h>

#include "connect/connect.h"
#include "connect/urls.h"
#include "loop/loop.h"
#include "move/intake.h"
#include "output/progress.h"

enum { PREFETCH = 2000, PREFETCH_HOLDING = UINT16_MAX };

/* What is held cannot be moved, so it must not fill the room of what can. */
static void
choose_prefetch(struct move_plan *plan)
{
	bool holding = plan_leaves_messages(plan);

	if (plan->prefetch == 0)
		plan->prefetch = holding ? PREFETCH_HOLDING : PREFETCH;
	if (!holding && !plan_routes_each(plan) && plan->count >= 0 && plan->count < plan->prefetch)
		plan->prefetch = plan->count;
	if (!holding && rate_in_hand(plan->rate) < plan->prefetch)
		plan->prefetch = rate_in_hand(plan->rate);
}

static struct move_target *
open_target(struct move_plan *plan, struct rmq_config config, const struct urls *urls)
{
	if (urls->count > 0) {
		config.uris = urls->uris;
		config.nuris = urls->count;
		config.new_passwords = false;
		config.advice = (struct rmq_advice){ 0 };	/* those options are for the source */
		connect_warn(urls);
	}
	config.confirm = true;
	config.own_exchanges = plan->origin == ORIGIN_EXCHANGE || plan->exchange_from != NULL;
	plan->user = config.uris[0].user;
	if (plan->dry_run)
		return preview_open(plan);
	return plan->discard ? discard_open(plan) : move_open_publisher(plan, &config);
}

static void
open_source(struct mover *m, const struct rmq_config *config)
{
	m->from = connect_open(config);
	rmq_declare_queue(m->from, &(struct rmq_queue){
	    .name = m->plan->source, .declare = RMQ_FIND, .denied_will_do = true });
	m->unsettled = unsettled_new(config, m->from, plan_leaves_messages(m->plan));
}

int
move(struct move_plan *plan, const char *program, const struct urls *target)
{
	struct mover m = { .plan = plan, .end_at = -1, .give_up_at = -1 };
	struct rmq_config config;

	match_prepare(&plan->filters, !plan->discard ? MATCH_MOVE : plan->dry_run ? MATCH_DELETE_DRY_RUN : MATCH_DELETE);
	choose_prefetch(plan);
	plan->talk = connect_verbose || isatty(STDERR_FILENO);
	if (plan->timeout >= 0)
		m.end_at = rmq_now() + plan->timeout;
	progress_start(!plan->dry_run || progress_beside_output());
	rate_start(&m.rate, plan->rate);
	intake_open(&m);
	config = connect_config(program);
	m.to = open_target(plan, config, target);
	open_source(&m, &config);
	m.to->source = m.from;
	loop_catch_end();
	return move_run(&m);
}
