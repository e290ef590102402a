/* SPDX-License-Identifier: MIT */
/* queue wait: for a broker that is starting, for a queue, for what is in it */
#include <inttypes.h>
#include <stdio.h>

#include "loop/status.h"
#include "management/api.h"
#include "order/order.h"
#include "queue/queue.h"
#include "queue/statistics.h"
#include "tool/plural.h"
#include "tool/tool.h"

enum { LEAST_PAUSE = 50, MOST_PAUSE = 1000, MINUTE = 60000 };	/* ms */
enum { LAST_COUNT_MS = 2000 };	/* beyond the time limit */
enum { NO_ANSWER = -1 };	/* in place of a reply code */

static bool ready, empty, drained;
static int64_t messages = -1, consumers = -1;

/* For --drained: what the management API said last. */
static struct {
	struct statistics	statistics;
	struct freshness	freshness;
	bool			done;		/* a fresh zero, which AMQP has yet to confirm */
} drain;

const struct opt queue_wait_options[] = {
	{ .help = "For wait" },
	{ 0, "ready", NULL, opt_flag, &ready, "until the broker answers and the named queue exists (default)",
	    .common = true },
	{ 0, "empty", NULL, opt_flag, &empty, "until there are no ready messages", .common = true },
	{ 0, "drained", NULL, opt_flag, &drained,
	    "until no message is ready or unacknowledged; needs the management API", .common = true },
	{ 0, "messages", "N", opt_number, &messages, "until there are at least N ready messages",
	    .min = 1, .max = UINT32_MAX, .common = true },
	{ 0, "consumers", "N", opt_number, &consumers, "until there are at least N consumers",
	    .min = 1, .max = UINT32_MAX, .common = true },
	{ 0 }
};

static bool
needs_count(void)
{
	return empty || drained || messages >= 0 || consumers >= 0;
}

static void
check_operands(const char *name)
{
	if ((empty || drained) && messages >= 0)
		tool_usage("--%s and --messages exclude each other", empty ? "empty" : "drained");
	if (needs_count() && name == NULL)
		tool_usage("needs the name of a queue");
}

static bool
met(const struct rmq_event *e)
{
	bool is_empty = e->count != RMQ_COUNT_UNKNOWN && e->messages == 0;

	return e->code == 0 && (!empty || is_empty) && (!drained || (is_empty && drain.done)) &&
	    (int64_t)e->messages >= messages && (int64_t)e->consumers >= consumers;
}

/* Returns whether the queue has just been found drained.  Samples from before a sign of messages no longer count. */
static bool
poll_statistics(const char *name, const struct rmq_event *e)
{
	bool was_done = drain.done;

	if (e->code != 0 || e->messages > 0 || (was_done && e->count == RMQ_COUNT_UNKNOWN))
		drain.freshness = (struct freshness){ 0 };
	drain.statistics = statistics_fetch(name, false);
	if (e->code == 0 && e->messages == 0)
		statistics_ask_all(&drain.statistics, name, false);
	if (drain.statistics.stream)
		tool_fail(EX_CONFIG, "queue '%s' is a stream, which keeps its messages and never drains", name);
	drain.done = statistics_are_fresh(&drain.freshness, &drain.statistics) && drain.statistics.messages == 0;
	return drain.done && !was_done;
}

static void
describe(char *text, size_t size, const struct rmq_event *e)
{
	int64_t left = e->messages > 0 ? e->messages : drain.statistics.messages;
	bool unacked = e->messages == 0 && left == drain.statistics.unacked;

	if (e->code != 0)
		snprintf(text, size, "does not exist");
	else if ((empty || drained) && left > 0)
		snprintf(text, size, "still has %" PRId64 " %smessage%s", left, unacked ? "unacknowledged " : "",
		    plural((uint64_t)left));
	else if ((int64_t)e->messages < messages)
		snprintf(text, size, "has %" PRIu32 " of %" PRId64 " message%s", e->messages, messages,
		    plural((uint64_t)messages));
	else
		snprintf(text, size, "has %" PRIu32 " of %" PRId64 " consumer%s", e->consumers, consumers,
		    plural((uint64_t)consumers));
}

