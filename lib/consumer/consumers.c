/* SPDX-License-Identifier: MIT */
/* See consumers.h. */
#include <stdlib.h>
#include <string.h>

#include "consumer/consumers.h"

enum { ACK_MS = 1000 };	/* the time allowed for an ack to reach its queue, before a basic.get follows */

struct consumers {
	struct consumer_context context;
	struct consumer	**list;
	size_t		 count;
	size_t		 first;			/* the consumer that subscribes first */
	enum { RUNNING, STOPPING, STOPPED } phase;
	bool		 progressed;		/* see consumers_progressed() */
	size_t		 checked;		/* the consumer that the last idle check examined */
	int64_t		 checked_at;
	int64_t		 changed_at;		/* see rmq_prefetch_changed_at() */
	int64_t		 unsettled_at;		/* when some delivery was last seen unacknowledged */
};

struct consumers *
consumers_new(const struct consumer_host *host)
{
	struct consumers *all = calloc(1, sizeof *all);

	if (all != NULL)
		all->context.host = *host;
	return all;
}

void
consumers_free(struct consumers *all)
{
	if (all == NULL)
		return;
	for (size_t i = 0; i < all->count; i++)
		consumer_free(all->list[i]);
	ledger_free(all->context.ledger);
	settler_reset(&all->context.settler);
	free(all->list);
	free(all);
}

bool
consumers_add(struct consumers *all, const struct rmq_consumer *config)
{
	struct consumer **list = reallocarray(all->list, all->count + 1, sizeof(struct consumer *));

	if (list == NULL)
		return false;
	all->list = list;
	if ((all->context.ledger == NULL && (all->context.ledger = ledger_new()) == NULL) ||
	    (list[all->count] = consumer_new(&all->context, config, (unsigned)all->count)) == NULL)
		return false;
	if (all->phase != RUNNING)
		consumer_set_goal(list[all->count], CONSUMER_PAUSE);
	all->count++;
	return true;
}

struct consumer *
consumers_at(const struct consumers *all, size_t number)
{
	return number < all->count ? all->list[number] : NULL;
}

struct consumer *
consumers_match(const struct consumers *all, struct rmq_bytes tag, unsigned *serial)
{
	const char *text = tag.data;
	size_t number = 0;

	for (size_t i = 1; i < tag.len && text[i] >= '0' && text[i] <= '9' && number < all->count; i++)
		number = 10 * number + (size_t)(text[i] - '0');
	return number < all->count && consumer_match(all->list[number], tag, serial) ? all->list[number] : NULL;
}

struct consumer *
consumers_of_queue(const struct consumers *all, const char *queue)
{
	for (size_t i = 0; i < all->count; i++) {
		struct consumer_status status = consumer_status(all->list[i]);

		if (status.running && strcmp(status.queue, queue) == 0)
			return all->list[i];
	}
	return NULL;
}

const struct ledger *
consumers_ledger(const struct consumers *all)
{
	return all->context.ledger;
}

/* A refused subscription closes the channel and requeues earlier deliveries, so those that may be refused go first. */
void
consumers_subscribe(struct consumers *all)
{
	for (size_t i = 0; i < all->count; i++)
		if (consumer_status(all->list[i]).probes)
			consumer_subscribe(all->list[i]);
	for (size_t i = 0; i < all->count; i++)
		consumer_subscribe(all->list[(all->first + i) % all->count]);
}

static void
set_goal(struct consumers *all, enum consumer_goal goal)
{
	all->phase = goal == CONSUMER_RUN ? RUNNING : STOPPING;
	for (size_t i = 0; i < all->count; i++)
		consumer_set_goal(all->list[i], goal);
}

void
consumers_stop(struct consumers *all)
{
	if (all->phase == RUNNING)
		set_goal(all, CONSUMER_PAUSE);
}

bool
consumers_resume(struct consumers *all)
{
	if (all->phase != STOPPED)
		return false;
	set_goal(all, CONSUMER_RUN);
	return true;
}

bool
consumers_stopping(const struct consumers *all)
{
	return all->phase != RUNNING;
}

bool
consumers_defer(const struct consumers *all)
{
	for (size_t i = 0; i < all->count; i++)
		if (consumer_defers(all->list[i]))
			return true;
	return false;
}

void
consumers_run(struct consumers *all, enum consumer_turn turn)
{
	const struct consumer_host *host = &all->context.host;
	bool stopped = all->phase == STOPPING, changing = false;

	for (size_t i = 0; i < all->count; i++) {
		consumer_run(all->list[i], turn);
		stopped = stopped && consumer_status(all->list[i]).stopped;
		changing = changing || consumer_is_changing(all->list[i]);
	}
	if (changing || all->changed_at < 0)
		all->changed_at = changing ? -1 : rmq_now();
	if (turn == TURN_LAST || !consumers_defer(all))
		settler_release(&all->context.settler, host);
	if (stopped) {
		all->phase = STOPPED;
		host->report(host->mq, RMQ_STOPPED);
	}
}

