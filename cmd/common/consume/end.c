/* SPDX-License-Identifier: MIT */
/* Decides when a receiver ends, prints its closing diagnostics, and chooses its exit status. */
#include <sys/param.h>

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>

#include "connect/causes.h"
#include "consume/receiver.h"
#include "consume/summary.h"
#include "loop/limits.h"
#include "loop/loop.h"
#include "loop/status.h"
#include "output/print.h"
#include "settle/wear.h"
#include "tool/tool.h"

enum { ARRIVAL_MS = 120000 };	/* how long arriving messages can delay a stop that needs its acks confirmed */

static bool
passed(int64_t deadline)
{
	return deadline >= 0 && rmq_now() >= deadline;
}

/* When --idle-timeout expires, or -1.  It runs only while a delivery could arrive. */
static int64_t
idle_end(const struct receiver *r)
{
	int64_t idle = limit_options.idle_timeout;
	bool waits = r->link.up && !receiver_is_busy(r) && r->acker.delay_until < 0 && receiver_proof_deadline(r) < 0;

	return idle >= 0 && waits ? link_idle_since(r->mq, r->active_at) + idle : -1;
}

int64_t
receiver_deadline(const struct receiver *r)
{
	if (scan_stopping(&r->scan))
		return loop_earlier(r->give_up_at, r->hurried ? -1 : r->end_at);
	return loop_earlier(r->end_at, idle_end(r));
}

static bool
acknowledges(const struct receiver *r)
{
	return r->peek == NULL && r->plan->mode != MODE_NO_ACK;
}

static void
hurry(struct receiver *r)
{
	r->hurried = true;
	if (acknowledges(r) && r->got_delivery)
		rmq_hurry_within(r->mq, ARRIVAL_MS);
	else
		rmq_hurry(r->mq);
	receiver_stop(r);
}

void
receiver_check_limits(struct receiver *r)
{
	if (scan_stopping(&r->scan) && acknowledges(r))
		link_check_stop(&r->link, r->mq);
	if (r->signal != 0 && acknowledges(r))
		r->give_up_at = MAX(r->give_up_at,
		    MIN(link_active_at(r->mq, r->signal_at) + LINK_GRACE, r->signal_at + ARRIVAL_MS));
	if (r->hurried)
		r->give_up_at = scan_extend(&r->scan, r->give_up_at);
	if (!passed(!scan_stopping(&r->scan) ? receiver_deadline(r) : r->end_at))
		return;
	r->timed_out = r->timed_out || !scan_stopping(&r->scan);
	hurry(r);
}

void
receiver_check_signals(struct receiver *r)
{
	int sig;

	while ((sig = loop_signal()) != 0) {
		if (r->signal != 0) {
			scan_finish(&r->scan, true);
			rmq_free(r->mq);
			tool_fail(EX_TEMPFAIL, "interrupted again: messages that were printed may be delivered again");
		}
		r->signal = sig;
		r->signal_at = rmq_now();
		r->give_up_at = r->signal_at + LINK_GRACE;
		hurry(r);
	}
}

/* Whether the run is over.  Even after the session has failed, the messages already received are written first. */
bool
receiver_over(const struct receiver *r)
{
	return ((r->scan.ending >= ENDING_CLOSED || rmq_failed(r->mq)) && !output_pending(&r->out)) ||
	    passed(r->give_up_at);
}

static bool
has_trouble(const struct receiver *r)
{
	return r->trouble[0] != '\0';
}

static int
report_doubt(const struct receiver *r)
{
	const char *why = r->in_doubt ? r->link.loss : "the broker did not answer in time";

	if (r->in_doubt || has_trouble(r) || !output_pending(&r->out))
		tool_warn(LINK_DOUBT, has_trouble(r) ? r->trouble : why);
	else
		tool_warn("cannot finish the output: its reader did not take the remaining messages in time");
	return EX_TEMPFAIL;
}

static bool
has_stalled(const struct receiver *r)
{
	for (size_t i = 0; i < r->what->nqueues; i++)
		if (r->sources[i].stalled)
			return true;
	return false;
}

static int
report_peek(const struct receiver *r)
{
	int status = r->peek != NULL ? peek_report(r->peek, &r->link, r->taken, r->timed_out) : EX_OK;

	return status == EX_OK && r->peek != NULL && r->scan.drained && has_stalled(r) ? EX_FEWER : status;
}

static const char *
describe_limit(const struct receiver *r, char *text, size_t size)
{
	if (r->signal != 0)
		return " before the run was interrupted";
	if (r->scan.drained && (has_stalled(r) || (r->peek != NULL && peek_left_rest(r->peek))))
		return " among those examined";
	if (r->scan.drained)
		return " before the end of the queue";
	if (passed(r->end_at))
		snprintf(text, size, " within %g s", (double)limit_options.timeout / 1000);
	else if (limit_options.idle_timeout >= 0)
		snprintf(text, size, " before the idle timeout of %g s", (double)limit_options.idle_timeout / 1000);
	return text;
}

static int
report_few(const struct receiver *r)
{
	char subject[80] = "no message", limit[64] = "";

	if (r->taken > 0)
		snprintf(subject, sizeof subject, "only %" PRIu64 " of %" PRId64 " messages", r->taken,
		    limit_options.count);
	tool_warn("%s %s%s%s%s", subject, r->plan->selects ? "matched" : "arrived",
	    describe_limit(r, limit, sizeof limit), has_trouble(r) ? "; disconnected: " : "", r->trouble);
	return EX_FEWER;
}

static int
report_repeats(const struct receiver *r)
{
	tool_warn("%s, and %" PRIu64 " of the %" PRIu64 " printed messages may be duplicates", r->link.loss, r->repeats,
	    r->taken);
	return EX_TEMPFAIL;
}

