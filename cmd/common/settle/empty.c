/* SPDX-License-Identifier: MIT */
/* See empty.h. */
#include <sys/param.h>

#include "settle/empty.h"
#include "tool/hint.h"
#include "tool/tool.h"

enum {
	PAUSE_MS = 20,		/* without a message, before the broker is asked */
	FIRST_AGAIN_MS = 2,	/* after the first round that found something; it doubles with each such round */
	AGAIN_MS = 100,		/* the limit of that, and the time that a requeue may take */
	MAX_GAP_MS = 200,	/* of the time between two answers, what counts as quiet */
	QUIET_MS = 500		/* what sent nothing for so long is at its end */
};

int64_t
empty_time(const struct empty *e, int64_t last)
{
	int64_t quiet = last + PAUSE_MS;

	if (e->waiting > 0)
		return -1;
	return e->ask_at > quiet ? e->ask_at : quiet;
}

void
empty_asked(struct empty *e, uint64_t cookie)
{
	if (e->waiting++ == 0)
		e->first_cookie = cookie;
	e->found = e->may_owe = e->missing = e->unshared = false;
}

void
empty_found(struct empty *e)
{
	e->found = true;
	e->rounds = 0;
}

void
empty_gave_back(struct empty *e)
{
	empty_found(e);
	e->ask_at = rmq_now() + AGAIN_MS;
}

/* Another consumer may have taken what is owed.  But one more than before may be that of the lost connection. */
static bool
is_shared(uint32_t before, uint32_t others, struct rmq_window window)
{
	return (before > 0 || others > 0) && (window.lost_by_get || others != before + 1);
}

static void
measure_quiet(struct empty *e, int64_t since_activity_ms)
{
	int64_t now = rmq_now(), gap = now - e->answered_at;

	e->answered_at = now;
	e->quiet_ms = since_activity_ms <= gap ? 0 : e->quiet_ms + (gap < MAX_GAP_MS ? gap : MAX_GAP_MS);
}

enum empty_verdict
empty_judge(struct empty *e, uint32_t *others, const struct rmq_event *count, struct rmq_window window,
    int64_t quiet_ms)
{
	measure_quiet(e, quiet_ms);
	if (count->count == RMQ_COUNT_UNKNOWN)
		return quiet_ms < EMPTY_STALL ? EMPTY_NO : EMPTY_UNKNOWN;
	if (window.lags_since != 0)
		return rmq_now() - window.lags_since < EMPTY_STALL ? EMPTY_NO : EMPTY_LAGGING;
	if (window.owed == 0 && !window.may_owe) {
		*others = count->others;
	} else if (count->count == RMQ_COUNT_EXACT) {
		e->may_owe = true;
		e->missing |= window.owes_long || (window.owed > 0 && !is_shared(*others, count->others, window));
		e->unshared = e->unshared || (window.may_owe && !is_shared(*others, count->others, window));
	}
	if (count->count == RMQ_COUNT_EXACT && count->messages > 0)
		return e->quiet_ms < EMPTY_STALL ? EMPTY_NO : EMPTY_STALLED;
	if (count->count != RMQ_COUNT_EXACT && e->quiet_ms < QUIET_MS)
		return EMPTY_NO;
	if (window.owed == 0 || count->count == RMQ_COUNT_STREAM || is_shared(*others, count->others, window))
		return EMPTY_YES;
	return EMPTY_OWED;
}

bool
empty_answered(struct empty *e, bool nothing)
{
	if (e->waiting == 0)
		return false;
	if (!nothing)
		empty_found(e);
	if (--e->waiting > 0)
		return false;
	e->rounds = e->found ? 0 : e->rounds + 1;
	if (e->found) {
		e->again_ms = MIN(MAX(2 * e->again_ms, FIRST_AGAIN_MS), AGAIN_MS);
		e->ask_at = MAX(e->ask_at, rmq_now() + e->again_ms);
	}
	return e->rounds >= 2;
}

void
empty_warn_unknown(const struct rmq_event *count, const char *queue)
{
	WARN_ONCE("cannot tell whether queue '%s' is empty: %.*s; waiting", queue, RMQ_TEXT(count->text));
}

bool
empty_is_owed(const struct empty *e, const struct link *link)
{
	return e->missing || (e->may_owe && rmq_now() - link->heard_at < EMPTY_NODE_DOWN);
}

void
empty_warn_owed(const struct empty *e, const struct link *link)
{
	if (!empty_is_owed(e, link))
		return;
	if (e->unshared)
		tool_warn("warning: nothing was redelivered after the lost connection; messages that it held may "
		    "return to the queue within a minute or two");
	else
		tool_warn("warning: not all messages of the lost connection were redelivered; another consumer has "
		    "them, or they may return to the queue within a minute or two");
}
