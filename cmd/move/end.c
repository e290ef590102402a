/* SPDX-License-Identifier: MIT */
/* When a move ends, and what is said then. */
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "broker/connect.h"
#include "broker/loop.h"
#include "broker/status.h"
#include "move/discard.h"
#include "move/preview.h"
#include "output/progress.h"
#include "tool/tool.h"

enum { LAST_LOOK = 1000 };	/* ms past the time limit, to hear that nothing is left */

/* Is there nothing to do but to wait for messages? */
static bool
is_quiet(const struct mover *m)
{
	bool due = rate_time(&m->rate) < 0 || move_is_late(m);

	return m->consuming && m->source_link.up && m->ending < ENDING_STOPPING && m->count == 0 && due &&
	    (m->to == NULL || rmq_can_publish(m->to)) && !output_full(&m->shown);
}

/* When the source is to be asked whether it is empty, -1: not yet. */
static int64_t
look_time(const struct mover *m)
{
	return is_quiet(m) ? empty_time(&m->empty, m->active) : -1;
}

/* A limit is for what is there to be done: the broker is asked before anybody says that there is more. */
static int64_t
end_time(const struct mover *m)
{
	bool open = m->consuming && m->source_link.up && m->ending < ENDING_STOPPING && !m->more;

	return m->end_at >= 0 && open ? m->end_at + LAST_LOOK : m->end_at;
}

int64_t
move_deadline(const struct mover *m)
{
	int64_t t = loop_earlier(m->give_up_at, progress_time());

	t = loop_earlier(t, giveback_deadline(&m->back));
	t = loop_earlier(t, discard_deadline(m));
	if (m->ending < ENDING_STOPPING)
		t = loop_earlier(loop_earlier(t, end_time(m)), rate_time(&m->rate));
	else if (m->give_up_at < 0 && m->count > 0)
		t = loop_earlier(t, m->end_at);
	return loop_earlier(t, look_time(m));
}

void
move_look(struct mover *m)
{
	int64_t when = look_time(m);

	if (when < 0 || rmq_now() < when)
		return;
	empty_asked(&m->empty, 1);
	rmq_look_at_queue(m->from, m->plan->source);
}

static void
check_stall(struct mover *m, uint32_t messages)
{
	const char *source = m->plan->source;

	m->full = m->held >= (uint64_t)m->plan->prefetch;
	if (m->full)
		move_stop(m);
	else if (rmq_now() >= m->delivered + EMPTY_STALL)
		move_fail(m, EX_FEWER, "cannot move all messages of queue '%s': it has %" PRIu32 " but sends none",
		    source, messages);
}

/* We are a consumer, but a quorum queue whose leader does not answer has none, and no messages either. */
static bool
is_silent(struct mover *m, const struct rmq_event *e)
{
	bool had_some = m->size > 0 || m->cookie > 0;
	bool silent = m->counted && had_some && e->consumers == 0 && e->messages == 0;

	if (silent && rmq_now() >= m->delivered + EMPTY_STALL)
		move_fail(m, EX_FEWER, "cannot move all messages of queue '%s': it does not say what is left in it, it "
		    "may have no leader", m->plan->source);
	return silent;
}

/* The first answer was asked for before anything was taken. */
void
move_looked(struct mover *m, const struct rmq_event *e)
{
	bool first = !m->counted, quiet;

	if (e->code != 0) {
		move_fail(m, status_of_refusal(e->code, EX_CONFIG), "cannot find queue '%s': %.*s",
		    m->plan->source, RMQ_TEXT(e->text));
		return;
	}
	quiet = !is_silent(m, e) && m->count == 0 && !m->empty.found;
	m->counted = true;
	m->more = e->messages > 0 || (m->more && move_is_late(m));	/* what came too late is in hand */
	if (first)
		m->size = e->messages;
	if (empty_answered(&m->empty, quiet && e->messages == 0))
		move_stop(m);
	else if (quiet && e->messages > 0)
		check_stall(m, e->messages);
}

/* Why one of the two connections is not there. */
static const char *
trouble(const struct mover *m)
{
	const char *why = rmq_trouble(m->from);

	return *why == '\0' && m->to != NULL ? rmq_trouble(m->to) : why;
}

void
move_check_limits(struct mover *m)
{
	const char *why = trouble(m), *gap = *why != '\0' ? ": " : "";

	move_look(m);
	if (m->ending >= ENDING_STOPPING && m->give_up_at < 0 && m->count > 0 && move_is_late(m))
		m->give_up_at = rmq_now() + LINK_GRACE;		/* --count is sent, but not confirmed */
	if (m->ending >= ENDING_STOPPING || m->end_at < 0 || rmq_now() < end_time(m))
		return;
	m->give_up_at = rmq_now() + LINK_GRACE;
	if (m->consuming && m->source_link.was_up)
		move_fail(m, EX_FEWER, "cannot move all messages of queue '%s': timed out%s%s",
		    m->plan->source, gap, why);
	else
		move_fail(m, EX_UNAVAILABLE, "cannot move messages of queue '%s': no connection before the time "
		    "limit%s%s", m->plan->source, gap, why);
}