/* Reports a run that got fewer messages than asked for, or could not reach the broker; returns the exit status. */
static int
report_limits(const struct receiver *r)
{
	int64_t count = limit_options.count;
	int status;

	if (!r->ready_in_time && r->taken == 0 && r->signal == 0) {
		tool_warn("could not subscribe within the time limit%s%s", has_trouble(r) ? ": " : "", r->trouble);
		return causes_status(EX_UNAVAILABLE);
	}
	if ((status = report_peek(r)) == EX_TEMPFAIL)
		return status;
	if (count >= 0 && r->taken < (uint64_t)count)
		status = report_few(r);
	if (count >= 0 && r->repeats > 0)
		return report_repeats(r);
	if (has_trouble(r) && (count < 0 || r->taken >= (uint64_t)count))
		tool_warn("stopped while disconnected: %s", r->trouble);
	return has_trouble(r) && r->timed_out ? causes_status(status) : status;
}

/* Whether a run that reached the end of a queue may have passed over messages that no filter excluded. */
static bool
left_out(const struct receiver *r, unsigned source)
{
	bool redelivers = r->plan->mode != MODE_NO_ACK && r->plan->mode != MODE_TAP;

	return stream_began_at_end(&r->streams[source], r->plan) || r->sources[source].silent || bookmark_saw_gap() ||
	    browse_progress(r->scan.browse, source).gave_up || match_was_undecided(r->plan->filters) ||
	    (redelivers ? empty_is_owed(&r->empty, &r->link) : r->link.loss != NULL);
}

/* A removing run is silent in a script: the next run takes the rest, and cron would mail the line. */
static void
warn_of_signal(const struct receiver *r)
{
	bool cut_short = output_pending(&r->out) || (!r->scan.drained && !r->timed_out && limit_options.count < 0);

	if (r->signal != 0 && cut_short && limit_options.until_empty && !has_trouble(r) &&
	    (r->peek != NULL || tool_has_terminal()))
		tool_warn(SCAN_CUT_SHORT, "a signal");
}

/* Reports an otherwise successful run that did not finish, and returns its exit status. */
static int
report_unfinished(const struct receiver *r)
{
	if (!limit_options.until_done) {
		warn_of_signal(r);
		return EX_OK;
	}
	if (!r->scan.drained || output_pending(&r->out)) {
		tool_warn(SCAN_CUT_SHORT, r->signal != 0 ? "a signal" : r->timed_out ? "the time limit" : "--count");
		return EX_FEWER;
	}
	for (unsigned i = 0; i < r->what->nqueues; i++)
		if (left_out(r, i)) {
			tool_warn(SCAN_LEFT_OUT);
			return EX_FEWER;
		}
	return EX_OK;
}

/* Reports a failure of the output.  A reader that exits after reading everything, as head(1) may, is not reported. */
static int
report_output(const struct receiver *r)
{
	const struct reader *reader = &r->out.reader;
	int status;

	if (r->out.error == EPIPE && reader->tracked && !reader_report_loss(reader) &&
	    (reader_pending(reader) || reader->read == 0))
		tool_warn("the reader of standard output has exited; unread messages stay in the queue");
	if (r->out.error == EPIPE && tool_has_terminal() && r->plan->mode == MODE_TAKE && r->streams->offset < 0 &&
	    r->out.ndelivered > 1)
		tool_warn("hint: the reader took %" PRIu64 " messages from the queue, whether or not it used them; "
		    "-c 3 takes only three, and --peek takes none", r->out.ndelivered);
	status = print_failed(&r->out);
	return r->plan->keeps_trying && r->met_counted && r->out.ndelivered == 0 ? wear_prevent_restart() : status;
}

/* Warns of what the run did not see.  A stream gets its warning even at a count of zero, which can lag by seconds. */
static void
report_unexamined(const struct receiver *r)
{
	match_report(r->plan->filters);
	summary_report();
	scan_report(&r->scan, summary_wanted() ? SCAN_COUNTS : r->plan->selects ? SCAN_SELECTS : SCAN_SHOWS);
	for (size_t i = 0; i < r->what->nqueues && r->peek == NULL; i++)
		if (stream_began_at_end(&r->streams[i], r->plan))
			tool_warn("warning: queue '%s' is a stream, so reading began at its end; add --offset=first "
			    "for the messages that it already has", receiver_queue(r, i));
}

int
receiver_report(const struct receiver *r, const struct rmq_error *error)
{
	bool owes_acks = mode_rule(r->plan->mode, KIND_UNKNOWN).printed == ACK_WRITTEN;
	int status;

	report_unexamined(r);
	if (r->out.error != 0)
		return report_output(r);
	if (r->no_stream != NULL) {
		tool_warn("cannot consume from queue '%s': it is not a stream, although the broker accepted an offset",
		    r->no_stream);
		return EX_CONFIG;
	}
	if ((status = bookmark_report(r->link.up)) != EX_OK)
		return status;
	if (error->status != RMQ_OK) {
		tool_warn("%s", error->text);
		return status_in_doubt(error->status, r->in_doubt);
	}
	if (r->in_doubt || (r->scan.ending < ENDING_CLOSED && owes_acks))
		return report_doubt(r);
	if (browse_abandoned(r->scan.browse)) {
		report_peek(r);
		tool_warn(SCAN_ABANDONED);
		return EX_TEMPFAIL;
	}
	if (r->scan.copy_failed)
		return EX_TEMPFAIL;
	if (r->signal == SIGINT)
		loop_die(SIGINT);
	if (r->command_status != 0)
		report_peek(r);
	status = r->command_status != 0 ? r->command_status : report_limits(r);
	return status == EX_OK ? report_unfinished(r) : status;
}
