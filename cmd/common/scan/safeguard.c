/* SPDX-License-Identifier: MIT */
/* See scan/safeguard.h. */
#include <sys/param.h>

#include <inttypes.h>
#include <stdlib.h>

#include "connect/connect.h"
#include "loop/loop.h"
#include "scan/recount.h"
#include "scan/safeguard.h"
#include "scan/transit.h"
#include "settle/rescue.h"
#include "tool/memory.h"
#include "tool/plural.h"
#include "tool/tool.h"

enum { MAX_COUNTING_MS = 60000 };	/* for a queue that does not answer */

/* What is at risk in one queue. */
struct risk {
	struct rescue	 ahead;
	struct recount	 recount;
	enum recount_result result;
	uint64_t	 messages;	/* that were given to `ahead', even if it has failed */
	bool		 has_copies;	/* some of them are to be copied */
	int64_t		 top_count;	/* the highest delivery count among the others */
	uint64_t	 at_top;	/* how many have it; a delivery limit drops all of them or none */
	bool		 interrupted;	/* the connection was lost, so no count can tell their fate */
};

struct safeguard {
	const struct scan_config *config;
	struct rmq	*mq;
	const struct browse *browse;
	struct unsettled *unsettled;
	struct rmq_config session;	/* of `counter' */
	struct rmq	*counter;	/* counts the queues after the scan's session is closed; or NULL */
	bool		 counter_is_ready;
	int64_t		 give_up_at;	/* on those counts */
	struct rescue	*lost;		/* the exhausted messages of lost connections, by the consumer's number */
	size_t		 nlost;
	struct transit	 transit;
	size_t		 largest;	/* body that was written ahead */
	bool		 saw_exhausted;
	bool		 is_counting;	/* safeguard_count_before() has begun on this connection */
	struct risk	 risks[];	/* indexed by the consumer's number */
};

struct safeguard *
safeguard_new(const struct scan_config *config, struct rmq *mq, const struct rmq_config *session,
    const struct browse *browse, struct unsettled *unsettled)
{
	struct safeguard *g = tool_allocated(calloc(1, sizeof *g + config->nqueues * sizeof *g->risks));

	*g = (struct safeguard){ config, mq, browse, unsettled, *session, .transit = { mq, unsettled } };
	g->session.keep_trying = false;
	for (unsigned i = 0; i < config->nqueues; i++)
		g->risks[i].recount = (struct recount){ config->queues[i], i };
	return g;
}

/* Deletes the file, and forgets what was in it. */
static void
dismiss(struct risk *r)
{
	rescue_remove(&r->ahead);
	*r = (struct risk){ .ahead = r->ahead, .recount = r->recount };
}

void
safeguard_delivered(struct safeguard *g, const struct rmq_delivery *d, const char *queue)
{
	const struct held_message *m = unsettled_find(g->unsettled, d->tag);
	struct risk *r = d->consumer < g->config->nqueues ? &g->risks[d->consumer] : NULL;

	g->saw_exhausted |= m != NULL && m->exhausted;
	if (r != NULL && r->interrupted && !r->has_copies && wear_count(g->mq, d) > r->top_count)
		dismiss(r);
	if (d->consumer < g->nlost && rescue_is_needless(&g->lost[d->consumer], g->mq, d)) {
		tool_warn("queue '%s' has kept the messages of the lost connection, so their backup is deleted", queue);
		rescue_remove(&g->lost[d->consumer]);
	}
}

static struct risk *
write_ahead(struct safeguard *g, const struct rmq_delivery *d)
{
	struct risk *r = &g->risks[d->consumer];

	if (r->messages++ == 0)
		r->recount.held_at = rmq_now();
	g->largest = MAX(g->largest, d->body.len);
	if (!r->ahead.failed)
		rescue_add(&r->ahead, g->mq, d, r->recount.queue);
	return r;
}

static void
write_copy_ahead(struct held_message *m, void *safeguard)
{
	struct safeguard *g = safeguard;

	if (!m->needs_copy || m->written_ahead || m->delivery.consumer >= g->config->nqueues)
		return;
	m->written_ahead = true;
	write_ahead(g, &m->delivery)->has_copies = true;
}

static void
write_redelivery_ahead(struct safeguard *g, const struct rmq_delivery *d)
{
	struct risk *r;
	int64_t count;

	if (d->consumer >= g->config->nqueues || wear_limit_stated() || !wear_is_counted(g->mq, d) ||
	    notices_is_exempt(unsettled_notices(g->unsettled), d, g->config->queues[d->consumer]))
		return;
	r = write_ahead(g, d);
	if ((count = wear_count(g->mq, d)) > r->top_count) {
		r->top_count = count;
		r->at_top = 0;
	}
	r->at_top += count == r->top_count;
}

void
safeguard_hold(struct safeguard *g, uint64_t tag, const struct rmq_delivery *d)
{
	struct held_message *m = unsettled_find(g->unsettled, tag);

	if (m != NULL && (m->exhausted || g->is_counting))
		write_copy_ahead(m, g);
	else if (m == NULL && d != NULL)
		write_redelivery_ahead(g, d);
}

