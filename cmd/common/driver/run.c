/* SPDX-License-Identifier: MIT */
/* One turn of the driver; see driver.h. */
#include <rmq_probe.h>

#include "driver/steps.h"
#include "loop/loop.h"
#include "tool/tool.h"

/*
 * Whether deliveries are no part of the run: they only make room, or the connection has ended and they may be
 * exhausted.  They are taken at once, so that they get into the backup.
 */
static bool
is_rescuing(const struct driver *d)
{
	return d->scan->requeuing || (rmq_loss_pending(d->mq) && safeguard_saw_exhausted(d->scan->safeguard));
}

static void
on_delivery(struct driver *d, const struct rmq_delivery *delivery)
{
	link_delivered(&d->link, delivery);
	d->deliveries++;
	if (!is_rescuing(d) || delivery->consumer >= d->config.nqueues)
		d->config.ops->deliver(d->config.sink, delivery);
	else if (rmq_queue_type(d->mq, delivery->consumer) != RMQ_QUEUE_STREAM)
		driver_track(d, delivery);
}

/* The end of a page is meant for the scan, but a sink must know of it, because it explains a lack of deliveries. */
static void
on_event(struct driver *d, const struct rmq_event *e)
{
	const char *words;

	if (e->type == RMQ_DELIVERED) {
		on_delivery(d, &e->delivery);
		return;
	}
	words = link_event(&d->link, e);
	if (!driver_scan_event(d, e) || e->type == RMQ_STOPPED)
		d->config.ops->event(d->config.sink, e, words);
}

static bool
must_wait(struct driver *d)
{
	return d->config.ops->is_full != NULL && d->config.ops->is_full(d->config.sink) && !driver_stopping(d) &&
	    !is_rescuing(d);
}

static void
take_events(struct driver *d)
{
	struct rmq_event e;

	while (!must_wait(d) && rmq_next(d->mq, &e))
		on_event(d, &e);
	if (must_wait(d) && rmq_pending(d->mq) && rmq_next(d->mq, &e))
		on_event(d, &e);
	d->backlog = must_wait(d);
}

static void
ask_for_page(struct driver *d, struct sink_load load)
{
	const char *obstacle = driver_page(d, load);

	if (obstacle == NULL)
		return;
	d->config.ops->fail(d->config.sink, d->copy_failed ? EX_TEMPFAIL : EX_FEWER, obstacle);
	driver_stop(d);
}

/* Keeps the backup, the copies and a postponed cancel going. */
static void
run_scan(struct driver *d)
{
	struct driver_scan *s = d->scan;

	if (driver_stopping(d))
		copy_test_run(s->copy_test);
	if (safeguard_saw_exhausted(s->safeguard))
		rmq_keep_deliveries(d->mq);
	safeguard_sync(s->safeguard);
	unsettled_run(d->unsettled, rmq_now());
	if (d->stage == DRIVER_COUNTING && safeguard_count_after(s->safeguard))
		d->stage = DRIVER_CLOSED;
	if (loop_passed(d->cancel_at) || (d->cancel_at >= 0 && d->stage >= DRIVER_STOPPED)) {
		d->cancel_at = -1;
		rmq_stop_consuming(d->mq);
	}
}

/* Requeues what is held, and closes the session, once the sink has settled everything else. */
static void
settle(struct driver *d)
{
	const struct sink_ops *ops = d->config.ops;

	if ((ops->settle != NULL && !ops->settle(d->config.sink)) || !driver_requeue(d))
		return;
	if (ops->close != NULL)
		ops->close(d->config.sink);
	d->stage = d->link.up ? DRIVER_CLOSING : DRIVER_CLOSED;
	if (d->link.up)
		rmq_close(d->mq);
}

void
driver_step(struct driver *d)
{
	d->config.ops->begin(d->config.sink, &d->poll);
	take_events(d);
	ask_for_page(d, d->config.ops->work(d->config.sink));
	driver_check_limits(d);
	run_scan(d);
	settle(d);
}

static bool
session_is_over(const struct driver *d)
{
	return d->stage == DRIVER_CLOSED || rmq_failed(d->mq);
}

/* The connection for copies is opened only after that of their test has been closed. */
static int64_t
prepare_scan(const struct driver *d, struct rmq *sessions[static 2])
{
	const struct driver_scan *s = d->scan;
	struct rmq *testing = copy_test_session(s->copy_test);
	int64_t deadline = loop_earlier(copy_test_deadline(s->copy_test), unsettled_deadline(d->unsettled));

	sessions[0] = testing != NULL ? testing : copies_session(unsettled_copies(d->unsettled));
	sessions[1] = driver_stopping(d) ? NULL : browse_session(s->browse);
	if (d->stage == DRIVER_COUNTING) {
		sessions[1] = safeguard_session(s->safeguard);
		return loop_earlier(deadline, safeguard_deadline(s->safeguard));
	}
	return driver_stopping(d) ? deadline : loop_earlier(deadline, browse_deadline(s->browse));
}

void
driver_wait(struct driver *d, int64_t deadline)
{
	struct rmq *sessions[4] = { session_is_over(d) ? NULL : d->mq };

	d->poll.fds[0] = (struct pollfd){ .fd = -1 };
	d->poll.nfds = 1;
	d->poll.session = NULL;
	deadline = loop_earlier(deadline, d->config.ops->prepare(d->config.sink, &d->poll));
	deadline = loop_earlier(deadline, loop_earlier(driver_deadline(d), prepare_scan(d, sessions + 2)));
	sessions[1] = d->poll.session;
	loop_wait(sessions, 4, d->poll.fds, d->poll.nfds, d->backlog && !must_wait(d) ? 0 : deadline);
	driver_check_signals(d);
}

/* Even after the session has failed, the sink finishes with the messages that it already has. */
static bool
is_over(const struct driver *d)
{
	const struct sink_ops *ops = d->config.ops;

	if (loop_passed(d->give_up_at))
		return true;
	return session_is_over(d) && (ops->is_flushed == NULL || ops->is_flushed(d->config.sink));
}

void
driver_run(struct driver *d)
{
	while (d->interrupt.repeats == 0) {
		driver_step(d);
		if (is_over(d))
			return;
		driver_wait(d, -1);
	}
}
