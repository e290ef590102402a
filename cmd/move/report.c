/* SPDX-License-Identifier: MIT */
/* The errors, the summary and the exit status of a move. */
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "connect/connect.h"
#include "loop/limits.h"
#include "loop/loop.h"
#include "loop/status.h"
#include "move/mover.h"
#include "tool/plural.h"
#include "tool/tool.h"

static void
report_session(struct mover *m, const struct rmq_error *e, bool doubt)
{
	if (rmq_refusal_rejects(&e->refusal, "x-priority"))
		move_fail(m, EX_CONFIG, "cannot take messages out of '%s': it is a stream (receive --offset=first "
		    "reads it)", m->plan->source);
	else if (e->status != RMQ_OK)
		move_fail(m, status_in_doubt(e->status, doubt), "%s%s", e->text, m->plan->source_label);
}

/* Reports copies that were never confirmed.  They may or may not be in the target, which outranks other failures. */
static void
report_unconfirmed(struct mover *m)
{
	if (m->count == 0 || m->to->session == NULL || m->to->state == TARGET_FAILED || m->status == EX_TEMPFAIL)
		return;
	tool_warn("cannot tell whether %zu message%s went to the target: not confirmed in time", (size_t)m->count,
	    m->count == 1 ? "" : "s");
	m->status = EX_TEMPFAIL;
}

static void
report_stay(struct mover *m, enum move_stay what, int status, uint64_t n, const char *why)
{
	if (n > 0)
		move_fail(m, status, "cannot move %" PRIu64 " message%s of queue '%s': %s (%s%s)", n, n == 1 ? "" : "s",
		    m->plan->source, why, n == 1 ? "" : "the first is ", m->stays[what]);
}

static void
report_nowhere(struct mover *m)
{
	const struct selector *exchange = m->plan->exchange_from, *key = m->plan->routing_key_from;
	char why[sizeof m->why] = "the headers do not name an origin queue other than this one";

	if (exchange != NULL && key != NULL)
		snprintf(why, sizeof why, "field '%s' or '%s' is missing", exchange->name, key->name);
	else if (exchange != NULL || key != NULL)
		snprintf(why, sizeof why, "field '%s' is missing", (key != NULL ? key : exchange)->name);
	else if (m->saw_spring)
		strlcat(why, "; for Spring's headers, replace --to-origin with "
		    "--exchange-from x-original-exchange --routing-key-from x-original-routingKey", sizeof why);
	report_stay(m, STAY_NOWHERE, EX_DATAERR, m->nowhere, why);
}

static void
report_messages(struct mover *m)
{
	bool by_exchange = m->plan->exchange != NULL && *m->plan->exchange != '\0';

	report_stay(m, STAY_RETURNED, EX_NOUSER, m->returned,
	    by_exchange ? "no binding leads to an available queue; see 'rmq exchange route'" :
	    "the target queue does not exist, its node is down, or no binding leads to a queue");
	report_stay(m, STAY_REFUSED, m->refused_status, m->refused, m->why);
	report_stay(m, STAY_NACKED, EX_TEMPFAIL, m->nacked,
	    "the target is full, or its node is down");
	report_nowhere(m);
	if (m->untransformed > 0)
		move_fail(m, EX_DATAERR, "cannot move %" PRIu64 " message%s of queue '%s': the transform failed",
		    m->untransformed, m->untransformed == 1 ? "" : "s", m->plan->source);
	if (m->audit.stopped_early && m->status == EX_OK)
		move_fail(m, EX_TEMPFAIL, "cannot finish moving queue '%s': it grew after the target refused copies",
		    m->plan->source);
	if (m->audit.added > 0)
		tool_warn("warning: the full target dead-lettered %" PRIu64 " refused cop%s back to queue '%s'; the "
		    "originals are there too", m->audit.added, m->audit.added == 1 ? "y" : "ies", m->plan->source);
	else if (m->repeated > 0 && m->scan.ending == ENDING_CLOSED)
		tool_warn("warning: moved messages seem to come back to queue '%s'; they were left there",
		    m->plan->source);
}

static void
report_end(struct mover *m)
{
	char rest[32] = "";

	if (m->unexamined > 0)
		snprintf(rest, sizeof rest, "; %" PRIu32 " not examined", m->unexamined);
	if (m->full && m->repeated == 0)
		move_fail(m, EX_FEWER, "cannot examine all messages of queue '%s': the skipped ones fill the prefetch "
		    "of %" PRIu64 " (see --prefetch)%s", m->plan->source, m->scan.config.limit, rest);
	if (m->signal != SIGINT && m->plan->count >= 0 && m->wanted < (uint64_t)m->plan->count)
		move_fail(m, EX_FEWER, "%s %" PRIu64 " of the %" PRId64 " message%s asked for in queue '%s'",
		    m->signal != 0 ? "a signal ended the move after" : "found only", m->wanted, m->plan->count,
		    plural((uint64_t)m->plan->count), m->plan->source);
}

/* Counts the copies that were resent after a lost connection, less the unconfirmed ones, which are reported apart. */
static uint64_t
resent_and_moved(const struct mover *m)
{
	return m->to->resent > m->count ? m->to->resent - m->count : 0;
}

static bool
has_worked(const struct mover *m)
{
	return m->wanted + m->unmatched + m->nowhere + m->refused + m->untransformed > 0;
}

