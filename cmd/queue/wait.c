/* SPDX-License-Identifier: MIT */
/* queue wait: for a broker that is starting, for a queue, for what is in it */
#include <inttypes.h>
#include <stdio.h>

#include "loop/status.h"
#include "order/order.h"
#include "queue/queue.h"
#include "tool/tool.h"

enum { LEAST_PAUSE = 50, MOST_PAUSE = 1000, MINUTE = 60000 };	/* ms */
enum { UNKNOWN = -1 };	/* code: there was no answer */

static bool ready, empty;
static int64_t messages = -1, consumers = -1;

const struct opt queue_wait_options[] = {
	{ .help = "For wait" },
	{ 0, "ready", NULL, opt_flag, &ready, "until the broker answers and the named queue exists", .common = true },
	{ 0, "empty", NULL, opt_flag, &empty, "until there are no ready messages", .common = true },
	{ 0, "messages", "N", opt_number, &messages, "until there are at least N ready messages",
	    .min = 1, .max = UINT32_MAX, .common = true },
	{ 0, "consumers", "N", opt_number, &consumers, "until there are at least N consumers",
	    .min = 1, .max = UINT32_MAX, .common = true },
	{ 0 }
};

static void
check_operands(const char *name)
{
	bool inside = empty || messages >= 0 || consumers >= 0;

	if (!ready && !inside)
		tool_usage("needs something to wait for: --ready, --empty, --messages or --consumers");
	if (empty && messages >= 0)
		tool_usage("--empty and --messages exclude each other");
	if (inside && name == NULL)
		tool_usage("needs the name of a queue");
}

static bool
met(const struct rmq_event *e)
{
	return e->code == 0 && (!empty || e->messages == 0) && (int64_t)e->messages >= messages &&
	    (int64_t)e->consumers >= consumers;
}

/* What was seen last, and that it is not what was waited for. */
static int
not_met(const struct order_session *s, const char *name, const struct rmq_event *seen)
{
	char what[600] = "it is not there";

	if (seen->code == UNKNOWN)
		snprintf(what, sizeof what, "no answer");
	else if (seen->code == 0)
		snprintf(what, sizeof what, "it has %" PRIu32 " ready messages and %" PRIu32 " consumers",
		    seen->messages, seen->consumers);
	if (!s->connected)
		snprintf(what, sizeof what, "there is no connection: %s", rmq_trouble(s->mq));
	tool_warn("cannot wait longer than %g s for queue '%s': %s", (double)s->limit / 1000, name, what);
	return s->connected && seen->code != UNKNOWN ? EX_FEWER : EX_UNAVAILABLE;
}

/* Looks at it again and again, less and less often. */
static int
watch(struct order_session *s, const char *name, int64_t deadline)
{
	struct rmq_event e, seen = { .code = UNKNOWN };
	int64_t pause = LEAST_PAUSE;

	do {
		rmq_look_at_queue(s->mq, name);
		if ((s->late = !order_await(s, RMQ_ANSWERED, deadline, &e)))
			break;
		seen = e;
		if (met(&e))
			return EX_OK;
		if (e.code != 0 && e.code != REPLY_NOT_FOUND)
			return order_refused(s, "find", name, &e);
		pause = pause * 3 / 2 < MOST_PAUSE ? pause * 3 / 2 : MOST_PAUSE;
	} while (order_pause(s, pause, deadline));
	return rmq_failed(s->mq) ? EX_OK : not_met(s, name, &seen);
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
