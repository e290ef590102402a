/* SPDX-License-Identifier: MIT */
/* See peek.h. */
#include <inttypes.h>
#include <stdlib.h>

#include "consume/peek.h"
#include "consume/summary.h"
#include "tool/plural.h"
#include "tool/tool.h"

enum { MAX_RESTARTS = 3 };

struct peek_source {
	uint64_t	 admitted;	/* deliveries accepted on this connection */
	uint64_t	 dropped;	/* admitted deliveries that were acked and do not count toward the limit */
	uint64_t	 credited;	/* admitted deliveries that were acked and count toward the limit */
	uint64_t	 examined;
	uint64_t	 most_lost;	/* the most deliveries that were accepted on any lost connection */
	uint32_t	 rest;		/* messages that remain in the queue beyond the peek's limit */
	bool		 owed;		/* a lost connection still holds messages */
};

struct peek {
	const struct consume *what;
	const struct consume_plan *plan;
	struct driver *driver;
	const struct stream *streams;
	unsigned	 restarts;	/* consecutive lost connections on which the peek got no further */
	struct peek_source sources[];
};

struct peek *
peek_new(const struct consume *what, const struct consume_plan *plan, struct driver *driver,
    const struct stream *streams)
{
	struct peek *p = tool_allocated(calloc(1, sizeof *p + what->nqueues * sizeof *p->sources));

	*p = (struct peek){ what, plan, driver, streams };
	return p;
}

bool
peek_admit(struct peek *p, const struct rmq_delivery *d)
{
	bool admitted = !p->plan->browses || driver_admit(p->driver, d, false);

	p->sources[d->consumer].admitted += admitted;
	return admitted;
}

void
peek_examined(struct peek *p, unsigned source)
{
	p->sources[source].examined++;
}

void
peek_ack(struct peek *p, const struct rmq_delivery *d)
{
	unsettled_ack_later(p->driver->unsettled, d->tag);
	p->sources[d->consumer].dropped++;
}

void
peek_credit(struct peek *p, const struct rmq_delivery *d)
{
	struct peek_source *s = &p->sources[d->consumer];

	if (summary_wanted() || p->plan->limit > UINT16_MAX) {
		peek_ack(p, d);
	} else if (s->credited + p->plan->prefetch < p->plan->limit) {
		unsettled_ack_later(p->driver->unsettled, d->tag);
		s->credited++;
	}
}

/*
 * A peek restarts after each lost connection.  Restarts are limited, or one slower than the consumer timeout never
 * ends.
 */
bool
peek_lost(struct peek *p)
{
	bool further = false;

	for (size_t i = 0; i < p->what->nqueues; i++) {
		struct peek_source *s = &p->sources[i];

		if (p->streams[i].offset < 0 && s->admitted > s->most_lost) {
			s->most_lost = s->admitted;
			further = true;
		}
		s->admitted = s->dropped = s->credited = s->examined = 0;
	}
	if (!p->plan->expects_stream && !driver_stopping(p->driver))
		p->restarts = further ? 1 : p->restarts + 1;
	return p->restarts < MAX_RESTARTS;
}

bool
peek_has_delivery(const struct peek *p, unsigned source)
{
	return p->sources[source].admitted > 0;
}

/* Once the scan is complete, any ready messages are later arrivals, which do not count. */
uint32_t
peek_remaining(const struct peek *p, unsigned source, uint32_t ready)
{
	struct scan_progress progress = driver_progress(p->driver, source);

	return progress.complete && p->sources[source].admitted < p->plan->limit ? 0 :
	    ready + (uint32_t)progress.surplus;
}

static bool
holds_limit(const struct peek *p, size_t source)
{
	return p->sources[source].admitted - p->sources[source].dropped >= p->plan->limit;
}

