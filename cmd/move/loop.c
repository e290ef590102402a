/* SPDX-License-Identifier: MIT */
/*
 * Two sessions in one loop.  The stages: moving; stopping, until the broker
 * sends no more and what was sent is settled; closing, until the broker said
 * that it has the acknowledgements.
 */

#include "loop/loop.h"
#include "loop/status.h"
#include "message/arguments.h"
#include "move/discard.h"
#include "move/intake.h"
#include "move/preview.h"
#include "output/progress.h"
#include "tool/tool.h"

static void
ask_count(struct mover *m)
{
	rmq_look_at_queue(m->from, m->plan->source);
	empty_asked(&m->empty, 1);
}

/* Nothing is taken before there is a place for it. */
static void
consume(struct mover *m)
{
	if (m->consuming || m->ending >= ENDING_STOPPING)
		return;
	m->consuming = true;
	ask_count(m);
}

/* The target. */

/* One message failed: it goes back, and the others go on.  False: that was known. */
static bool
mark(struct mover *m, uint64_t cookie, enum move_stay why)
{
	struct moving *p = move_find(m, cookie);
	struct rmq_bytes name, none = { 0 };

	if (p == NULL || p->failed)
		return false;
	p->failed = true;
	name = (struct rmq_bytes){ p->name_len, p->name };
	move_name(m, why, p->has_id ? name : none, p->has_id ? none : name);
	return true;
}

/* A full queue will not be less so for the next ones. */
static void
on_nacked(struct mover *m, const struct rmq_event *e)
{
	link_check_retry(&m->target_link, e);
	if (!e->given_up || !mark(m, e->cookie, STAY_NACKED))
		return;
	m->nacked++;
	move_stop(m);
}

/* It goes back, unless the exchange may be one that keeps it all the same. */
static void
on_returned(struct mover *m, const struct rmq_event *e)
{
	if (m->plan->route == ROUTE_YES)
		m->returned += mark(m, e->cookie, STAY_RETURNED);
	else if (m->returned++ == 0)
		tool_warn("warning: nobody receives what goes to exchange '%.*s' with key '%.*s': no binding matches "
		    "(%.*s)", RMQ_TEXT(e->exchange), RMQ_TEXT(e->routing_key), RMQ_TEXT(e->text));
}

static void
on_target_event(struct mover *m, const struct rmq_event *e)
{
	const char *words = link_event(&m->target_link, e);
	bool tells_loss = m->talk && m->ending < ENDING_CLOSING && !rmq_failed(m->to);

	if (e->type == RMQ_BLOCKED || (e->type == RMQ_LOST && tells_loss))
		tool_warn("%s", words);
	switch (e->type) {
	case RMQ_READY:
		consume(m);
		break;
	case RMQ_RETURNED:
		on_returned(m, e);
		break;
	case RMQ_NACKED:
		on_nacked(m, e);
		break;
	case RMQ_REFUSED:
		if (mark(m, e->cookie, STAY_REFUSED))
			move_refused(m, status_of_refusal(e->code, EX_DATAERR), e->text);
		break;
	case RMQ_CLOSED:
		m->target = TARGET_CLOSED;
		break;
	default:
		break;
	}
}

/* The source. */

/* After a consumer timeout the same messages are examined again, so slow commands would never get past them. */
static void
check_progress(struct mover *m)
{
	bool stuck = m->moved == m->moved_at_timeout && m->count == 0 && rate_time(&m->rate) < 0;

	m->moved_at_timeout = m->moved;
	if (stuck && m->ending < ENDING_STOPPING && !intake_is_empty(m))
		move_fail(m, EX_FEWER, "cannot get through queue '%s' before the broker takes its messages back: %s",
		    m->plan->source, m->source_link.lost);
}

static void
on_lost(struct mover *m, const char *words)
{
	if (m->talk && m->ending < ENDING_STOPPING && !rmq_failed(m->from))
		tool_warn("%s", words);
	if (m->ending >= ENDING_STOPPING) {
		m->doubt = m->moved > 0 || m->count > 0;
		ending_lost(&m->ending);
	}
	if (m->source_link.taken_back && m->held > 0)
		check_progress(m);
	intake_cancel(m);
	move_disown(m);
}

static void
on_delivered(struct mover *m, const struct rmq_delivery *d)
{
	m->received++;
	m->active = m->delivered = rmq_now();
	m->more = move_is_late(m);
	empty_found(&m->empty);
	giveback_look(&m->back, d, m->plan->source);
	if (m->tally != TALLY_DONE)
		repeats_expect(&m->repeats, 1);
	intake_add(m, d);
}

/* Only a stream refuses a consumer priority, even the default one. */
static void
subscribe(struct mover *m)
{
	struct rmq_table *arguments = arguments_new(NULL);

	arguments_suggest_number(arguments, "x-priority", 0);
	rmq_consume(m->from, &(struct rmq_consumer){ .queue = m->plan->source, .prefetch = (uint16_t)m->plan->prefetch,
	    .browse = true, .arguments = arguments });
	rmq_table_free(arguments);
}

/*
 * Subscribes after the first answer, since deliveries would lower the count.  A quorum queue that is too busy to
 * answer is reported as empty and unused, so that count is repeated until it includes this consumer.  Such an answer
 * can overtake deliveries that it does not count; they arrive before the next answer.
 */