/* A part of the messages is of little use, and takes the space that an exact backup may need. */
void
safeguard_sync(struct safeguard *g)
{
	for (size_t i = 0; i < g->config->nqueues; i++) {
		struct rescue *ahead = &g->risks[i].ahead;

		if (!rescue_commit(ahead) && ahead->failed)
			rescue_remove(ahead);
	}
	if (g->saw_exhausted && g->config->nqueues > 0)
		transit_sync(&g->transit);
}

bool
safeguard_event(struct safeguard *g, const struct rmq_event *e)
{
	for (unsigned i = 0; g->is_counting && i < g->config->nqueues; i++)
		if (recount_event_before(&g->risks[i].recount, g->mq, e, browse_progress(g->browse, i).length))
			return true;
	return false;
}

static struct rescue *
lost_of(struct safeguard *g, unsigned consumer)
{
	if (consumer >= g->nlost && (g->lost = reallocarray(g->lost, consumer + 1, sizeof *g->lost)) == NULL)
		tool_fail(EX_OSERR, "cannot keep a message: out of memory");
	while (g->nlost <= consumer)
		g->lost[g->nlost++] = (struct rescue){ 0 };
	return &g->lost[consumer];
}

static void
save_if_exhausted(struct held_message *m, void *safeguard)
{
	struct safeguard *g = safeguard;

	if (m->exhausted && !m->given_up)
		rescue_add(lost_of(g, m->delivery.consumer), g->mq, &m->delivery, m->queue);
}

/* What was written ahead stays if no exact backup has replaced it, and a requeue or a copy may have dropped some. */
void
safeguard_lost(struct safeguard *g)
{
	bool has_failed = false;

	unsettled_each(g->unsettled, save_if_exhausted, g);
	for (unsigned i = 0; i < MAX(g->nlost, g->config->nqueues); i++) {
		struct rescue *lost = lost_of(g, i);
		struct risk *r = i < g->config->nqueues ? &g->risks[i] : NULL;
		bool is_replaced = rescue_commit(lost);

		has_failed |= lost->failed;
		if (is_replaced)
			rescue_advise(lost, unsettled_notices(g->unsettled)->took);
		if (r == NULL || r->messages == 0 || r->result != RECOUNT_PENDING)
			continue;
		if (!is_replaced && (r->at_top > 0 || lost->failed || g->is_counting))
			r->interrupted = true;
		else
			dismiss(r);
	}
	transit_end(&g->transit, has_failed);
}

static const char *
queue_if_exhausted(const struct held_message *m)
{
	return m != NULL && m->exhausted && m->needs_copy ? m->queue : NULL;
}

const char *
safeguard_exhausted(const struct safeguard *g, uint64_t tag)
{
	return queue_if_exhausted(unsettled_find(g->unsettled, tag));
}

static void
find_exhausted(struct held_message *m, void *result)
{
	const char **queue = result;

	if (*queue == NULL)
		*queue = queue_if_exhausted(m);
}

const char *
safeguard_any_exhausted(const struct safeguard *g)
{
	const char *queue = NULL;

	unsettled_each(g->unsettled, find_exhausted, &queue);
	return queue;
}

bool
safeguard_saw_exhausted(const struct safeguard *g)
{
	return g->saw_exhausted;
}

/* Failed copies have a backup of their own, and explain what is missing. */
static bool
needs_count(const struct safeguard *g, const struct risk *r)
{
	return r->messages > 0 && !r->interrupted && r->result == RECOUNT_PENDING &&
	    !copies_failed_for(unsettled_copies(g->unsettled), r->recount.consumer);
}

bool
safeguard_count_before(struct safeguard *g)
{
	bool done = true;

	if (!g->is_counting)
		unsettled_each(g->unsettled, write_copy_ahead, g);
	g->is_counting = true;
	safeguard_sync(g);
	for (size_t i = 0; i < g->config->nqueues; i++)
		if (needs_count(g, &g->risks[i]) && !recount_before(&g->risks[i].recount, g->mq))
			done = false;
	return done;
}

bool
safeguard_needs_count(const struct safeguard *g)
{
	for (size_t i = 0; i < g->config->nqueues; i++)
		if (needs_count(g, &g->risks[i]))
			return true;
	return false;
}

static void
take_counts(struct safeguard *g)
{
	struct rmq_event e;

	while (rmq_next(g->counter, &e)) {
		g->counter_is_ready |= e.type == RMQ_READY;
		for (size_t i = 0; i < g->config->nqueues; i++)
			recount_event_after(&g->risks[i].recount, g->counter, &e);
	}
	for (size_t i = 0; g->counter_is_ready && !rmq_failed(g->counter) && i < g->config->nqueues; i++) {
		struct risk *r = &g->risks[i];

		if (needs_count(g, r))
			r->result = recount_after(&r->recount, g->counter, r->has_copies ? 1 : r->at_top);
		if (r->result == RECOUNT_NO_LOSS)
			dismiss(r);
	}
}