bool
peek_counted(struct peek *p, unsigned source, const struct rmq_event *count, enum empty_verdict verdict)
{
	struct peek_source *s = &p->sources[source];
	bool at_limit = holds_limit(p, source) && count->count == RMQ_COUNT_EXACT;

	s->rest = at_limit ? count->messages : 0;
	s->owed = verdict == EMPTY_OWED || (at_limit && rmq_window(p->driver->mq, source).owed > 0);
	return at_limit;
}

bool
peek_left_rest(const struct peek *p)
{
	for (size_t i = 0; i < p->what->nqueues; i++)
		if (p->sources[i].rest > 0)
			return true;
	return false;
}

/* Returns a queue that has not redelivered what a lost connection held, or NULL.  The broker may still hide that. */
static const char *
owing_queue(const struct peek *p)
{
	if (!p->driver->drained || p->plan->expects_stream)
		return NULL;
	for (size_t i = 0; i < p->what->nqueues; i++)
		if (p->sources[i].owed)
			return p->what->queues[i];
	return NULL;
}

bool
peek_was_interrupted(const struct peek *p)
{
	return p->restarts >= MAX_RESTARTS || owing_queue(p) != NULL;
}

static void
report_interrupted(const struct peek *p, const struct link *link)
{
	if (p->restarts >= MAX_RESTARTS)
		tool_warn("the peek is incomplete: it had to start over three times without progress: %s", link->lost);
	else
		tool_warn("the peek is incomplete: %s, and queue '%s' has not redelivered all messages; try again",
		    link->loss, owing_queue(p));
}

/* Whether the peek has reached its limit in a source that cannot tell how many messages are left. */
static bool
may_have_more(const struct peek *p, size_t source)
{
	const struct stream *stream = &p->streams[source];

	return stream->count != RMQ_COUNT_EXACT && !stream->at_end && holds_limit(p, source);
}

bool
peek_left_unseen(const struct peek *p)
{
	for (size_t i = 0; i < p->what->nqueues; i++)
		if (may_have_more(p, i) || stream_began_at_end(&p->streams[i], p->plan))
			return true;
	return peek_left_rest(p);
}

static void
report_unseen(const struct peek *p, size_t source)
{
	const char *lead = summary_wanted() ? "the counts are incomplete: " : "", *queue = p->what->queues[source];
	const char *advice = p->plan->limit_is_default ? "add --until-empty to examine all" :
	    "raise --prefetch to examine more";
	uint32_t rest = p->sources[source].rest;

	if (rest > 0)
		tool_warn("%squeue '%s' has %" PRIu32 " more message%s; %s", lead, queue, rest, plural(rest), advice);
	else if (may_have_more(p, source))
		tool_warn("%squeue '%s' may have more messages; %s", lead, queue, advice);
	else if (stream_began_at_end(&p->streams[source], p->plan))
		tool_warn("%squeue '%s' seems to be a stream; --offset=first reads it from the start", lead, queue);
}

static void
report_cut_short(const struct peek *p, unsigned source)
{
	int64_t length = driver_progress(p->driver, source).length;
	int64_t left = length - (int64_t)p->sources[source].examined;
	const char *queue = p->what->queues[source];

	if (length < 0)
		tool_warn("the peek ended early; queue '%s' may have more messages", queue);
	else if (left > 0)
		tool_warn("the peek ended early and left out %" PRId64 " message%s of queue '%s'", left,
		    plural((uint64_t)left), queue);
}

void
peek_report(const struct peek *p, const struct link *link, uint64_t taken, bool timed_out)
{
	bool alarmed = driver_is_alarmed(p->driver);

	if (peek_was_interrupted(p)) {
		report_interrupted(p, link);
		return;
	}
	if (timed_out || alarmed)
		for (unsigned i = 0; i < p->what->nqueues; i++)
			report_cut_short(p, i);
	if (alarmed)
		return;
	if (p->driver->drained)
		for (size_t i = 0; i < p->what->nqueues; i++)
			report_unseen(p, i);
	else if (summary_wanted())
		tool_warn("the counts may be incomplete: stopped after %" PRIu64 " message%s", taken, plural(taken));
}
