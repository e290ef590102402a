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
	return s->plan->spool != NULL && sig != SIGINT && s->input_trusted_at >= 0 && now >= s->input_trusted_at;
}

bool
shutdown_note_signal(struct send_shutdown *s, int sig, int64_t now)
{
	shutdown_enter(s, s->signal != 0 ? SEND_ABANDONED : s->plan->flushes ? SEND_FLUSHING : SEND_DRAINING);
	if (s->signal != 0)
		return false;
	s->signal = sig;
	s->spools_at_signal = shutdown_may_spool(s, sig, now);
	s->grace_until = now + LINK_GRACE;
	s->flush_until = s->plan->follow ? now + FOLLOWER_FLUSH_MS : -1;
	return true;
}

/* A single message's time runs from the end of its input.  With several, it restarts whenever one is settled. */
void
shutdown_observe(struct send_shutdown *s, const struct send_state *state, int64_t now)
{
	bool has_work = !state->was_up || state->unsettled > 0 || state->record_waits;

	if (state->undeliverable && !s->plan->skip)
		shutdown_enter(s, SEND_DRAINING);
	if (s->signal != 0 && !state->up && state->in_doubt == 0)
		shutdown_enter(s, SEND_ABANDONED);
	if (!has_work || (state->settled > s->settled && !s->plan->single))
		s->deadline = -1;
	if (has_work && s->deadline < 0 && s->plan->limit_ms >= 0 && (state->input_ended || !s->plan->single))
		s->deadline = now + s->plan->limit_ms;
	if (s->plan->default_limit && s->deadline >= 0)
		s->deadline = MAX(s->deadline, state->uploaded_at + s->plan->limit_ms);
	s->settled = state->settled;
}

/* Even an empty input is a success only once the broker has been reached. */
bool
shutdown_is_over(const struct send_shutdown *s, const struct send_state *state)
{
	return state->session_ended || s->stage == SEND_ABANDONED ||
	    (s->stage != SEND_READING && state->unsettled == 0 && (state->was_up || state->failed));
}

/* Before the first connection, the session's own limit should expire first, because its error names the cause. */
int64_t
shutdown_next_time(const struct send_shutdown *s, bool was_up)
{
	return loop_earlier(loop_earlier(s->flush_until, s->grace_until),
	    s->deadline < 0 || was_up ? s->deadline : s->deadline + LINK_LATE);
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