static void
on_answered(struct mover *m, const struct rmq_event *e)
{
	bool first = !m->counted, blank = e->code == 0 && e->messages == 0 && e->consumers == 0;

	move_looked(m, e);
	if (m->tally != TALLY_COUNTING || m->ending >= ENDING_STOPPING) {
		m->tally = TALLY_DONE;
		return;
	}
	repeats_expect(&m->repeats, e->code == 0 ? e->messages : INT64_MAX);
	if (first)
		subscribe(m);
	if (first ? !blank : rmq_queue_type(m->from, 0) != RMQ_QUEUE_QUORUM)
		m->tally = TALLY_DONE;
	else if (!blank)
		m->tally = TALLY_IN_FLIGHT;
	if (m->tally != TALLY_DONE)
		ask_count(m);
}

static void
on_source_event(struct mover *m, const struct rmq_event *e)
{
	const char *words = link_event(&m->source_link, e);

	switch (e->type) {
	case RMQ_READY:
		m->active = m->delivered = rmq_now();
		empty_found(&m->empty);
		if (m->to == NULL)
			consume(m);
		break;
	case RMQ_DELIVERED:
		on_delivered(m, &e->delivery);
		break;
	case RMQ_ANSWERED:
		on_answered(m, e);
		break;
	case RMQ_STOPPED:
		ending_reach(&m->ending, ENDING_STOPPED);
		break;
	case RMQ_CLOSED:
		ending_reach(&m->ending, ENDING_CLOSED);
		break;
	case RMQ_LOST:
		on_lost(m, words);
		break;
	default:
		break;
	}
}

/* A session that wants to be called at once has something else to tell, and that comes first. */
static void
take_events(struct mover *m)
{
	struct rmq_event e;

	while (m->to != NULL && rmq_next(m->to, &e))
		on_target_event(m, &e);
	while (intake_has_room(m) && rmq_next(m->from, &e))
		on_source_event(m, &e);
	if (intake_has_room(m))
		return;
	m->active = m->delivered = rmq_now();	/* what is held may be all that there is */
	if (rmq_pending(m->from) && rmq_next(m->from, &e))
		on_source_event(m, &e);
}

static void
check_target(struct mover *m)
{
	if (m->to == NULL || m->target == TARGET_FAILED || !rmq_failed(m->to))
		return;
	m->target = TARGET_FAILED;
	move_stop(m);
}

static void
say_goodbye(struct mover *m)
{
	if (m->ending >= ENDING_CLOSING || m->ending < ENDING_STOPPED || (m->count > 0 && m->target != TARGET_FAILED))
		return;
	if (preview_pending(m) || !intake_is_empty(m))
		return;
	move_give_back(m);
	if (m->source_link.up && !giveback_done(&m->back))
		return;
	ending_reach(&m->ending, ENDING_CLOSING);
	if (m->give_up_at < 0)
		m->give_up_at = rmq_now() + LINK_GOODBYE;
	if (m->to != NULL && m->target != TARGET_FAILED)
		rmq_close(m->to);
	if (!m->source_link.up) {	/* nobody will hear whether the last acknowledgements arrived */
		m->doubt = m->doubt || (m->source_link.was_up && m->moved > 0);
		ending_reach(&m->ending, ENDING_CLOSED);
		return;
	}
	rmq_close(m->from);
}

static bool
is_over(const struct mover *m)
{
	bool closed = m->ending >= ENDING_CLOSED && (m->to == NULL || m->target != TARGET_OPEN);

	return closed || (rmq_failed(m->from) && !preview_pending(m)) ||
	    (m->give_up_at >= 0 && rmq_now() >= m->give_up_at);
}

static void
wait_for_more(struct mover *m)
{
	const char *done = m->plan->discard ? "discarded" : "moved";
	struct pollfd fds[2];
	int64_t deadline = loop_earlier(move_deadline(m), intake_prepare(m, &fds[1]));
	struct rmq *const sessions[] = { m->from, m->target == TARGET_FAILED ? NULL : m->to, m->back.outbox.mq };

	progress_tell(&(struct progress_state){
	    .counts = { { m->moved, done }, { m->count, "in flight" } }, .at = m->moved, .size = m->size });
	preview_await(m, &fds[0]);
	loop_wait(sessions, 3, fds, 2, deadline);
	preview_run(m, fds[0].revents);
}

int
move_run(struct mover *m)
{
	struct rmq_error from, to = { 0 };

	for (;;) {
		take_events(m);
		check_target(m);
		intake_run(m);
		discard_run(m);
		move_settle(m);
		giveback_run(&m->back, rmq_now());
		move_check_limits(m);
		say_goodbye(m);
		if (is_over(m))
			break;
		wait_for_more(m);
		move_check_signals(m);
	}
	intake_close(m);
	move_give_back_late(m);
	from = *rmq_error(m->from);
	if (m->to != NULL)
		to = *rmq_error(m->to);
	discard_close(m);
	repeats_free(&m->repeats);
	giveback_free(&m->back);
	rmq_free(m->from);
	rmq_free(m->to);
	ending_reach(&m->ending, ENDING_STOPPING);
	progress_clear();
	return move_report(m, &from, &to);
}
