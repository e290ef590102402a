/* SPDX-License-Identifier: MIT */
/* See provision.h. */
#include <string.h>

#include "connect/connect.h"
#include "message/arguments.h"
#include "message/pause.h"
#include "settle/wear.h"
#include "worker/retry/policy.h"
#include "worker/retry/provision.h"

enum { CONNECT_MS = 10 * 1000 };
enum { CRASHES = 20 };	/* worker crashes that a message may cause before the broker dead-letters it */

/*
 * Sets the arguments of --retry-type=native.  The worker itself enforces --attempts, so the delivery limit is higher,
 * and only catches messages that crash workers.
 */
static void
set_native(struct rmq_table *table)
{
	const struct policy_options *o = &policy_options;

	arguments_suggest(table, "x-delayed-retry-type", "failed");
	arguments_suggest_number(table, "x-delayed-retry-min", o->delays[0]);
	arguments_suggest_number(table, "x-delayed-retry-max", o->delays[o->ndelays - 1]);
	arguments_suggest_number(table, "x-delivery-limit", o->attempts + CRASHES);
}

void
provision_work_arguments(struct rmq_table *table, const char *queue, const char *type)
{
	char dead[POLICY_NAME];

	policy_dead_name(queue, dead);
	arguments_suggest(table, "x-queue-type", type);
	arguments_suggest(table, "x-dead-letter-exchange", "");
	arguments_suggest(table, "x-dead-letter-routing-key", dead);
	if (strcmp(type, "quorum") == 0) {
		if (wear_limit_stated())
			arguments_suggest_number(table, "x-delivery-limit", wear_limit());
		if (policy_native())
			set_native(table);
		arguments_suggest_number(table, "x-delivery-limit", CRASHES);
		arguments_suggest_safe_dead_lettering(table);
	}
}

struct rmq *
provision_connect(const struct rmq_config *config)
{
	struct rmq_config own = *config;

	own.first_limit = own.retry_limit = config->first_limit > CONNECT_MS ? config->first_limit : CONNECT_MS;
	own.fail_at_limit = true;
	own.keep_trying = false;
	own.advice.refused = NULL;
	return connect_open(&own);
}

bool
provision_names_fit(const char *queue)
{
	char name[POLICY_NAME];
	bool fit = policy_dead_name(queue, name);
	int64_t delay;

	for (size_t i = 0; fit && (delay = policy_queued_delay(i)) != POLICY_DEAD; i++)
		fit = retry_name(queue, delay, false, name);
	return fit;
}

/*
 * Declares the dead-letter queue or a classic delay queue.  With reject-publish, the max-length of a policy refuses new
 * messages instead of dropping old ones.
 *
 * Copies need the write permission on the default exchange.  The broker checks that for a dead-letter exchange before
 * it refuses an invalid TTL, so such a declaration tests the permission without publishing or creating anything.
 * It does so only for a queue that is missing.
 */
static void
declare_holding(const struct provision *p, int64_t delay, bool classic)
{
	struct rmq_table *table = arguments_new(NULL);
	bool is_named = p->step == PROVISION_DEAD && policy_options.dead_queue != NULL;
	char name[POLICY_NAME];

	if (delay == POLICY_DEAD)
		policy_dead_name(p->queue, name);
	else
		retry_name(p->queue, delay, classic, name);
	arguments_set(table, "x-queue-type", classic ? "classic" : "quorum");
	if (!classic)
		arguments_suggest_number(table, "x-delivery-limit", 1000000);
	if (!p->drops_head)
		arguments_set(table, "x-overflow", "reject-publish");
	if (p->step == PROVISION_PERMISSION) {
		strlcpy(name, p->missing, sizeof name);
		arguments_set(table, "x-dead-letter-exchange", "");
		arguments_set(table, "x-message-ttl", "permission-check");
	}
	rmq_declare_queue(p->mq, &(struct rmq_queue){
	    .name = name, .declare = is_named ? RMQ_FIND_OR_MAKE : RMQ_MAKE, .arguments = table });
	rmq_table_free(table);
}

static void
declare_retry_queues(struct provision *p)
{
	char name[POLICY_NAME];
	int64_t delay;

	for (size_t i = 0; (delay = policy_queued_delay(i)) != POLICY_DEAD; i++)
		if (p->classic)
			declare_holding(p, delay, true);
		else if (retry_name(p->queue, delay, false, name))
			pause_declare(p->mq, &(struct pause){
			    .queue = name, .ms = delay, .exchange = "", .routing_key = p->queue });
}

static void
open_session(struct provision *p)
{
	rmq_free(p->mq);
	p->mq = p->for_own_use ? provision_connect(p->config) : connect_open(p->config);
	if (p->step == PROVISION_RETRY)
		declare_retry_queues(p);
	else
		declare_holding(p, POLICY_DEAD, p->classic && !p->quorum_dead);
}

void
provision_start(struct provision *p, const struct rmq_config *config, const char *queue, const struct rmq *broker,
    const char *missing)
{
	bool for_own_use = missing != NULL;

	*p = (struct provision){ .config = config, .queue = queue, .old_broker = !policy_quorum_works(broker),
	    .for_own_use = for_own_use, .step = for_own_use ? PROVISION_PERMISSION : PROVISION_DEAD };
	strlcpy(p->missing, for_own_use ? missing : "", sizeof p->missing);
	p->classic = policy_options.retry_type == RETRY_CLASSIC ||
	    (p->old_broker && policy_options.retry_type == RETRY_DEFAULT);
	open_session(p);
}

/* Adopts a setting of the existing dead-letter queue, if some release could have declared it.  True if it did. */
static bool
adopt_existing(struct provision *p, const struct rmq_refusal *r)
{
	if (!p->drops_head && rmq_refusal_differs(r, "x-overflow"))
		return p->drops_head = true;
	if (!p->classic && policy_options.retry_type == RETRY_DEFAULT && rmq_refusal_differs(r, "x-queue-type"))
		return p->classic = true;
	if (p->classic && p->old_broker && !p->quorum_dead && rmq_refusal_differs(r, "x-queue-type"))
		return p->quorum_dead = true;
	return false;
}

/* Moves to the next step after a session has ended.  Returns true if another session is needed. */
static bool
advance(struct provision *p)
{
	const struct rmq_error *e = rmq_error(p->mq);

	if (p->step == PROVISION_PERMISSION) {
		p->step = policy_options.dead_queue != NULL ? PROVISION_RETRY : PROVISION_DEAD;
		return e->refusal.kind != RMQ_REFUSAL_DEFAULT_EXCHANGE && e->status != RMQ_UNAVAILABLE;
	}
	if (p->step == PROVISION_DEAD && adopt_existing(p, &e->refusal))
		return true;
	if (p->step == PROVISION_RETRY ||
	    (rmq_failed(p->mq) && !(p->for_own_use && e->refusal.kind == RMQ_REFUSAL_INEQUIVALENT)))
		return false;
	p->step = PROVISION_RETRY;
	return policy_queued_delay(0) != POLICY_DEAD;
}

bool
provision_run(struct provision *p)
{
	struct rmq_event e = { 0 };

	while (e.type != RMQ_CLOSED && rmq_next(p->mq, &e))
		if (e.type == RMQ_READY)
			rmq_close(p->mq);
	if (e.type != RMQ_CLOSED && !rmq_failed(p->mq))
		return false;
	if (advance(p)) {
		open_session(p);
		return false;
	}
	p->error = *rmq_error(p->mq);
	rmq_free(p->mq);
	p->mq = NULL;
	return true;
}