void
move_check_signals(struct mover *m)
{
	int sig;

	while ((sig = loop_signal()) != 0) {
		if (m->signal != 0) {
			move_give_back_late(m);
			rmq_free(m->from);
			rmq_free(m->to);
			tool_fail(EX_TEMPFAIL, "interrupted again: some messages may be in both places");
		}
		m->signal = sig;
		m->give_up_at = rmq_now() + LINK_GRACE;
		move_stop(m);
	}
}

static void
report_session(struct mover *m, const struct rmq_error *e, bool doubt)
{
	if (e->status != RMQ_OK)
		move_fail(m, status_in_doubt(e->status, doubt), "%s", e->text);
}

/* In both places, or not: this comes before all that is known. */
static void
report_unconfirmed(struct mover *m)
{
	if (m->count == 0 || m->plan->discard || m->target == TARGET_FAILED || m->status == EX_TEMPFAIL)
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
report_messages(struct mover *m)
{
	report_stay(m, STAY_RETURNED, EX_NOUSER, m->plan->route == ROUTE_YES ? m->returned : 0,
	    "no queue takes what goes there");
	report_stay(m, STAY_REFUSED, m->refused_status, m->refused, m->why);
	report_stay(m, STAY_NACKED, EX_TEMPFAIL, m->nacked,
	    "the broker refused to take more, the target may be full");
	report_stay(m, STAY_NOWHERE, EX_DATAERR, m->nowhere,
	    "no header names another queue, in which it died");
}

static void
report_end(struct mover *m)
{
	if (m->full)
		move_fail(m, EX_FEWER, "cannot look at all messages of queue '%s': %" PRId64 " that stay are held, "
		    "and no more can be (see --prefetch)", m->plan->source, m->plan->prefetch);
	if (m->doubt || (m->ending < ENDING_CLOSED && m->moved > 0))
		move_fail(m, EX_TEMPFAIL, LINK_DOUBT, m->doubt ? m->source_link.loss : "there was no time to ask");
	if (m->signal != SIGINT && m->plan->count >= 0 && m->wanted < (uint64_t)m->plan->count)
		move_fail(m, EX_FEWER, "cannot move %" PRId64 " message%s of queue '%s': %s %" PRIu64,
		    m->plan->count, m->plan->count == 1 ? "" : "s", m->plan->source,
		    m->signal != 0 ? "it was to end after" : "there were only", m->wanted);
}

static bool
has_worked(const struct mover *m)
{
	return m->wanted + m->unmatched + m->nowhere + m->refused > 0;
}

static void
summarize(struct mover *m)
{
	if (m->plan->dry_run)
		tool_warn("would-move=%" PRIu64 " unmatched=%" PRIu64 " without-origin=%" PRIu64, m->wanted,
		    m->unmatched, m->nowhere);
	else if (m->plan->discard)
		tool_warn("discarded %" PRIu64 " message%s of queue '%s'", m->moved, m->moved == 1 ? "" : "s",
		    m->plan->source);
	else
		tool_warn("moved=%" PRIu64 " returned=%" PRIu64 " refused=%" PRIu64 " nacked=%" PRIu64
		    " unmatched=%" PRIu64 " without-origin=%" PRIu64 " in-doubt=%" PRIu64,
		    m->moved, m->returned, m->refused, m->nacked,
		    m->unmatched, m->nowhere, m->again + m->count);
}

int
move_report(struct mover *m, const struct rmq_error *from, const struct rmq_error *to)
{
	int shown = preview_close(m);

	m->status = m->status == EX_OK ? shown : m->status;
	report_session(m, to, m->count > 0);
	report_session(m, from, m->count > 0 || m->moved > 0);
	report_unconfirmed(m);
	report_messages(m);
	report_end(m);
	if (m->back.failed && m->status == EX_OK)
		m->status = EX_TEMPFAIL;
	free(m->ring);
	if (m->again > 0)
		tool_warn("warning: %s, and %" PRIu64 " message%s may have been %s twice", m->source_link.loss,
		    m->again, m->again == 1 ? "" : "s", m->plan->discard ? "written" : "moved");
	if (connect_verbose || (m->plan->discard && !m->plan->dry_run) ||
	    ((m->status != EX_OK || m->signal != 0) && has_worked(m)))
		summarize(m);
	if (m->signal == SIGINT && m->status == EX_OK)
		loop_die(SIGINT);
	return m->status;
}
