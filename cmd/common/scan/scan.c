/* SPDX-License-Identifier: MIT */
/* See scan.h. */
#include <sys/param.h>

#include <stdlib.h>

#include <rmq_probe.h>
#include <rmq_tuning.h>

#include "loop/limits.h"
#include "loop/link.h"
#include "loop/loop.h"
#include "scan/scan.h"
#include "tool/memory.h"
#include "tool/tool.h"

void
scan_init(struct scan *s, const struct scan_config *config, struct rmq *mq, const struct rmq_config *session)
{
	*s = (struct scan){ .config = *config, .mq = mq, .browse = browse_new(config, mq, session),
	    .unsettled = unsettled_new(session, mq, config->requeues),
	    .copy_test = copy_test_new(session, mq, config->timeout), .cancel_at = -1 };
	s->safeguard = safeguard_new(&s->config, mq, session, s->browse, s->unsettled);
	if ((s->rest = calloc(config->nqueues + 1, sizeof *s->rest)) == NULL)
		tool_fail(EX_OSERR, "cannot keep a message: out of memory");
}

void
scan_free(struct scan *s)
{
	browse_free(s->browse);
	free(s->rest);
}

/*
 * A stopping scan does not wait to reconnect.  RMQ_STOPPED outside a stop means that the caller has cancelled in order
 * to subscribe again.  That must wait if the last deliveries of a page have suspended the scan.
 */
bool
scan_event(struct scan *s, const struct rmq_event *e)
{
	if (safeguard_event(s->safeguard, e))
		return true;
	if (e->type == RMQ_STOPPED && scan_suspended(s)) {
		s->resume_due = true;
		return true;
	}
	unsettled_event(s->unsettled, e);
	if (scan_stopping(s))
		unsettled_stopping(s->unsettled);
	if (browse_event(s->browse, e, scan_stopping(s)))
		return true;
	if (e->type == RMQ_LOST) {
		safeguard_lost(s->safeguard);
		unsettled_lost(s->unsettled);
	}
	if (e->type == RMQ_LOST && scan_stopping(s))
		s->stage = s->stage >= SCAN_CLOSING ? SCAN_CLOSED : SCAN_STOPPED;
	else if (e->type == RMQ_STOPPED && scan_stopping(s))
		s->stage = MAX(s->stage, SCAN_STOPPED);
	else if (e->type == RMQ_STOPPED)
		rmq_resume_consuming(s->mq);
	else if (e->type == RMQ_CLOSED)
		s->stage = safeguard_needs_count(s->safeguard) ? SCAN_COUNTING : SCAN_CLOSED;
	return false;
}

/* Handles the RMQ_STOPPED that a suspension has put off, as the session does not repeat it. */
static void
end_page(struct scan *s)
{
	if (!s->resume_due)
		return;
	s->resume_due = false;
	scan_event(s, &(struct rmq_event){ .type = RMQ_STOPPED });
}

void
scan_add(const struct scan *s, const struct rmq_delivery *d, const char *queue)
{
	unsettled_add(s->unsettled, d, queue);
	safeguard_delivered(s->safeguard, d, queue);
	if (s->requeuing)
		safeguard_hold(s->safeguard, d->tag, d);
}

void
scan_hold(struct scan *s, uint64_t tag, const struct rmq_delivery *d)
{
	safeguard_hold(s->safeguard, tag, d);
	if (!scan_stopping(s))
		copy_test_require(s->copy_test, safeguard_exhausted(s->safeguard, tag));
}

/* Exhausted messages are in memory anyway, so only the output of the others needs a fixed bound. */
size_t
scan_slack(const struct scan *s, uint64_t tag)
{
	if (!safeguard_saw_exhausted(s->safeguard))
		return 0;
	return memory_share(safeguard_exhausted(s->safeguard, tag) != NULL ? MEMORY_READ_AHEAD : MEMORY_BACKLOG);
}

/* The first messages may yet have to stay, and only then would their copies be tested. */
static bool
awaits_first_outcome(const struct scan *s, uint64_t in_flight)
{
	return safeguard_saw_exhausted(s->safeguard) && in_flight > 0 &&
	    in_flight >= browse_progress(s->browse, 0).deliveries;
}

const char *
scan_page(struct scan *s, uint64_t in_flight, bool may_count)
{
	if (scan_stopping(s))
		return NULL;
	safeguard_sync(s->safeguard);
	copy_test_run(s->copy_test);
	if (copy_test_failure(s->copy_test) != NULL) {
		s->copy_failed = true;
		return copy_test_failure(s->copy_test);
	}
	end_page(s);
	browse_suspend(s->browse, scan_suspended(s) || awaits_first_outcome(s, in_flight));
	browse_run(s->browse, in_flight, may_count);
	if (browse_alarmed(s->browse))
		return "stopped early to release the held messages: the broker is low on memory and blocks all "
		    "publishers";
	return NULL;
}

void
scan_run(struct scan *s)
{
	if (scan_stopping(s))
		copy_test_run(s->copy_test);
	if (safeguard_saw_exhausted(s->safeguard))
		rmq_keep_deliveries(s->mq);
	safeguard_sync(s->safeguard);
	unsettled_run(s->unsettled, rmq_now());
	if (s->stage == SCAN_COUNTING && safeguard_count_after(s->safeguard))
		s->stage = SCAN_CLOSED;
	if (s->cancel_at >= 0 && (rmq_now() >= s->cancel_at || s->stage >= SCAN_STOPPED)) {
		s->cancel_at = -1;
		rmq_stop_consuming(s->mq);
	}
}