bool
safeguard_count_after(struct safeguard *g)
{
	if (g->counter == NULL) {
		g->counter = connect_open(&g->session);
		g->give_up_at = rmq_now() + MAX_COUNTING_MS;
	}
	take_counts(g);
	if (!safeguard_needs_count(g))
		loop_goodbye(g->counter);
	else if (rmq_failed(g->counter) || rmq_now() >= g->give_up_at)
		tool_warn("cannot tell whether the scan has lost messages: %s",
		    rmq_failed(g->counter) ? rmq_error(g->counter)->text : "the broker did not answer in time");
	else
		return false;
	return true;
}

struct rmq *
safeguard_session(const struct safeguard *g)
{
	return g->counter;
}

int64_t
safeguard_counted_at(const struct safeguard *g)
{
	int64_t at = 0;

	for (size_t i = 0; i < g->config->nqueues; i++)
		at = MAX(at, g->risks[i].recount.asked_at);
	return at;
}

int64_t
safeguard_deadline(const struct safeguard *g)
{
	int64_t deadline = g->give_up_at;

	for (size_t i = 0; i < g->config->nqueues; i++)
		if (needs_count(g, &g->risks[i]))
			deadline = loop_earlier(deadline, recount_deadline(&g->risks[i].recount));
	return deadline;
}

/*
 * A lost connection drops what is on its way, with no backup, so a scan at most doubles what it has put at risk.  At a
 * limit of 0, the copies would need copies.  Making room also takes a message from each other queue, so it would never
 * end if the copies of those keep failing.
 */
bool
safeguard_may_take_all(const struct safeguard *g, unsigned consumer)
{
	const struct risk *r = &g->risks[consumer];
	const struct recount *c = &r->recount;

	if (!g->saw_exhausted || wear_limit() <= 0 || !r->has_copies || 2 * c->unread > c->before ||
	    copies_errors(unsettled_copies(g->unsettled)).not_copied)
		return false;
	return c->before <= UINT16_MAX &&
	    !memory_is_full(MEMORY_BACKLOG, (size_t)MIN(c->before * g->largest, SIZE_MAX));
}

/* A limit in bytes drops the unread messages before any copy, so the backup may hold none of those that are missing. */
static void
report_loss(struct risk *r)
{
	const struct recount *c = &r->recount;
	uint64_t missing = c->before - c->after;

	tool_warn("queue '%s' has only %" PRIu64 " of %" PRIu64 " message%s left: unless the others have expired or "
	    "were consumed, %s%s", c->queue, c->after, c->before, plural(c->before), r->has_copies ?
	    "a limit in bytes has dropped them for the copies, which are larger; raise that limit first" :
	    "its delivery limit has dropped them, as each scan counts against it; state that limit with "
	    "--delivery-limit",
	    r->has_copies && r->messages < c->before ? "; messages that the scan did not copy are in no backup" : "");
	if (!r->has_copies)
		rescue_keep_highest(&r->ahead, missing);
	else if (missing <= c->unread)
		rescue_remove(&r->ahead);
}

/* The advice for a backup is to compare a queue's length with the earlier one, which the user may not know. */
static void
report_length(const struct safeguard *g, unsigned queue)
{
	int64_t length = browse_progress(g->browse, queue).length;

	if (length > 0)
		tool_warn("queue '%s' had %" PRId64 " message%s when the scan began", g->config->queues[queue], length,
		    plural((uint64_t)length));
}

/* Returns true if a file stays, or could not be written. */
static bool
finish_lost(struct safeguard *g, bool took)
{
	bool in_doubt = false;

	for (size_t i = 0; i < g->nlost; i++) {
		struct rescue *lost = &g->lost[i];

		in_doubt = in_doubt || lost->saved > 0 || lost->failed;
		if (tool_has_terminal())	/* a pager's screen has hidden what was said at the time */
			rescue_advise(lost, took);
		rescue_close(lost);
	}
	free(g->lost);
	return in_doubt;
}

bool
safeguard_finish(struct safeguard *g)
{
	const struct copies *copies = unsettled_copies(g->unsettled);
	bool took = unsettled_notices(g->unsettled)->took;
	bool in_doubt = finish_lost(g, took) || copies_errors(copies).not_copied;

	safeguard_sync(g);
	transit_end(&g->transit, copies_errors(copies).not_saved);
	rmq_free(g->counter);
	for (unsigned i = 0; i < g->config->nqueues; i++) {
		struct risk *r = &g->risks[i];

		if (copies_failed_for(copies, i) && !copies_errors(copies).not_saved)
			dismiss(r);
		if (r->result == RECOUNT_LOSS)
			report_loss(r);
		else if (copies_failed_for(copies, i) || r->ahead.saved > 0)
			report_length(g, i);
		rescue_advise(&r->ahead, took);
		in_doubt = in_doubt || r->messages > 0;
		rescue_close(&r->ahead);
	}
	free(g);
	return in_doubt;
}
