/* SPDX-License-Identifier: MIT */
/* See shutdown.h. */
#include <signal.h>

#include "tool/tool.h"
#include "worker/control/shutdown.h"

static const struct {
	enum shutdown_stage forced;	/* the next stage, if this one ends early */
	int64_t		 limit_ms;	/* the stage's time limit; 0: it keeps the previous stage's deadline */
} stages[STAGE_EXITED + 1] = {
	[STAGE_DRAINING] = { STAGE_TERMINATING },
	[STAGE_TERMINATING] = { STAGE_KILLING, 5000 },
	[STAGE_KILLING] = { STAGE_FLUSHING, 2000 },
	[STAGE_RELEASING] = { STAGE_FLUSHING, 10000 },
	[STAGE_CLOSING] = { STAGE_FLUSHING },
	[STAGE_FLUSHING] = { STAGE_EXITED },
};

bool
shutdown_has(const struct shutdown *s, enum shutdown_reason reason)
{
	return (s->reasons & 1U << reason) != 0;
}

bool
shutdown_is_urgent(const struct shutdown *s)
{
	return s->reasons >= 1U << SHUTDOWN_FLEET;
}

void
shutdown_request(struct shutdown *s, enum shutdown_reason reason, int code)
{
	if (reason == SHUTDOWN_SIGNAL && shutdown_has(s, reason))
		s->signals++;
	else if (reason == SHUTDOWN_SIGNAL && !shutdown_has(s, SHUTDOWN_FLEET))
		s->signal = code;
	else if (reason == SHUTDOWN_ERROR && s->status == EX_OK)
		s->status = code;
	else if (reason == SHUTDOWN_IN_DOUBT)
		s->status = EX_TEMPFAIL;
	s->reasons |= 1U << reason;
}

/* Returns the next stage if the current one is complete, and otherwise the current one. */
static enum shutdown_stage
completed(const struct shutdown *s, const struct shutdown_facts *f)
{
	if (s->stage == STAGE_RUNNING)
		return STAGE_DRAINING;
	if (s->stage <= STAGE_KILLING)
		return f->idle ? STAGE_RELEASING : s->stage;
	if (s->stage <= STAGE_CLOSING)
		return f->closed ? STAGE_FLUSHING : f->released ? STAGE_CLOSING : s->stage;
	return f->flushed ? STAGE_EXITED : s->stage;
}

enum shutdown_step
shutdown_advance(struct shutdown *s, const struct shutdown_facts *f)
{
	enum shutdown_stage next = completed(s, f);
	enum shutdown_step step = STEP_COMPLETED;

	if (!shutdown_requested(s) || s->stage == STAGE_EXITED)
		return STEP_NONE;
	/* A postponed deadline returns to at most --grace from now, as a signal can end the wait that postponed it. */
	if (s->stage == STAGE_DRAINING && s->deadline > f->now + s->grace_ms)
		s->deadline = f->now + s->grace_ms;
	if (s->signals == 0 && f->busy_until > s->deadline)
		s->deadline = f->busy_until;
	if (next == s->stage) {
		if (s->signals_obeyed == s->signals && f->now < s->deadline)
			return STEP_NONE;
		step = s->signals_obeyed < s->signals ? STEP_INTERRUPTED : STEP_TIMED_OUT;
		s->signals_obeyed += step == STEP_INTERRUPTED;
		if ((next = stages[s->stage].forced) != STAGE_EXITED)
			shutdown_request(s, SHUTDOWN_IN_DOUBT, 0);
	}
	if (next == STAGE_DRAINING || stages[next].limit_ms > 0)
		s->deadline = f->now + (next == STAGE_DRAINING ? s->grace_ms : stages[next].limit_ms);
	s->stage = next;
	return step;
}

/* With --until-empty, a run in which every attempt failed is no success, unless somebody stopped it. */
struct shutdown_verdict
shutdown_verdict(const struct shutdown *s, const struct shutdown_summary *run)
{
	const struct counters *c = run->counters;
	bool stopped = shutdown_has(s, SHUTDOWN_SIGNAL) || shutdown_has(s, SHUTDOWN_FLEET);

	if (shutdown_has(s, SHUTDOWN_BROKEN_PIPE))
		return (struct shutdown_verdict){ EX_IOERR, SIGPIPE, VERDICT_REPORTED };
	if (s->status != EX_OK || s->signal == SIGINT)
		return (struct shutdown_verdict){ s->status, s->status == EX_OK ? SIGINT : 0, VERDICT_REPORTED };
	if (run->not_copied)
		return (struct shutdown_verdict){ EX_TEMPFAIL, 0, VERDICT_REPORTED };
	if (run->unreachable && !stopped)
		return (struct shutdown_verdict){ EX_UNAVAILABLE, 0, VERDICT_UNREACHABLE };
	if (run->recounted)
		return (struct shutdown_verdict){ EX_TEMPFAIL, 0, VERDICT_RECOUNTED };
	if (c->succeeded < c->max_taken ||
	    (run->until == FINISH_WHEN_EMPTY && !stopped && c->succeeded == 0 && c->failed > 0))
		return (struct shutdown_verdict){ EX_FEWER, 0, VERDICT_FEWER };
	if (run->until == FINISH_WHEN_DONE && !shutdown_has(s, SHUTDOWN_DRAINED))
		return (struct shutdown_verdict){ EX_FEWER, 0, VERDICT_UNFINISHED };
	if (run->until == FINISH_WHEN_DONE && run->gave_up)
		return (struct shutdown_verdict){ EX_FEWER, 0, VERDICT_REPORTED };
	return (struct shutdown_verdict){ EX_OK, 0, VERDICT_OK };
}
