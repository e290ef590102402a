/* SPDX-License-Identifier: MIT */
/*
 * --peek: everything is printed, nothing taken.
 *
 * The queue is browsed (see rmq.h), and all messages are requeued at the end.
 * Brokers before 4.3 count that in a quorum queue as an attempt to deliver
 * them: see settle/unsettled.h.
 */

#include <inttypes.h>

#include "consume/receiver.h"
#include "consume/summary.h"
#include "loop/limits.h"
#include "output/options.h"
#include "tool/plural.h"
#include "tool/tool.h"

enum { MAX_RESTARTS = 3 };

bool peek_only;
static bool force;	/* accepted for old scripts; a peek no longer refuses any message */

const struct opt opt_peek[] = {
	{ .help = "Peeking" },
	{ 0, "peek", NULL, opt_flag, &peek_only, "print messages without removing them",
	    .common = true },
	{ 0, "count-by", "FIELDS", summary_set_fields, NULL,
	    "with --peek, count the messages by the values of FIELD[,FIELD...]", .common = false },
	{ 0, "force", NULL, opt_flag, &force, .help = NULL },
	{ 0 }
};

void
peek_check(void)
{
	const struct output_options *o = &output_options;

	if (force && !peek_only)
		tool_usage("--force needs --peek");
	if (peek_only && bookmark_file != NULL)
		tool_usage("--checkpoint and --peek exclude each other");
	if (summary_wanted() && !peek_only)
		tool_usage("--count-by needs --peek");
	if (summary_wanted() && o->detailed)
		tool_usage("--count-by and --long exclude each other");
	if (summary_wanted() && (o->format != NULL || o->directory != NULL || o->raw || o->timestamps))
		tool_usage("--count-by cannot be combined with --format, --raw, --timestamps or --output-dir");
}

void
peek_run(struct receiver *r)
{
	if (!peek_only || r->ending >= ENDING_STOPPING)
		return;
	browse_run(r->browse, 0, r->empty.waiting == 0);
	if (browse_alarmed(r->browse)) {
		tool_warn(BROWSE_ALARM);
		receiver_stop(r);
	}
}

/* A peek starts over after each loss, so one that is slower than the consumer timeout would never end. */
void
peek_lost(struct receiver *r)
{
	bool further = false;

	if (!peek_only || stream_expected() || r->ending >= ENDING_STOPPING)
		return;
	for (struct source *s = r->sources; s < r->sources + r->what->nqueues; s++)
		if (!s->stream && s->held > s->requeued) {
			s->requeued = s->held;
			further = true;
		}
	r->restarts = further ? 1 : r->restarts + 1;
	if (r->restarts >= MAX_RESTARTS)
		receiver_stop(r);
}

/* The broker keeps the messages of a lost connection hidden until it notices the loss. */
static bool
report_interrupted(const struct receiver *r)
{
	if (r->restarts >= MAX_RESTARTS) {
		tool_warn("the peek is incomplete: it had to start over three times without progress: %s",
		    r->link.lost);
		return true;
	}
	for (size_t i = 0; i < r->what->nqueues && r->drained; i++)
		if (peek_only && r->sources[i].owed && !stream_expected()) {
			tool_warn("the peek is incomplete: %s, and queue '%s' has not redelivered all "
			    "messages; try again", r->link.loss, r->what->queues[i]);
			return true;
		}
	return false;
}

/* Returns true if part of the queue was not examined. */
static bool
report_unseen(const struct receiver *r, const struct source *s, const char *queue)
{
	const char *lead = summary_wanted() ? "the counts are incomplete: " : "";
	const char *advice = r->limit_is_default ? "add --until-empty to examine all" :
	    "raise --prefetch to examine more";
	uint64_t unacknowledged = s->held - s->dropped;

	if (s->rest > 0)
		tool_warn("%squeue '%s' has %" PRIu32 " more message%s; %s", lead, queue, s->rest, plural(s->rest),
		    advice);
	else if (s->count != RMQ_COUNT_EXACT && !s->at_end && unacknowledged >= r->limit)
		tool_warn("%squeue '%s' may have more messages; %s", lead, queue, advice);
	else if (stream_began_at_end(s))
		tool_warn("%squeue '%s' seems to be a stream; --offset=first reads it from the start", lead, queue);
	else
		return false;
	return true;
}

static void
report_cut_short(const struct receiver *r, unsigned source)
{
	int64_t length = browse_progress(r->browse, source).length, examined = (int64_t)r->sources[source].examined;
	const char *queue = r->what->queues[source];

	if (length < 0)
		tool_warn("the peek ended early; queue '%s' may have more messages", queue);
	else if (length > examined)
		tool_warn("the peek ended early and left out %" PRId64 " message%s of queue '%s'", length - examined,
		    plural((uint64_t)(length - examined)), queue);
}

int
peek_report(const struct receiver *r)
{
	bool unseen = false, stalled = false, alarmed = browse_alarmed(r->browse);

	if (report_interrupted(r))
		return EX_TEMPFAIL;
	for (unsigned i = 0; i < r->what->nqueues && peek_only && (r->timed_out || alarmed); i++)
		report_cut_short(r, i);
	if (alarmed)
		return EX_FEWER;
	if (summary_wanted() && !r->drained) {
		tool_warn("the counts may be incomplete: stopped after %" PRIu64 " message%s", r->taken,
		    plural(r->taken));
		return limit_options.count >= 0 ? EX_OK : EX_FEWER;
	}
	for (size_t i = 0; i < r->what->nqueues && peek_only && r->drained; i++) {
		const struct source *s = &r->sources[i];

		unseen = report_unseen(r, s, r->what->queues[i]) || unseen;
		stalled = stalled || s->stalled;
		if (s->shared && !s->stalled && (summary_wanted() || receiver_selects() || tool_has_terminal()))
			tool_warn(BROWSE_HELD, r->what->queues[i],
			    summary_wanted() ? "are not counted" : "were not examined");
	}
	return stalled || (unseen && summary_wanted()) ? EX_FEWER : EX_OK;
}
