/* SPDX-License-Identifier: MIT */
/* What is said of a test that has not passed. */

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "connect/connect.h"
#include "expect/watch.h"
#include "loop/status.h"
#include "process/job.h"
#include "tool/plural.h"
#include "tool/tool.h"

static void
report_command(struct watch *w)
{
	char end[128];

	job_describe(w->command.status, end, sizeof end);
	result_fail(&w->result, EX_FEWER, "command failed with %s", end);
}

/* Without -r, the binding key is "#", which is no wildcard on a direct exchange. */
static const char *
explain_silent_exchange(const struct watch *w)
{
	bool has_keys = w->what->keys.count > 0;

	if (!has_keys && w->routing == ROUTING_EXACT)
		return "a direct exchange delivers only the routing keys that are named with -r";
	if (!has_keys && w->routing == ROUTING_UNKNOWN)
		return "if the exchange is direct, name the routing key with -r; "
		    "if the message is sent straight to a queue, use -q QUEUE";
	return "if it is sent straight to a queue, use -q QUEUE";
}

static void
report_missing(struct watch *w)
{
	const struct expect *what = w->what;
	double secs = (double)what->within / 1000;
	char keys[400] = "", ignored[200] = "";

	if (w->ignored > 0)
		snprintf(ignored, sizeof ignored, " (ignored %" PRIu64 " redelivered message%s that may be older than "
		    "the test; for a new dead letter, check that the broker's clock is not behind ours)", w->ignored,
		    plural(w->ignored));
	for (size_t i = 0, len = 0; i < what->keys.count && len < sizeof keys; i++)
		len += (size_t)snprintf(keys + len, sizeof keys - len, " %s '%s'", i == 0 ? "with routing key" : "or",
		    what->keys.items[i]);
	if (w->came == 0 && what->queue != NULL)
		result_fail(&w->result, EX_FEWER, "no new message arrived in queue '%s' within %g s%s",
		    what->queue, secs, ignored);
	else if (w->came == 0)
		result_fail(&w->result, EX_FEWER, "no message arrived from exchange '%s'%s within %g s; %s",
		    what->exchange, keys, secs, explain_silent_exchange(w));
	else if (w->fit == 0)
		result_fail(&w->result, EX_FEWER, "%" PRIu64 " message%s arrived within %g s, but none matched%s; "
		    "the nearest one:", w->came, plural(w->came), secs, ignored);
	else
		result_fail(&w->result, EX_FEWER, "only %" PRIu64 " of %" PRId64 " expected messages arrived "
		    "within %g s%s%s", w->fit, what->count, secs, ignored,
		    w->fit == w->came ? "" : "; the nearest other one:");
}

static void
report_difference(struct watch *w)
{
	FILE *to = result_open(&w->result.difference);

	sighting_print(&w->nearest, w->traits, to);
	fclose(to);
}

static void
report_undecided(struct watch *w)
{
	char *reason = sighting_explain(&w->nearest, w->traits);

	result_fail(&w->result, EX_FEWER, "cannot tell whether a message matches: %s", reason);
	free(reason);
}

static void
report_messages(struct watch *w)
{
	if (w->undecided)
		report_undecided(w);
	else if (w->fit < (uint64_t)w->what->count)
		report_missing(w);
	else if (w->what->count > 0)
		result_fail(&w->result, EX_FEWER, "more messages matched than the %" PRId64 " expected; "
		    "the extra one:", w->what->count);
	else
		result_fail(&w->result, EX_FEWER, "a forbidden message arrived:");
	if (w->came == 0 || w->nearest.features != NULL)
		report_difference(w);
}

static void
report_deaf(struct watch *w)
{
	const struct rmq_error *error = rmq_error(w->mq);
	bool lacks_exchange = w->what->queue == NULL && error->code == REPLY_NOT_FOUND;

	if (!w->driver.link.was_up && lacks_exchange)
		result_fail(&w->result, status_of(error->status), "%s; declare it beforehand as the tested program "
		    "would%s: rmq exchange declare NAME TYPE, and --transient unless it is durable", error->text,
		    connect_same_options(ADVISED_HERE));
	else if (!w->driver.link.was_up)
		result_fail(&w->result, status_of(error->status), "%s", error->text);
	else
		result_fail(&w->result, EX_TEMPFAIL, "the test is incomplete, as messages may have been missed: %s",
		    rmq_failed(w->mq) ? error->text : w->driver.link.lost);
}

static void
report_judge(struct watch *w)
{
	result_fail(&w->result, EX_FEWER, "timed out after %g s: the judge is still running, and has decided on %"
	    PRIu64 " message%s", (double)w->what->within / 1000, w->judged, plural(w->judged));
}

void
watch_report(struct watch *w)
{
	bool sure = watch_is_sure(w);

	if (w->result.why != NULL)
		return;
	if (w->command.status != 0)
		report_command(w);
	else if (!sure && watch_is_deaf(w))
		report_deaf(w);
	else if (!sure && hooks_pending(w->judge) > 0)
		report_judge(w);
	else if ((sure && w->what->exact) || w->fit < (uint64_t)w->what->count)
		report_messages(w);
	else if (w->command.pid != 0)
		result_fail(&w->result, EX_FEWER, "timed out after %g s: stopping the command; "
		    "--within allows more time", (double)w->what->within / 1000);
	else if (w->what->exact && !w->drain.complete)
		result_fail(&w->result, EX_TEMPFAIL, "the test is incomplete: the broker did not confirm within %d s "
		    "that all messages were delivered", DRAIN_TIMEOUT_MS / 1000);
	else if (w->what->exact && w->what->overridden)
		result_fail(&w->result, EX_FEWER, "cannot tell what arrived, as only '%s' was watched; "
		    "run one %s for each", w->what->queue != NULL ? w->what->queue : w->what->exchange, tool_name());
	else if (w->what->exact && w->browser != NULL && browser_is_shared(w->browser))
		result_fail(&w->result, EX_FEWER, "cannot tell what arrived in queue '%s': stop its other consumers, "
		    "or watch its exchange with -e", w->what->queue);
	else if (connect_verbose)
		tool_warn("%" PRIu64 " of %" PRIu64 " message%s matched", w->fit, w->came, plural(w->came));
}
