/* SPDX-License-Identifier: MIT */
/* See shutdown.h. */

#include <sys/param.h>

#include <signal.h>

#include "loop/link.h"
#include "loop/loop.h"
#include "publish/shutdown.h"

/* A system's shutdown also ends the writer of a pipe, so an input that has only just ended may be truncated. */
enum { WRITER_MARGIN_MS = 250 };
enum { FOLLOWER_FLUSH_MS = 2000 };

void
shutdown_start(struct send_shutdown *s, const struct send_plan *plan, bool has_writer)
{
	*s = (struct send_shutdown){ plan, .input_trusted_at = has_writer ? -1 : 0 };
	s->deadline = s->grace_until = s->flush_until = -1;
}

void
shutdown_enter(struct send_shutdown *s, enum send_stage stage)
{
	if (stage > s->stage)
		s->stage = stage;
}

void
shutdown_note_input_end(struct send_shutdown *s, int64_t now)
{
	s->input_trusted_at = loop_earlier(s->input_trusted_at, now + WRITER_MARGIN_MS);
}

bool
shutdown_may_spool(const struct send_shutdown *s, int sig, int64_t now)
{
	bool input_is_whole = s->input_trusted_at >= 0 && now >= s->input_trusted_at;

	return s->plan->spool != NULL && sig != SIGINT && input_is_whole;
}

bool
shutdown_note_signal(struct send_shutdown *s, int sig, int64_t now)
{
	if (!interrupt_note(&s->interrupt, sig)) {
		shutdown_enter(s, SEND_ABANDONED);
		return false;
	}
	shutdown_enter(s, s->plan->flushes ? SEND_FLUSHING : SEND_DRAINING);
	s->spools_at_signal = shutdown_may_spool(s, sig, now);
	s->grace_until = now + LINK_GRACE;
	s->flush_until = s->plan->follow ? now + FOLLOWER_FLUSH_MS : -1;
	return true;
}

static void
update_stage(struct send_shutdown *s, const struct send_state *state)
{
	if (state->undeliverable && !s->plan->skip)
		shutdown_enter(s, SEND_DRAINING);
	/* After a signal, an outage is waited out only for messages that are in doubt. */
	if (s->interrupt.signal != 0 && !state->up && state->in_doubt == 0)
		shutdown_enter(s, SEND_ABANDONED);
}

/* The time limit runs only while the sender waits for the broker, and not while it waits for input. */
static void
update_deadline(struct send_shutdown *s, const struct send_state *state, int64_t now)
{
	const struct send_plan *plan = s->plan;
	bool has_work = !state->was_up || state->unsettled > 0 || state->record_waits;
	/* A single message's time runs from the end of its input.  With several, each settled one restarts it. */
	bool may_start = state->input_ended || !plan->single;
	bool restarts = state->settled > s->settled && !plan->single;

	if (!has_work || restarts)
		s->deadline = -1;
	if (has_work && may_start && s->deadline < 0 && plan->limit_ms >= 0)
		s->deadline = now + plan->limit_ms;
	/* A default limit runs from the last progress of an upload, or a large message would fail on a slow link. */
	if (plan->default_limit && s->deadline >= 0)
		s->deadline = MAX(s->deadline, state->uploaded_at + plan->limit_ms);
}

void
shutdown_observe(struct send_shutdown *s, const struct send_state *state, int64_t now)
{
	update_stage(s, state);
	update_deadline(s, state, now);
	s->settled = state->settled;
}

bool
shutdown_is_over(const struct send_shutdown *s, const struct send_state *state)
{
	if (state->session_ended || s->stage == SEND_ABANDONED)
		return true;
	/* Even an empty input is a success only once the broker has been reached. */
	if (!state->was_up && !state->failed)
		return false;
	return s->stage != SEND_READING && state->unsettled == 0;
}

int64_t
shutdown_next_time(const struct send_shutdown *s, bool was_up)
{
	int64_t deadline = s->deadline;

	/* Before the first connection, the session's own limit should expire first, as its error names the cause. */
	if (deadline >= 0 && !was_up)
		deadline += LINK_LATE;
	return loop_earlier(loop_earlier(s->flush_until, s->grace_until), deadline);
}

enum send_timeout
shutdown_check_time(struct send_shutdown *s, bool was_up, int64_t now)
{
	int64_t due = shutdown_next_time(s, was_up);

	if (due < 0 || now < due)
		return SEND_IN_TIME;
	if (due == s->flush_until) {
		s->flush_until = -1;
		return SEND_FLUSH_EXPIRED;
	}
	s->stage = SEND_ABANDONED;
	return s->grace_until >= 0 && now >= s->grace_until ? SEND_GRACE_EXPIRED : SEND_LIMIT_EXPIRED;
}