/* The connection for copies is opened only after that of their test has been closed. */
int64_t
scan_prepare(const struct scan *s, struct rmq *sessions[static 2])
{
	struct rmq *testing = copy_test_session(s->copy_test);
	int64_t deadline = loop_earlier(copy_test_deadline(s->copy_test), unsettled_deadline(s->unsettled));

	sessions[0] = testing != NULL ? testing : copies_session(unsettled_copies(s->unsettled));
	sessions[1] = scan_stopping(s) ? NULL : browse_session(s->browse);
	if (s->stage == SCAN_COUNTING) {
		sessions[1] = safeguard_session(s->safeguard);
		return loop_earlier(deadline, safeguard_deadline(s->safeguard));
	}
	return loop_earlier(deadline, scan_stopping(s) ? s->cancel_at : browse_deadline(s->browse));
}

void
scan_counted(struct scan *s, unsigned queue, uint32_t messages, bool shared)
{
	struct scan_progress p = browse_progress(s->browse, queue);

	if (queue < s->config.nqueues)
		s->rest[queue] = (struct scan_rest){ .ready = p.surplus + (p.complete ? messages : 0),
		    .shared = shared };
}

void
scan_drained(struct scan *s)
{
	s->drained = true;
}

/* The consumers are cancelled even while disconnected, so that a new connection does not subscribe. */
void
scan_stop(struct scan *s, int64_t cancel_at)
{
	if (scan_stopping(s))
		return;
	s->stage = SCAN_STOPPING;
	s->cancel_at = cancel_at;
	copy_test_stopping(s->copy_test);
	end_page(s);
	if (cancel_at < 0)
		rmq_stop_consuming(s->mq);
}

int64_t
scan_extend(struct scan *s, int64_t deadline)
{
	if (deadline >= 0)
		deadline = MAX(deadline, copy_test_deadline(s->copy_test));
	if (deadline >= 0 && safeguard_counted_at(s->safeguard) > 0)
		deadline = MAX(deadline, safeguard_counted_at(s->safeguard) + LINK_GRACE);
	return unsettled_extend(s->unsettled, deadline, browse_abandoned(s->browse));
}

/* Returns whether the scan may take all messages of some queue.  The consumers resume together, so others get one. */
static bool
raise_prefetches(struct scan *s)
{
	bool any = false;

	for (unsigned i = 0; i < s->config.nqueues; i++) {
		bool takes_all = safeguard_may_take_all(s->safeguard, i);

		rmq_prefetch(s->mq, i, takes_all ? UINT16_MAX : 1, 0);
		any = any || takes_all;
	}
	return any;
}

/* While a full queue refuses the copies, the scan consumes again, and holds all that it gets until they are done. */
static void
make_room(struct scan *s)
{
	const struct copies *copies = unsettled_copies(s->unsettled);

	if (s->making_room && copies_idle(copies)) {
		rmq_stop_consuming(s->mq);
		s->making_room = false;
	} else if (!s->making_room && s->stage == SCAN_STOPPED && copies_refused(copies) && raise_prefetches(s)) {
		rmq_resume_consuming(s->mq);
		unsettled_hold_rest(s->unsettled);
		s->stage = SCAN_STOPPING;
		s->making_room = true;
	}
}

/* A run that has held nothing on purpose tests its copies only now, to learn their route. */
bool
scan_requeue(struct scan *s, bool connected)
{
	struct copies *copies = unsettled_copies(s->unsettled);

	make_room(s);
	if (s->stage != SCAN_STOPPED)
		return false;
	if (!s->requeuing)
		copy_test_require(s->copy_test, safeguard_any_exhausted(s->safeguard));
	s->requeuing = true;
	if (connected && copy_test_session(s->copy_test) != NULL)
		return false;
	unsettled_flush(s->unsettled, 1);
	if (connected && !rmq_failed(s->mq) && !safeguard_count_before(s->safeguard))
		return false;
	if (copy_test_by_exchange(s->copy_test))
		copies_use_exchange(copies);
	unsettled_requeue_all(s->unsettled);
	return !connected || copies_idle(copies);
}

void
scan_disconnect(struct scan *s, bool connected)
{
	s->stage = connected ? SCAN_CLOSING : SCAN_CLOSED;
	if (connected)
		rmq_close(s->mq);
}

void
scan_finish(struct scan *s, bool interrupted)
{
	safeguard_sync(s->safeguard);
	unsettled_requeue_all(s->unsettled);
	unsettled_abort(s->unsettled,
	    interrupted ? "interrupted again" : "the run ended before the broker confirmed the copy");
	if (rmq_failed(s->mq))
		safeguard_lost(s->safeguard);
	unsettled_lost(s->unsettled);
	s->copy_failed |= safeguard_finish(s->safeguard);
	s->dropped = unsettled_dropped(s->unsettled);
	unsettled_free(s->unsettled);
	copy_test_free(s->copy_test);
	s->stage = MAX(s->stage, SCAN_STOPPING);
}

void
scan_report(const struct scan *s, enum scan_purpose purpose)
{
	for (unsigned i = 0; i < s->config.nqueues; i++) {
		if (browse_progress(s->browse, i).gave_up)
			tool_warn("warning: the scan of queue '%s' may be incomplete: new messages kept arriving, and "
			    "can overtake older ones of a lower priority", s->config.queues[i]);
		if (s->drained && s->rest[i].shared && purpose != SCAN_TAKES)
			tool_warn("warning: messages that the consumers of queue '%s' are working on %s",
			    s->config.queues[i], purpose == SCAN_COUNTS ? "are not counted" : "were not examined");
	}
}
