/* SPDX-License-Identifier: MIT */
/* Gathers the facts for pace.h, and sets the prefetch that it decides on. */
#include "consume/receiver.h"
#include "loop/limits.h"
#include "loop/loop.h"

enum { SYNC_GROUP = 100 };	/* the most output records that share one sync */

static struct pace_facts
gather_facts(const struct receiver *r, unsigned source)
{
	struct pace_facts f = { .now = rmq_now(), .round_trip_ms = rmq_answer_time(r->mq),
	    .in_effect = rmq_window(r->mq, source).prefetch,
	    .remaining = limits_left(r->taken),
	    .capacity = (uint64_t)rmq_progress(r->mq).capacity / r->what->nqueues,
	    .written = r->out.written + output_withheld(&r->out),
	    .blocked = r->out.blocked, .reader_is_slow = reader_is_slow(&r->out.reader) };

	for (unsigned i = 0; i < r->what->nqueues; i++)
		f.others += i != source ? r->sources[i].pace.n : 0;
	return f;
}

static bool
may_adapt(const struct receiver *r)
{
	return r->driver.link.up && !driver_stopping(&r->driver) && !r->sources->pace.fixed;
}

/* Each queue must reach a sync by itself before its prefetch is used up. */
unsigned
receiver_sync_group(const struct receiver *r)
{
	uint64_t group = SYNC_GROUP;

	for (size_t i = 0; i < r->what->nqueues; i++)
		if (r->sources[i].pace.n / 2 < group)
			group = r->sources[i].pace.n / 2;
	return group > 0 ? (unsigned)group : 1;
}

/* Measuring the pipe takes a system call, so it is done only when the prefetch is used up. */
void
receiver_adjust_prefetch(struct receiver *r)
{
	for (unsigned i = 0; i < r->what->nqueues && may_adapt(r); i++) {
		struct pace *p = &r->sources[i].pace;
		struct pace_facts f = gather_facts(r, i);
		uint64_t before = p->n;
		uint16_t n;

		if (p->came >= p->n)
			f.unread = (uint64_t)output_unread(&r->out) + output_withheld(&r->out);
		if ((n = pace_decide(p, &f)) > 0)
			rmq_prefetch(r->mq, i, n, 0);
		if (p->n != before)
			r->out.group = receiver_sync_group(r);
	}
}

void
receiver_reset_prefetch(struct receiver *r)
{
	for (unsigned i = 0; i < r->what->nqueues; i++) {
		struct pace_facts f = gather_facts(r, i);
		uint16_t n = pace_lost(&r->sources[i].pace, &f, r->driver.link.taken_back);

		if (n > 0)
			rmq_prefetch(r->mq, i, n, 0);
	}
}

int64_t
receiver_prefetch_time(const struct receiver *r)
{
	int64_t time = -1;

	for (unsigned i = 0; i < r->what->nqueues && may_adapt(r); i++) {
		struct pace_facts f = gather_facts(r, i);

		time = loop_earlier(time, pace_deadline(&r->sources[i].pace, &f));
	}
	return time;
}
