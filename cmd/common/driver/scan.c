/* SPDX-License-Identifier: MIT */
/*
 * The deliveries and pages of a scan.
 *
 * On RabbitMQ 4.3, any requeue drops an exhausted dead letter (see wear.h).  Once it holds one, a scan therefore reads
 * no further page until it knows that it can publish copies (see copy_test.h).  A move that has got one also reads
 * no further page until its first message is moved or has to stay.  A scan keeps such messages in a file while they are
 * at risk (see safeguard.h).
 */
#include <sys/param.h>

#include "driver/steps.h"
#include "tool/memory.h"

void
driver_consume(struct driver *d, struct rmq_consumer consumer, uint64_t most_messages)
{
	if (d->config.scan.nqueues > 0) {
		consumer.browse = true;
		consumer.prefetch = browse_first_page(d->scan->browse);
		if (consumer.subscribing == RMQ_SUBSCRIBE_NEVER)
			consumer.subscribing = browse_subscribing(d->scan->browse, most_messages);
	}
	rmq_consume(d->mq, &consumer);
}

void
driver_reserve(struct driver *d, uint64_t messages)
{
	browse_reserve(d->scan->browse, messages);
}

/*
 * A stopping run does not wait to reconnect.  RMQ_STOPPED outside a stop means that the consumers were cancelled in
 * order to subscribe again.  That must wait if the last deliveries of a page have suspended the scan.
 */
bool
driver_scan_event(struct driver *d, const struct rmq_event *e)
{
	struct driver_scan *s = d->scan;

	if (safeguard_event(s->safeguard, e))
		return true;
	if (e->type == RMQ_STOPPED && driver_is_suspended(d)) {
		s->resume_due = true;
		return true;
	}
	unsettled_event(d->unsettled, e);
	if (driver_stopping(d))
		unsettled_stopping(d->unsettled);
	if (browse_event(s->browse, e, driver_stopping(d)))
		return true;
	if (e->type == RMQ_LOST) {
		safeguard_lost(s->safeguard);
		unsettled_lost(d->unsettled);
	}
	if (e->type == RMQ_LOST && driver_stopping(d))
		d->stage = d->stage >= DRIVER_CLOSING ? DRIVER_CLOSED : DRIVER_STOPPED;
	else if (e->type == RMQ_STOPPED && driver_stopping(d))
		d->stage = MAX(d->stage, DRIVER_STOPPED);
	else if (e->type == RMQ_STOPPED)
		rmq_resume_consuming(d->mq);
	else if (e->type == RMQ_CLOSED)
		d->stage = safeguard_needs_count(s->safeguard) ? DRIVER_COUNTING : DRIVER_CLOSED;
	return false;
}

void
driver_end_page(struct driver *d)
{
	if (!d->scan->resume_due)
		return;
	d->scan->resume_due = false;
	driver_scan_event(d, &(struct rmq_event){ .type = RMQ_STOPPED });
}

/* The first messages may yet have to stay, and only then would their copies be tested. */
static bool
awaits_first_outcome(const struct driver *d, uint64_t in_flight)
{
	return safeguard_saw_exhausted(d->scan->safeguard) && in_flight > 0 &&
	    in_flight >= driver_progress(d, 0).deliveries;
}

const char *
driver_page(struct driver *d, struct sink_load load)
{
	struct driver_scan *s = d->scan;

	if (driver_stopping(d) || d->config.scan.nqueues == 0)
		return NULL;
	safeguard_sync(s->safeguard);
	copy_test_run(s->copy_test);
	if (copy_test_failure(s->copy_test) != NULL) {
		d->copy_failed = true;
		return copy_test_failure(s->copy_test);
	}
	driver_end_page(d);
	browse_suspend(s->browse, driver_is_suspended(d) || awaits_first_outcome(d, load.in_flight));
	browse_run(s->browse, load.in_flight, !load.counting);
	if (browse_alarmed(s->browse))
		return "stopped early to release the held messages: the broker is low on memory and blocks all "
		    "publishers";
	return NULL;
}

void
driver_track(struct driver *d, const struct rmq_delivery *delivery)
{
	const char *queue = driver_queue(d, delivery->consumer);

	unsettled_add(d->unsettled, delivery, queue);
	safeguard_delivered(d->scan->safeguard, delivery, queue);
	if (d->scan->requeuing)
		safeguard_hold(d->scan->safeguard, delivery->tag, delivery);
}

void
driver_hold(struct driver *d, uint64_t tag, const struct rmq_delivery *delivery)
{
	safeguard_hold(d->scan->safeguard, tag, delivery);
	if (!driver_stopping(d))
		copy_test_require(d->scan->copy_test, safeguard_exhausted(d->scan->safeguard, tag));
}

/* Exhausted messages are in memory anyway, so only the output of the others needs a fixed bound. */
size_t
driver_slack(const struct driver *d, uint64_t tag)
{
	if (!safeguard_saw_exhausted(d->scan->safeguard))
		return 0;
	return memory_share(safeguard_exhausted(d->scan->safeguard, tag) != NULL ? MEMORY_READ_AHEAD : MEMORY_BACKLOG);
}

bool
driver_admit(struct driver *d, const struct rmq_delivery *delivery, bool own)
{
	return browse_delivered(d->scan->browse, delivery, own);
}

void
driver_counted(struct driver *d, unsigned queue, uint32_t messages, bool shared)
{
	struct scan_progress p = driver_progress(d, queue);

	if (queue < d->config.scan.nqueues)
		d->scan->rest[queue] = (struct driver_rest){ p.surplus + (p.complete ? messages : 0), shared };
}

struct scan_progress
driver_progress(const struct driver *d, unsigned queue)
{
	return browse_progress(d->scan->browse, queue);
}

bool
driver_is_between_pages(const struct driver *d)
{
	return browse_pausing(d->scan->browse);
}

bool
driver_is_suspended(const struct driver *d)
{
	return !driver_stopping(d) && copy_test_pending(d->scan->copy_test);
}

bool
driver_is_alarmed(const struct driver *d)
{
	return browse_alarmed(d->scan->browse);
}

bool
driver_defers_acks(const struct driver *d)
{
	return !driver_stopping(d) && browse_defers_acks(d->scan->browse);
}