/* Reports the last answer. */
static int
not_met(const struct order_session *s, const char *name, const struct rmq_event *seen)
{
	double seconds = (double)s->limit / 1000;
	char state[80];

	if (seen->count == RMQ_COUNT_UNKNOWN) {
		tool_warn("timed out after %g s: cannot count queue '%s': %.*s", seconds, name, RMQ_TEXT(seen->text));
	} else if (!s->connected) {
		tool_warn("timed out after %g s: cannot ask about queue '%s': %s", seconds, name, rmq_trouble(s->mq));
	} else if (seen->code == NO_ANSWER) {
		tool_warn("timed out after %g s: no answer about queue '%s'", seconds, name);
	} else if (drained && seen->code == 0 && seen->messages == 0 && drain.statistics.messages <= 0 && !drain.done) {
		tool_warn("timed out after %g s: the management API has no fresh statistics for queue '%s'; "
		    "they take up to 15 s, and must not be disabled", seconds, name);
	} else {
		describe(state, sizeof state, seen);
		tool_warn("timed out after %g s: queue '%s' %s", seconds, name, state);
		return EX_FEWER;
	}
	return EX_UNAVAILABLE;
}

/* Verifying a zero could requeue the very message that is awaited, so it is left until the status depends on it. */
static void
verify_last(struct order_session *s, const char *name, struct rmq_event *seen)
{
	int64_t deadline = rmq_now() + LAST_COUNT_MS;
	struct rmq_event e;

	if (empty || seen->count != RMQ_COUNT_UNKNOWN || seen->code != 0 ||
	    (s->late && !order_await(s, RMQ_ANSWERED, deadline, &e)))
		return;
	rmq_count_queue(s->mq, name);
	if (!(s->late = !order_await(s, RMQ_ANSWERED, deadline, &e)))
		*seen = e;
}

/* Looks at it again and again, less and less often. */
static int
watch(struct order_session *s, const char *name, int64_t deadline)
{
	struct rmq_event e, seen = { .code = NO_ANSWER };
	int64_t pause = LEAST_PAUSE;

	if (drained)
		api_open_with(&s->config, deadline + LAST_COUNT_MS);
	do {
		(empty || drain.done ? rmq_verify_empty : rmq_look_at_queue)(s->mq, name);
		if ((s->late = !order_await(s, RMQ_ANSWERED, deadline, &e)))
			break;
		seen = e;
		if (met(&e))
			return EX_OK;
		if (e.code == REPLY_LOCKED)
			return needs_count() ? order_refused(s, "count", name, &e) : EX_OK;
		if (e.code != 0 && e.code != REPLY_NOT_FOUND && e.count != RMQ_COUNT_UNKNOWN)
			return order_refused(s, "find", name, &e);
		pause = pause * 3 / 2 < MOST_PAUSE ? pause * 3 / 2 : MOST_PAUSE;
		if (drained && poll_statistics(name, &e))
			pause = LEAST_PAUSE;
	} while (order_pause(s, pause, deadline));
	verify_last(s, name, &seen);
	return rmq_failed(s->mq) || met(&seen) ? EX_OK : not_met(s, name, &seen);
}

/* Until it was connected once, the session has a limit of its own. */
int
queue_wait(char **operands)
{
	const char *name = operands[0];
	struct order_session s;
	struct rmq_event e;
	int status = EX_OK;

	check_operands(name);
	order_open(&s, "queue", MINUTE);
	if (order_await(&s, RMQ_READY, -1, &e) && name != NULL)
		status = watch(&s, name, s.deadline >= 0 ? s.deadline : rmq_now() + s.limit);
	return order_close(&s, status);
}
