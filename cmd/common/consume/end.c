/* SPDX-License-Identifier: MIT */
/* Decides when a receiver ends: its time limits and signals. */
#include <sys/param.h>

#include "consume/receiver.h"
#include "loop/limits.h"
#include "loop/loop.h"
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
	if (limit_options.idle_timeout < 0 || !r->link.up || receiver_is_busy(r))
		return -1;
	if (r->acker.delay_until >= 0 || receiver_proof_deadline(r) >= 0)
		return -1;
	return link_idle_since(r->mq, r->active_at) + limit_options.idle_timeout;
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

/* On a narrow link, the broker's answer to a stop lies behind the prefetched messages, so their arrival extends it. */
static void
extend_grace(struct receiver *r)
{
	int64_t after_activity = link_active_at(r->mq, r->signal_at) + LINK_GRACE;
	int64_t latest = r->signal_at + ARRIVAL_MS;

	r->give_up_at = MAX(r->give_up_at, MIN(after_activity, latest));
}

void
receiver_check_limits(struct receiver *r)
{
	if (scan_stopping(&r->scan) && acknowledges(r))
		link_check_stop(&r->link, r->mq);
	if (r->signal != 0 && acknowledges(r))
		extend_grace(r);
	if (r->hurried)
		r->give_up_at = scan_extend(&r->scan, r->give_up_at);
	if (scan_stopping(&r->scan)) {
		if (passed(r->end_at))
			hurry(r);
	} else if (passed(receiver_deadline(r))) {
		r->timed_out = true;
		hurry(r);
	}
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
	bool session_over = r->scan.stage >= SCAN_CLOSED || rmq_failed(r->mq);

	if (session_over && !output_pending(&r->out))
		return true;
	return passed(r->give_up_at);
}
