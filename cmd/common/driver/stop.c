/* SPDX-License-Identifier: MIT */
/* The reasons to stop a run, and the time that the stop may take. */
#include <sys/param.h>

#include <signal.h>

#include "driver/steps.h"
#include "loop/limits.h"
#include "loop/loop.h"

enum { ARRIVAL_MS = 120000 };	/* how long arriving messages can delay a stop that needs its acks confirmed */

/*
 * The cancel comes first, or the queue would deliver again what it has just got back.  It is asked for even while
 * disconnected, so that a new connection does not subscribe.
 */
void
driver_stop(struct driver *d)
{
	if (driver_stopping(d))
		return;
	d->cancel_at = d->config.ops->stop != NULL ? d->config.ops->stop(d->config.sink) : -1;
	d->stage = DRIVER_STOPPING;
	copy_test_stopping(d->scan->copy_test);
	driver_end_page(d);
	if (d->cancel_at < 0)
		rmq_stop_consuming(d->mq);
}

void
driver_stop_drained(struct driver *d)
{
	d->drained = true;
	driver_stop(d);
}

void
driver_check_count(struct driver *d, uint64_t taken)
{
	if (limits_left(taken) == 0)
		driver_stop(d);
}

void
driver_give_up_within(struct driver *d, int64_t ms)
{
	if (d->give_up_at < 0)
		d->give_up_at = rmq_now() + ms;
}

static int64_t
time_limit(const struct driver *d)
{
	return d->config.ops->time_limit != NULL ? d->config.ops->time_limit(d->config.sink) : limits_deadline();
}

/* On a narrow link, the broker's answer to a stop lies behind the prefetched messages, so their arrival extends it. */
static void
await_arrivals(struct driver *d)
{
	int64_t after_activity = link_active_at(d->mq, d->signal_at) + LINK_GRACE;

	link_check_stop(&d->link, d->mq);
	if (d->interrupt.signal != 0)
		d->give_up_at = MAX(d->give_up_at, MIN(after_activity, d->signal_at + ARRIVAL_MS));
}

/* Postpones the end while deliveries are in flight that a quorum queue could drop, or while copies are tested. */
static void
await_requeue(struct driver *d)
{
	const struct driver_scan *s = d->scan;

	if (d->give_up_at >= 0)
		d->give_up_at = MAX(d->give_up_at, copy_test_deadline(s->copy_test));
	if (d->give_up_at >= 0 && safeguard_counted_at(s->safeguard) > 0)
		d->give_up_at = MAX(d->give_up_at, safeguard_counted_at(s->safeguard) + LINK_GRACE);
	d->give_up_at = unsettled_extend(d->unsettled, d->give_up_at, browse_abandoned(s->browse));
}

void
driver_check_limits(struct driver *d)
{
	if (!driver_stopping(d) && loop_passed(time_limit(d))) {
		d->timed_out = true;
		if (d->config.ops->time_out != NULL)
			d->config.ops->time_out(d->config.sink);
		driver_stop(d);
	}
	d->hurried = d->interrupt.signal != 0 || d->timed_out || limits_expired();
	if (d->hurried && d->config.awaits_arrivals && d->deliveries > 0)
		rmq_hurry_within(d->mq, ARRIVAL_MS);
	else if (d->hurried)
		rmq_hurry(d->mq);
	if (driver_stopping(d) && d->config.awaits_arrivals)
		await_arrivals(d);
	if (driver_stopping(d) && (d->hurried || d->give_up_at >= 0))
		await_requeue(d);
}

void
driver_check_signals(struct driver *d)
{
	int sig;

	while ((sig = loop_signal()) != 0)
		if (sig != SIGCHLD && interrupt_note(&d->interrupt, sig)) {
			d->signal_at = rmq_now();
			d->give_up_at = d->signal_at + LINK_GRACE;
			driver_stop(d);
		}
}

int64_t
driver_deadline(const struct driver *d)
{
	if (!driver_stopping(d))
		return time_limit(d);
	return loop_earlier(loop_earlier(d->give_up_at, d->cancel_at), d->hurried ? -1 : limits_deadline());
}
