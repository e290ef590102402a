/* SPDX-License-Identifier: MIT */
/* queue wait: for a broker that is starting, for a queue, for what is in it */
#include <sys/param.h>

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "connect/causes.h"
#include "loop/status.h"
#include "management/api.h"
#include "message/name.h"
#include "order/order.h"
#include "output/progress.h"
#include "queue/drain.h"
#include "queue/queue.h"
#include "tool/plural.h"
#include "tool/tool.h"

enum { LEAST_PAUSE = 50, MOST_PAUSE = 1000, MINUTE = 60000 };	/* ms */
enum { LAST_COUNT_MS = 2000 };	/* beyond the time limit */
enum { DEAD_COUNT_MS = 20000 };	/* enough for fresh statistics */
enum { NO_ANSWER = -1 };	/* in place of a reply code */

bool queue_wait_is_ping;

static bool ready, empty, drained, done;
static int64_t messages = -1, consumers = -1;
static struct queue_drain drain;	/* for --drained and --done */

const struct opt queue_wait_options[] = {
	{ .help = "For wait" },
	{ 0, "ready", NULL, opt_flag, &ready, "until the broker answers and the named queue exists (default)",
	    .common = true },
	{ 0, "empty", NULL, opt_flag, &empty, "until there are no ready messages", .common = true },
	{ 0, "drained", NULL, opt_flag, &drained,
	    "until no message is ready or unacknowledged; needs the management API", .common = true },
	{ 0, "done", NULL, opt_flag, &done, "like --drained, and until the queue's retry queues are empty too",
	    .common = true },
	{ 0, "messages", "N", opt_number, &messages, "until there are at least N ready messages",
	    .min = 1, .max = UINT32_MAX, .common = true },
	{ 0, "consumers", "N", opt_number, &consumers, "until there are at least N consumers",
	    .min = 1, .max = UINT32_MAX, .common = true },
	{ 'W', "timeout", "SECS", opt_seconds, &order_timeout, .min = 1, .max = INT64_MAX / 2,
	    .refused = { "0", "must be 1ms or more; to test --empty once, use 'queue check --max-ready 0 QUEUE'" } },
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
		tool_usage("--%s and --messages exclude each other", empty ? "empty" : done ? "done" : "drained");
	if (queue_wait_is_ping && name != NULL)
		tool_usage("ping takes no operands; name the broker with -u URL or --server HOST");
	if (needs_count() && name == NULL)
		tool_usage("needs the name of a queue");
}

static bool
met(const struct rmq_event *e)
{
	bool is_empty = e->count != RMQ_COUNT_UNKNOWN && e->messages == 0;

	return e->code == 0 && (!empty || is_empty) && (!drained || (is_empty && drain_is_done(&drain))) &&
	    (int64_t)e->messages >= messages && (int64_t)e->consumers >= consumers;
}

/* The queue that the wait depends on at present. */
static const char *
awaited_queue(const char *name, const struct rmq_event *e)
{
	return drained && e->code == 0 && e->messages == 0 && !drain_is_done(&drain) ? drain.backlog.queue : name;
}

static int64_t
messages_left(const struct rmq_event *e)
{
	return !empty && !drained ? 0 : e->messages > 0 ? e->messages : drain.backlog.messages;
}

static bool
lacks_statistics(const struct rmq_event *e)
{
	return drained && e->code == 0 && messages_left(e) <= 0 && !drain_is_done(&drain);
}

static void
describe(char *text, size_t size, const struct rmq_event *e)
{
	int64_t left = messages_left(e);
	bool unacked = e->messages == 0 && drain.backlog.unacked;

	if (e->code != 0)
		snprintf(text, size, "does not exist");
	else if (left > 0)
		snprintf(text, size, "still has %" PRId64 " %smessage%s", left, unacked ? "unacknowledged " : "",
		    plural((uint64_t)left));
	else if ((int64_t)e->messages < messages)
		snprintf(text, size, "has %" PRIu32 " of %" PRId64 " message%s", e->messages, messages,
		    plural((uint64_t)messages));
	else if ((int64_t)e->consumers < consumers && e->count == RMQ_COUNT_STREAM)
		snprintf(text, size, "may have consumers: " QUEUE_STREAM_UNCOUNTED);
	else if ((int64_t)e->consumers < consumers)
		snprintf(text, size, "has %" PRIu32 " of %" PRId64 " consumer%s", e->consumers, consumers,
		    plural((uint64_t)consumers));
	else
		snprintf(text, size, "seems empty");	/* the next poll verifies it */
}