/* Reports lost acks and connections, each of which may leave a message in both the source and the target. */
static void
report_doubt(struct mover *m)
{
	uint64_t unverified = audit_unverified(m), twice = m->again + m->audit.lost_acks;
	bool incomplete = m->status == EX_FEWER || m->status == EX_UNAVAILABLE;

	if (m->doubt || (m->scan.ending < ENDING_CLOSED && m->moved > 0))
		move_fail(m, EX_TEMPFAIL, LINK_DOUBT,
		    m->doubt ? m->source_link.loss : "the broker did not answer in time");
	else if (incomplete && unverified > 0)
		move_fail(m, EX_TEMPFAIL, "cannot tell whether queue '%s' got the last %" PRIu64 " acknowledgement%s: "
		    "it does not answer", m->plan->source, unverified, plural(unverified));
	else if (browse_abandoned(m->scan.browse) && (m->status == EX_OK || has_worked(m)))
		move_fail(m, EX_TEMPFAIL, SCAN_ABANDONED);
	if ((m->scan.copy_failed && m->status == EX_OK) || (incomplete && (m->scan.copy_failed || twice > 0)))
		m->status = EX_TEMPFAIL;
	if (twice > 0)
		tool_warn("warning: %s, and %" PRIu64 " message%s may have been %s twice", m->source_link.loss, twice,
		    plural(twice), m->to->ops->effect);
	if (resent_and_moved(m) > 0)
		tool_warn("warning: the connection to the target was lost, and %" PRIu64 " message%s may have arrived "
		    "twice", resent_and_moved(m), plural(resent_and_moved(m)));
}

/* Whether a move that no signal or limit has stopped may have passed over messages that no filter excluded. */
static bool
left_out(const struct mover *m)
{
	return m->repeated > 0 || m->scan.rest->ready > 0 || browse_progress(m->scan.browse, 0).gave_up ||
	    match_was_undecided(&m->plan->filters) || empty_is_owed(&m->empty, &m->source_link);
}

/* Reports an otherwise successful move that did not finish. */
static void
report_unfinished(struct mover *m)
{
	bool cut_short = !m->scan.drained && !m->full;

	if (m->status != EX_OK || m->signal == SIGINT)
		return;
	if (limit_options.until_done && cut_short)
		move_fail(m, EX_FEWER, SCAN_CUT_SHORT, m->signal != 0 ? "a signal" : "--count");
	else if (limit_options.until_done && left_out(m))
		move_fail(m, EX_FEWER, SCAN_LEFT_OUT);
	else if (cut_short && m->signal != 0 && m->plan->count < 0)
		tool_warn(SCAN_CUT_SHORT, "a signal");
}

static struct target_totals
totals(const struct mover *m)
{
	uint64_t ready = m->scan.drained ? m->scan.rest->ready : 0;
	struct target_totals n = {
	    .selected = m->wanted, .done = m->moved, .returned = m->returned + m->to->unrouted,
	    .refused = m->refused + m->untransformed, .nacked = m->nacked, .unmatched = m->unmatched,
	    .without_origin = m->nowhere,
	    .in_doubt = m->again + m->count + m->audit.lost_acks + m->source_link.repeated + resent_and_moved(m) +
		(m->status != EX_OK ? audit_unverified(m) : 0) };

	if (ready > 0) {
		snprintf(n.ready_field, sizeof n.ready_field, " still-ready=%" PRIu64, ready);
		snprintf(n.ready_words, sizeof n.ready_words, "; %" PRIu64 " still ready and not examined", ready);
	}
	return n;
}

/* Reports lost connections that were not yet mentioned, but only if the move failed or may have made duplicates. */
static void
report_losses(const struct mover *m)
{
	if (m->status == EX_OK && totals(m).in_doubt == 0)
		return;
	if (m->unreported_loss != NULL)
		tool_warn("the source was interrupted: %s", m->unreported_loss);
	if (m->to->unreported_loss != NULL)
		tool_warn("the target was interrupted: %s", m->to->unreported_loss);
}

static void
summarize(const struct mover *m)
{
	struct target_totals n = totals(m);
	uint64_t examined = move_examined(m);

	if (m->plan->talk && !connect_verbose && m->status == EX_OK)
		tool_warn("examined %" PRIu64 " message%s of queue '%s', %s %" PRIu64 "%s", examined, plural(examined),
		    m->plan->source, m->to->verb, move_done(m), n.ready_words);
	else if (connect_verbose || m->to->ops->always_summarizes ||
	    ((m->status != EX_OK || m->signal != 0) && has_worked(m)))
		m->to->ops->summarize(m->plan, &n);
}

int
move_report(struct mover *m, const struct rmq_error *from)
{
	int status = target_finish(m->to);

	if (move_outranks(m, status))
		m->status = status;
	report_session(m, from, m->count > 0 || m->moved > 0);
	report_unconfirmed(m);
	report_messages(m);
	report_end(m);
	report_doubt(m);
	report_unfinished(m);
	report_losses(m);
	match_report(&m->plan->filters);
	scan_report(&m->scan, plan_selects(m->plan) ? SCAN_SELECTS : m->plan->dry_run ? SCAN_SHOWS : SCAN_TAKES);
	free(m->ring);
	summarize(m);
	scan_free(&m->scan);
	free(m->to);
	if (m->signal == SIGINT && m->status == EX_OK)
		loop_die(SIGINT);
	return m->status;
}
