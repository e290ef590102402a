/* SPDX-License-Identifier: MIT */
/* See settle/safeguard.h. */
#include <sys/param.h>

#include <inttypes.h>
#include <stdlib.h>

#include "loop/loop.h"
#include "settle/recount.h"
#include "settle/rescue.h"
#include "settle/safeguard.h"
#include "tool/memory.h"
#include "tool/plural.h"
#include "tool/tool.h"

/* What is at risk in one queue. */
struct risk {
	struct rescue	 ahead;
	struct recount	 recount;
	enum recount_result result;
	uint64_t	 messages;	/* that were given to `ahead', even if it has failed */
	bool		 has_copies;	/* some of them are to be copied */
	int64_t		 top_count;	/* the highest delivery count among the others */
	uint64_t	 at_top;	/* how many have it; a delivery limit drops all of them or none */
	bool		 interrupted;	/* a lost connection has requeued those, and none has come back yet */
};

struct safeguard {
	const struct browse_config *config;
	struct rmq	*mq;
	const struct browse *browse;
	struct unsettled *unsettled;
	struct rescue	 lost;		/* the exhausted messages of lost connections */
	size_t		 largest;	/* body that was written ahead */
	bool		 saw_exhausted;
	bool		 is_counting;	/* safeguard_count_before() has begun on this connection */
	struct risk	 risks[];	/* indexed by the consumer's number */
};

struct safeguard *
safeguard_new(const struct browse_config *config, struct rmq *mq, const struct browse *browse,
    struct unsettled *unsettled)
{
	struct safeguard *g = calloc(1, sizeof *g + config->nqueues * sizeof *g->risks);

	if (g == NULL)
		tool_fail(EX_OSERR, "cannot keep a message: out of memory");
	*g = (struct safeguard){ config, mq, browse, unsettled };
	for (unsigned i = 0; i < config->nqueues; i++)
		g->risks[i].recount = (struct recount){ mq, config->queues[i], i };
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
	if (r != NULL && r->interrupted && wear_count(g->mq, d) > r->top_count)
		dismiss(r);
	if (rescue_is_needless(&g->lost, g->mq, d, queue)) {
		tool_warn("queue '%s' has kept the messages of the lost connection, so their backup is deleted", queue);
		rescue_remove(&g->lost);
	}
}

static struct risk *
write_ahead(struct safeguard *g, const struct rmq_delivery *d)
{
	struct risk *r = &g->risks[d->consumer];

	r->messages++;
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
}

bool
safeguard_event(struct safeguard *g, const struct rmq_event *e)
{
	for (unsigned i = 0; g->is_counting && i < g->config->nqueues; i++)
		if (recount_event(&g->risks[i].recount, e, browse_progress(g->browse, i).length))
			return true;
	return false;
}

static void
save_if_exhausted(struct held_message *m, void *safeguard)
{
	struct safeguard *g = safeguard;

	if (m->exhausted && !m->given_up)
		rescue_add(&g->lost, g->mq, &m->delivery, m->queue);
}

void
safeguard_lost(struct safeguard *g)
{
	unsettled_each(g->unsettled, save_if_exhausted, g);
	if (rescue_commit(&g->lost))
		rescue_advise(&g->lost, unsettled_notices(g->unsettled)->took);
	for (size_t i = 0; i < g->config->nqueues; i++) {
		struct risk *r = &g->risks[i];

		if (r->result != RECOUNT_PENDING)
			continue;
		if (r->at_top > 0 || g->lost.failed)
			r->interrupted = r->messages > 0;
		else
			dismiss(r);
	}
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

static bool
needs_count(const struct risk *r)
{
	return r->messages > 0 && !r->interrupted && r->result == RECOUNT_PENDING;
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
		if (needs_count(&g->risks[i]) && !recount_before(&g->risks[i].recount))
			done = false;
	return done;
}

bool
safeguard_count_after(struct safeguard *g)
{
	bool done = true;

	for (size_t i = 0; i < g->config->nqueues; i++) {
		struct risk *r = &g->risks[i];

		if (!needs_count(r))
			continue;
		r->result = recount_after(&r->recount, r->has_copies ? 1 : r->at_top);
		if (r->result == RECOUNT_NO_LOSS)
			dismiss(r);
		done = done && !needs_count(r);
	}
	return done;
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
	int64_t deadline = -1;

	for (size_t i = 0; i < g->config->nqueues; i++)
		if (needs_count(&g->risks[i]))
			deadline = loop_earlier(deadline, recount_deadline(&g->risks[i].recount));
	return deadline;
}

/*
 * A lost connection drops what is on its way, with no backup, so a scan at most doubles what it has put at risk.  At a
 * limit of 0, the copies would need copies.
 */
bool
safeguard_may_take_all(const struct safeguard *g)
{
	uint64_t all = 0, unread = 0;

	for (size_t i = 0; i < g->config->nqueues; i++) {
		all += g->risks[i].recount.before;
		unread += g->risks[i].recount.unread;
	}
	return g->saw_exhausted && wear_limit() > 0 && all > 0 && 2 * unread <= all && all <= UINT16_MAX &&
	    !memory_is_full(MEMORY_BACKLOG, (size_t)MIN(all * g->largest, SIZE_MAX));
}

/* A limit in bytes drops the unread messages before any copy, so the backup may hold none of those that are missing. */
static void
report_loss(struct risk *r)
{
	const struct recount *c = &r->recount;
	uint64_t missing = c->before - c->after;

	tool_warn("queue '%s' has only %" PRIu64 " of %" PRIu64 " message%s left: %s%s", c->queue, c->after, c->before,
	    plural(c->before), r->has_copies ?
	    "a limit in bytes drops the oldest for the copies, which are larger; raise that limit first" :
	    "each scan counts against its delivery limit; state that limit with --delivery-limit",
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

bool
safeguard_finish(struct safeguard *g)
{
	const struct copies_errors errors = copies_errors(unsettled_copies(g->unsettled));
	bool took = unsettled_notices(g->unsettled)->took;
	bool in_doubt = errors.not_copied || g->lost.saved > 0 || g->lost.failed;

	safeguard_sync(g);
	if (tool_has_terminal())	/* a pager's screen has hidden what was said at a lost connection */
		rescue_advise(&g->lost, took);
	for (unsigned i = 0; i < g->config->nqueues; i++) {
		struct risk *r = &g->risks[i];

		if (errors.not_copied && !errors.not_saved && r->has_copies)
			dismiss(r);
		if (r->result == RECOUNT_LOSS)
			report_loss(r);
		else if (errors.not_copied || r->ahead.saved > 0)
			report_length(g, i);
		rescue_advise(&r->ahead, took);
		in_doubt = in_doubt || r->messages > 0;
		rescue_close(&r->ahead);
	}
	rescue_close(&g->lost);
	free(g);
	return in_doubt;
}
