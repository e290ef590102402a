/* SPDX-License-Identifier: MIT */
/* What was written is acknowledged; at the end, what is in hand goes back and the connection closes. */

#include "consume/receiver.h"
#include "consume/summary.h"

static void
say_goodbye(struct receiver *r)
{
	receiver_give_back(r);
	if (r->link.up && !giveback_done(&r->back))
		return;
	ending_reach(&r->ending, ENDING_CLOSING);
	if (r->link.up)
		rmq_close(r->mq);
	else
		ending_reach(&r->ending, ENDING_CLOSED);
}

/* To acknowledge what a stream sent only tells it to send more. */
static void
go_on(struct receiver *r)
{
	if (r->sources->tag != r->acked)
		rmq_ack(r->mq, r->sources->tag, true);
	r->acked = r->sources->tag;
	probe_save(r);
	if (rmq_now() >= bookmark_time(r->out.settled))
		bookmark_save(r->out.settled);
	if (!bookmark_good(r))
		receiver_stop(r);
}

static void
acknowledge(struct receiver *r)
{
	if (r->out.settled == r->acked || pace_quiet(r, rmq_now()))
		return;
	giveback_ack(&r->back, r->out.settled, true);
	r->acked = r->out.settled;
	r->acked_at = rmq_now();
}

void
receiver_settle(struct receiver *r)
{
	if (r->ending >= ENDING_STOPPING)
		summary_print(&r->out);
	output_io(&r->out, r->revents);
	if (r->ending >= ENDING_STOPPING)
		output_finish(&r->out);
	if (r->out.error != 0)
		receiver_stop(r);	/* first, or the acknowledgements would bring more messages */
	if (bookmark_file != NULL)
		go_on(r);
	else
		acknowledge(r);
	if (r->ending >= ENDING_STOPPED && r->ending < ENDING_CLOSING && !output_pending(&r->out))
		say_goodbye(r);
}
