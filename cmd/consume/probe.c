/* SPDX-License-Identifier: MIT */
/*
 * Finds the end of a stream, which AMQP does not report, with short-lived extra consumers.
 *
 * For --until-empty, an end probe starts at "next".  Its first message is the first one published after the start,
 * and reading stops before it.
 *
 * For a new --checkpoint with a relative --offset, a tail probe starts at "last".  If the main consumer gets nothing,
 * the checkpoint is set behind the last message that the probe has seen.  The probe subscribes second, so whatever
 * it alone sees is older than the main consumer's position.
 *
 * Consumers are numbered: one for each queue, then the end probes, then the tail probe.
 */

#include "consume/receiver.h"
#include "loop/limits.h"
#include "message/pairs.h"
#include "tool/tool.h"

enum { TAIL_PREFETCH = 1000 };

static struct {
	bool		 active;
	unsigned	 consumer;
	uint64_t	 next_offset;	/* behind the last message seen */
	int64_t		 save_at;	/* -1: nothing to save */
} tail = { .save_at = -1 };

static void
subscribe(struct rmq *mq, const char *queue, const char *offset, uint16_t prefetch)
{
	struct rmq_table *arguments = NULL;

	if (pairs_add_typed(&arguments, STREAM_OFFSET, RMQ_STRING, offset) != NULL)
		tool_fail(EX_OSERR, "cannot receive: out of memory");
	rmq_consume(mq, &(struct rmq_consumer){ .queue = queue, .prefetch = prefetch, .arguments = arguments });
	rmq_table_free(arguments);
}

void
probe_start(struct receiver *r)
{
	tail.consumer = (unsigned)r->what->nqueues;
	for (size_t i = 0; i < r->what->nqueues; i++) {
		r->sources[i].end = INT64_MAX;
		if (limit_options.until_empty && stream_has_offset()) {
			subscribe(r->mq, r->what->queues[i], "next", 1);
			tail.consumer++;
		}
	}
	tail.active = r->seeks_position = bookmark_lacks_position() && stream_offset_is_relative();
	if (tail.active)
		subscribe(r->mq, r->what->queues[0], "last", TAIL_PREFETCH);
}

/* From then on, the tail probe may get a message that the main consumer has missed. */
static bool
cancel_sent(const struct receiver *r)
{
	return r->ending >= ENDING_STOPPING && r->cancel_at < 0;
}

static void
schedule_save(const struct receiver *r)
{
	tail.save_at = rmq_now() + PROBE_QUIET_MS + 2 * rmq_answer_time(r->mq);
}

void
probe_ready(const struct receiver *r)
{
	if (tail.active && !cancel_sent(r))
		schedule_save(r);
}

void
probe_delivered(struct receiver *r, const struct rmq_delivery *d)
{
	int64_t offset = receiver_header(r, d, STREAM_OFFSET);

	if (rmq_queue_type(r->mq, d->consumer) == RMQ_QUEUE_NOT_STREAM) {	/* so the probe has taken a message */
		rmq_cancel(r->mq, d->consumer);
		unsettled_requeue(r->unsettled, d->tag, false);
		empty_gave_back(&r->empty);
		return;
	}
	if (offset < 0 || cancel_sent(r))
		return;
	if (d->consumer != tail.consumer) {
		struct source *s = &r->sources[d->consumer - r->what->nqueues];

		s->end = offset < s->end ? offset : s->end;
		rmq_cancel(r->mq, d->consumer);
		if (peek_only)		/* or no later ack could be cumulative */
			unsettled_ack_later(r->unsettled, d->tag);
	} else if (tail.active) {
		tail.next_offset = (uint64_t)offset + 1;
		r->last = rmq_now();
		schedule_save(r);
		rmq_ack(r->mq, d->tag, false);
	}
}

bool
probe_admits(struct receiver *r, struct source *s)
{
	if (tail.active || bookmark_lacks_position()) {
		bookmark_set_position((uint64_t)s->offset);
		tail.active = r->seeks_position = false;
		tail.save_at = -1;
		rmq_cancel(r->mq, tail.consumer);
	}
	s->at_end = s->at_end || s->offset >= s->end;
	return !s->at_end;
}

int64_t
probe_deadline(void)
{
	return tail.save_at;
}

void
probe_save(struct receiver *r)
{
	bool lost = !r->link.up && r->link.loss != NULL;

	if (tail.save_at < 0 || (rmq_now() < tail.save_at && !lost && r->ending < ENDING_STOPPED))
		return;
	tail.save_at = -1;
	r->seeks_position = false;
	bookmark_set_position(tail.next_offset);
	rmq_read_from(r->mq, 0, tail.next_offset);
}