int64_t
consumers_deadline(const struct consumers *all, enum consumer_turn turn)
{
	int64_t close_at = all->context.settler.close_at, deadline = NO_DEADLINE, when;

	if (turn == TURN_LAST)
		return close_at != 0 && rmq_now() < close_at ? close_at : NO_DEADLINE;
	for (size_t i = 0; i < all->count; i++)
		if ((when = consumer_deadline(all->list[i], turn)) < deadline)
			deadline = when;
	return deadline;
}

/* A scan makes no progress while it holds an earlier message, because each loss counts against that one. */
bool
consumers_settle(struct consumers *all, const struct settlement *s)
{
	struct consumer_context *c = &all->context;

	if (c->ledger != NULL) {
		bool holds = !all->progressed && !s->multiple && consumer_status(all->list[0]).browses &&
		    ledger_through(c->ledger, 1, UINT64_MAX) < s->tag;

		all->progressed |= ledger_settled(c->ledger, s->tag, s->multiple, s->requeue) && !holds;
	}
	return settler_send(&c->settler, &c->host, s, c->settler.deferred.len > 0 || consumers_defer(all));
}

void
consumers_released(struct consumers *all, uint64_t through)
{
	ledger_settled(all->context.ledger, through, true, true);
}

bool
consumers_progressed(const struct consumers *all)
{
	return all->progressed;
}

int64_t
consumers_settled_at(const struct consumers *all)
{
	return all->context.settler.settled_at;
}

int64_t
consumers_changed_at(const struct consumers *all)
{
	return all->changed_at;
}

void
consumers_isolate(struct consumers *all, bool on)
{
	all->context.isolates = on;
}

void
consumers_owe_nothing(struct consumers *all)
{
	for (size_t i = 0; i < all->count; i++)
		consumer_owe_nothing(all->list[i]);
}

bool
consumers_may_close(struct consumers *all, bool linger)
{
	return settler_may_close(&all->context.settler, &all->context.host, linger);
}

/* With pipelined subscriptions, the broker may refuse a later queue before it has answered for an earlier one. */
struct consumer *
consumers_refused(struct consumers *all, struct consumer *asked, const struct refusal *r)
{
	size_t meant = 0;

	for (size_t i = 0; i < all->count; i++)
		if (all->list[i] == asked)
			meant = i;
	for (size_t i = 0; i < all->count && !refusal_names_queue(r, consumer_status(asked).queue); i++)
		if (refusal_names_queue(r, consumer_status(all->list[i]).queue))
			asked = all->list[meant = i];
	if (!consumer_status(asked).probes)
		all->first = meant;
	return asked;
}

void
consumers_limited(struct consumers *all)
{
	all->context.consumer_limit = true;
}

void
consumers_replies_exceeded(struct consumers *all)
{
	gets_exceeded(&all->context.gets);
}

void
consumers_reset(struct consumers *all, bool connection_lost)
{
	struct consumer_context *c = &all->context;

	if (c->ledger != NULL && !ledger_void(c->ledger, connection_lost))
		c->host.no_memory(c->host.mq);
	settler_reset(&c->settler);
	gets_reset(&c->gets);
	all->progressed = false;
	for (size_t i = 0; i < all->count; i++)
		consumer_reset(all->list[i], connection_lost);
}

int64_t
consumers_idle_deadline(const struct consumers *all, int64_t active_at)
{
	if (all->count == 0 || all->phase != RUNNING)
		return NO_DEADLINE;
	return (active_at > all->checked_at ? active_at : all->checked_at) + IDLE_INTERVAL_MS;
}

static void
inspect(struct consumers *all)
{
	consumer_inspect(all->list[all->checked], rmq_now() - all->unsettled_at >= ACK_MS);
}

void
consumers_probe_type(struct consumers *all, size_t number)
{
	if (number >= all->count || !consumer_status(all->list[number]).needs_type)
		return;
	all->checked = number;
	inspect(all);
}

/* The queues are checked in turn, but one whose check has failed is checked again. */
void
consumers_check_idle(struct consumers *all, int64_t now, int64_t due, bool possible)
{
	size_t skip;

	if (all->count > 0 && ledger_count(all->context.ledger) > 0)
		all->unsettled_at = now;
	if (now < due)
		return;
	skip = all->checked_at != 0 && !consumer_status(all->list[all->checked]).suspect;
	all->checked_at = now;
	for (size_t i = 0; i < all->count && possible; i++) {
		size_t number = (all->checked + skip + i) % all->count;

		if (consumer_status(all->list[number]).inspectable) {
			all->checked = number;
			inspect(all);
			return;
		}
	}
}

enum idle_verdict
consumers_inspected(struct consumers *all, const struct inspect_result *r)
{
	enum idle_verdict verdict = IDLE_PASSED;

	if (all->phase == RUNNING && (verdict = consumer_inspected(all->list[all->checked], r)) == IDLE_PROBED)
		inspect(all);
	return verdict;
}