/* The line has no name in it, which could be too long. */
static void
show_progress(const char *name, const struct rmq_event *e)
{
	const char *queue = awaited_queue(name, e);
	bool is_retry = strcmp(queue, name) != 0, unknown = e->count == RMQ_COUNT_UNKNOWN;
	bool no_consumer = messages_left(e) > 0 && e->code == 0 && e->consumers == 0 && (!unknown || drain.no_consumer);
	char state[80] = "cannot be counted", line[160];

	if (lacks_statistics(e))
		strlcpy(state, "seems empty, but has no fresh statistics yet", sizeof state);
	else if (!unknown || (e->code == 0 && !empty))
		describe(state, sizeof state, e);
	snprintf(line, sizeof line, "waiting: the %s%s %s%s", is_retry ? "retry queue for " : "queue",
	    is_retry ? strrchr(queue, '.') + 1 : "", state, no_consumer ? "; no consumer" : "");
	progress_say(line);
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
	} else if (lacks_statistics(seen)) {
		tool_warn("timed out after %g s: the management API has no fresh statistics for queue '%s'; "
		    "they take up to 15 s, and must not be disabled", seconds, awaited_queue(name, seen));
	} else {
		describe(state, sizeof state, seen);
		tool_warn("timed out after %g s: queue '%s' %s", seconds, awaited_queue(name, seen), state);
		return EX_FEWER;
	}
	return causes_status(EX_UNAVAILABLE);
}

/*
 * Verifying a zero could requeue the very message that is awaited, so it is left until the status depends on it.  So is
 * the probe for a stream, which the broker logs as an error.
 */
static void
verify_last(struct order_session *s, const char *name, struct rmq_event *seen)
{
	int64_t deadline = rmq_now() + LAST_COUNT_MS;
	bool may_be_stream = consumers > 0 && seen->consumers == 0;
	struct rmq_event e;

	if (empty || seen->code != 0 || (seen->count != RMQ_COUNT_UNKNOWN && !may_be_stream))
		return;
	if (s->late && !order_await(s, RMQ_ANSWERED, deadline, &e))
		return;
	(may_be_stream ? rmq_count_consumers : rmq_count_queue)(s->mq, name);
	if (!(s->late = !order_await(s, RMQ_ANSWERED, deadline, &e)))
		*seen = e;
}

/* Shortens the pause if a zero is to be confirmed, or a job could pass through a retry queue within it. */
static int
poll_drain(struct order_session *s, const struct rmq_event *e, int64_t deadline, int64_t *pause)
{
	bool was_done = drain_is_done(&drain);
	int status = drain_poll(&drain, s, e, deadline);

	*pause = drain.empty_polls > 0 && !was_done ? LEAST_PAUSE : MIN(*pause, MAX(drain.max_pause_ms, LEAST_PAUSE));
	return status;
}

/* Looks at it again and again, less and less often. */
static int
watch(struct order_session *s, const char *name, int64_t deadline)
{
	struct rmq_event e, seen = { .code = NO_ANSWER };
	int64_t pause = LEAST_PAUSE;
	int status;

	if (drained) {
		api_open_with(&s->config, deadline + LAST_COUNT_MS);
		drain_start(&drain, name, done);
	}
	do {
		(empty || drain_is_done(&drain) ? rmq_verify_empty : rmq_look_at_queue)(s->mq, name);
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
		if (drained && (status = poll_drain(s, &e, deadline, &pause)) != EX_OK)
			return status;
		show_progress(name, &e);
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
	int64_t deadline = -1;
	int status = EX_OK;

	drained = drained || done;
	check_operands(name);
	if (name != NULL)
		name_strip(operands[0]);
	order_prepare(&s, "queue", queue_wait_is_ping ? LINK_ONE_SHOT : MINUTE);
	s.config.advice.refused = CAUSES_ADVICE;
	s.config.orders_need_permission = !done;	/* which may do without that for retry queues */
	order_connect(&s);
	s.reports_loss = tool_has_terminal();
	progress_start(true);
	if (order_await(&s, RMQ_READY, -1, &e) && name != NULL) {
		deadline = s.deadline >= 0 ? s.deadline : rmq_now() + s.limit;
		status = watch(&s, name, deadline);
	}
	progress_clear();
	if (done && status == EX_OK && !rmq_failed(s.mq)) {
		s.succeeded = true;
		drain_report_dead(&drain, &s, MIN(deadline + LAST_COUNT_MS, rmq_now() + DEAD_COUNT_MS));
	}
	return order_close(&s, status);
}
