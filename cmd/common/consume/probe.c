/* SPDX-License-Identifier: MIT */
/* See probe.h.  Consumers are numbered: one for each queue, then the end probes, then the tail probe. */
#include <rmq_probe.h>
#include <rmq_tuning.h>

#include "consume/bookmark.h"
#include "consume/probe.h"
#include "loop/limits.h"

enum { TAIL_PREFETCH = 1000 };

static struct {
	bool		 active;
	bool		 seeking;	/* the checkpoint has no offset yet */
	unsigned	 consumer;
	uint64_t	 next_offset;	/* the offset after the last message that the probe has seen */
	int64_t		 save_at;	/* when to save next_offset as the checkpoint; -1: never */
} tail = { .save_at = -1 };

void
probe_start(struct rmq *mq, const struct consume *what, const struct consume_plan *plan)
{
	tail.consumer = (unsigned)what->nqueues;
	for (size_t i = 0; i < what->nqueues && limit_options.until_empty && plan->has_offset; i++) {
		stream_subscribe(mq, (struct rmq_consumer){ what->queues[i], 1 }, "next");
		tail.consumer++;
	}
	tail.active = tail.seeking = bookmark_lacks_position() && stream_offset_is_relative();
	if (tail.active)
		stream_subscribe(mq, (struct rmq_consumer){ what->queues[0], TAIL_PREFETCH }, "last");
}

/* Whether the consumers were cancelled.  A probe may then get a message that the main consumer has missed. */
static bool
cancel_sent(const struct driver *driver)
{
	return driver_stopping(driver) && driver->cancel_at < 0;
}

static int64_t
quiet_at(const struct rmq *mq)
{
	return rmq_now() + STREAM_QUIET_MS + 2 * rmq_answer_time(mq);
}

void
probe_ready(struct driver *driver)
{
	if (tail.active && !cancel_sent(driver))
		tail.save_at = quiet_at(driver->mq);
}

bool
probe_delivered(struct driver *driver, struct stream *stream, const struct rmq_delivery *d)
{
	int64_t offset = stream_offset_of(driver->mq, d);

	/* This is an ordinary queue, so the probe has taken a message from it, which must go back. */
	if (rmq_queue_type(driver->mq, d->consumer) == RMQ_QUEUE_NOT_STREAM) {
		rmq_cancel(driver->mq, d->consumer);
		return unsettled_requeue(driver->unsettled, d->tag, false);
	}
	if (offset < 0 || cancel_sent(driver))
		return false;
	if (d->consumer != tail.consumer) {
		stream_ends_at(stream, offset);
		rmq_cancel(driver->mq, d->consumer);
		if (driver->config.scan.peeks)		/* an unacked delivery would prevent later cumulative acks */
			unsettled_ack_later(driver->unsettled, d->tag);
		return false;
	}
	if (tail.active) {
		tail.next_offset = (uint64_t)offset + 1;
		tail.save_at = quiet_at(driver->mq);
		rmq_ack(driver->mq, d->tag, false);
	}
	return tail.active;
}

static void
end_tail(struct rmq *mq)
{
	tail.active = tail.seeking = false;
	tail.save_at = -1;
	rmq_cancel(mq, tail.consumer);
}

void
probe_preempt(struct rmq *mq, uint64_t offset)
{
	if (!tail.active && !bookmark_lacks_position())
		return;
	bookmark_set_position(offset);
	end_tail(mq);
}

void
probe_lost(struct driver *driver)
{
	probe_save(driver, true);
	if (tail.active && !bookmark_lacks_position())
		end_tail(driver->mq);
}

int64_t
probe_cancel_time(const struct rmq *mq)
{
	return tail.seeking && rmq_consuming(mq) ? quiet_at(mq) : -1;
}

int64_t
probe_deadline(void)
{
	return tail.save_at;
}

void
probe_save(struct driver *driver, bool lost)
{
	if (tail.save_at < 0 || (rmq_now() < tail.save_at && !lost && driver->stage < DRIVER_STOPPED))
		return;
	tail.save_at = -1;
	tail.seeking = false;
	bookmark_set_position(tail.next_offset);
	rmq_read_from(driver->mq, 0, tail.next_offset);
}
