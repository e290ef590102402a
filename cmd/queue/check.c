/* SPDX-License-Identifier: MIT */
/* queue check: measures queues for a monitoring system */

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "loop/status.h"
#include "management/api.h"
#include "management/lookup.h"
#include "management/text.h"
#include "message/name.h"
#include "order/order.h"
#include "queue/pattern.h"
#include "queue/queue.h"
#include "queue/statistics.h"
#include "queue/verdict.h"
#include "tool/tool.h"

enum { ATTEMPTS = 3, PAUSE_MS = 300, MAX_CLOCK_SKEW = 60 };

/* Time limits for the whole check, because monitoring agents such as NRPE give up after 10 s. */
enum { LIMIT_MS = 7000, LAST_REPLY_MS = 700 };

static const char no_statistics[] = "the broker has no statistics for the queue yet, or they are disabled";

static struct verdict verdict = { .limits = { { -1, -1 }, { -1, -1 }, { -1, -1 }, { -1, -1 } } };

/* Parses an option's argument of the form [WARNING,]CRITICAL. */
static const char *
set_threshold(const struct opt *o, char *arg)
{
	struct threshold *t = o->to;
	opt_set *set = t == &verdict.limits[VERDICT_AGE_MS] ? opt_seconds : opt_number;
	bool is_minimum = t == &verdict.limits[VERDICT_CONSUMERS];
	char *comma = strchr(arg, ',');
	const char *wrong = set(&(struct opt){ .to = &t->critical, .max = o->max }, comma != NULL ? comma + 1 : arg);

	t->warning = -1;
	if (wrong != NULL || comma == NULL)
		return wrong;
	*comma = '\0';
	wrong = set(&(struct opt){ .to = &t->warning, .max = o->max }, arg);
	*comma = ',';
	if (wrong == NULL && (is_minimum ? t->warning < t->critical : t->warning > t->critical))
		return "the warning threshold comes first, and must not lie beyond the critical one";
	return wrong;
}

const struct opt queue_check_options[] = {
	{ .help = "For check" },
	{ 0, "max-ready", "N", set_threshold, &verdict.limits[VERDICT_READY],
	    "critical above N ready messages; each limit also takes WARNING,CRITICAL",
	    .max = UINT32_MAX, .common = true },
	{ 0, "max-messages|max-depth", .ours = "use --max-ready" },
	{ 0, "min-consumers", "N", set_threshold, &verdict.limits[VERDICT_CONSUMERS], "critical below N consumers",
	    .max = UINT32_MAX, .common = true },
	{ 0, "max-unacked", "N", set_threshold, &verdict.limits[VERDICT_UNACKED],
	    "critical above N unacknowledged messages", .max = UINT32_MAX, .common = true },
	{ 0, "max-age", "SECS", set_threshold, &verdict.limits[VERDICT_AGE_MS],
	    "critical if the first message's timestamp is more than SECS ago", .common = true },
	{ 'J', "json", NULL, opt_flag, &verdict.json, "print one JSON object", .common = true },
	{ 0 }
};

void
queue_check_failed(const char *reason)
{
	verdict.failure = reason;
	exit(tool_end(verdict_print(&verdict)));
}

static void
set_reason(struct verdict_queue *q, const char *reason)
{
	strlcpy(q->reason, reason, sizeof q->reason);
}

static bool
is_limited(enum verdict_metric m)
{
	return verdict.limits[m].critical >= 0;
}

[[noreturn]] static void
fail_unanswered(const struct order_session *s)
{
	if (rmq_failed(s->mq))
		tool_fail(EX_UNAVAILABLE, "%s", rmq_error(s->mq)->text);
	tool_fail(EX_UNAVAILABLE, "the broker did not answer within %g s", (double)s->limit / 1000);
}

static void
request_count(struct order_session *s, const struct selected_queue *q)
{
	const struct threshold *consumers = &verdict.limits[VERDICT_CONSUMERS];

	rmq_assume_queue_type(s->mq, q->type);
	(consumers->critical > 0 || consumers->warning > 0 ? rmq_count_consumers : rmq_count_queue)(s->mq, q->name);
}

/* Stores the broker's counts for the queue.  Returns false if they are unknown, so that asking again may help. */
static bool
await_count(struct order_session *s, struct verdict_queue *q)
{
	struct rmq_event e;
	bool may_be_stream;

	if (!order_answer(s, &e))
		fail_unanswered(s);
	may_be_stream = e.count == RMQ_COUNT_EXACT && e.text.len > 0;
	*q->reason = '\0';
	q->denied = e.code == REPLY_ACCESS_REFUSED || e.code == REPLY_LOCKED;
	if (e.count != RMQ_COUNT_UNKNOWN && e.code == REPLY_NOT_FOUND) {
		q->missing = true;
	} else if (e.count == RMQ_COUNT_UNKNOWN || e.code != 0) {
		snprintf(q->reason, sizeof q->reason, "%.*s", RMQ_TEXT(e.text));
	} else {
		q->values[VERDICT_READY] = e.messages;
		if (e.count == RMQ_COUNT_STREAM)
			set_reason(q, QUEUE_STREAM_UNCOUNTED);
		else if (may_be_stream)
			snprintf(q->reason, sizeof q->reason, "%.*s", RMQ_TEXT(e.text));
		else
			q->values[VERDICT_CONSUMERS] = e.consumers;
	}
	return e.count != RMQ_COUNT_UNKNOWN && !may_be_stream;
}

/* Counts all queues in rounds, so that retries for a queue without a leader do not use up the others' time. */
static void
count_all(struct order_session *s, const struct selection *selection)
{
	bool *counted = text_check(calloc(verdict.count + 1, sizeof *counted)), complete = false;

	for (int attempt = 0; attempt < ATTEMPTS && !complete; attempt++) {
		if (attempt > 0 && !order_pause(s, PAUSE_MS, s->deadline))
			break;
		for (size_t i = 0; i < verdict.count; i++)
			if (!counted[i])
				request_count(s, &selection->queues[i]);
		complete = true;
		for (size_t i = 0; i < verdict.count; i++) {
			counted[i] = counted[i] || await_count(s, &verdict.queues[i]);
			complete = complete && counted[i];
		}
	}
	free(counted);
}

/*
 * Converts an age from seconds to ms.  The statistics may be old and their first message long gone, so an age that
 * would raise an alarm is reduced by their possible lag.
 */
static int64_t
certain_age_ms(int64_t age)
{
	const struct threshold *t = &verdict.limits[VERDICT_AGE_MS];

	if (age > 0 && age * 1000 > (t->warning >= 0 ? t->warning : t->critical))
		age -= statistics_long_lag();
	return age > 0 ? age * 1000 : 0;
}

/*
 * Sets the age of the queue's first message, or the reason why it is unknown.  If the last statistics show an empty
 * classic queue, the age is 0.
 */
static void
find_age(struct verdict_queue *q, const struct statistics *s)
{
	static const char *const reasons[] = {
		[HEAD_NO_SAMPLE] = no_statistics,
		[HEAD_NO_TIMESTAMP] = "the first message has no timestamp",
		[HEAD_ON_DISK] =
		    "the broker reports no age for a message that is only on disk, as with bodies above 4 KB",
		[HEAD_MAYBE_ON_DISK] =
		    "the first message has no timestamp, or is only on disk, as with bodies above 4 KB",
		[HEAD_NOT_CLASSIC] = "the broker reports ages only for classic queues",
	};
	int64_t now = time(NULL);

	if (!s->classic && q->values[VERDICT_READY] > 0)
		set_reason(q, reasons[HEAD_NOT_CLASSIC]);
	else if (s->head == HEAD_EMPTY || (s->messages == 0 && q->values[VERDICT_READY] == 0))
		q->values[VERDICT_AGE_MS] = 0;
	else if (s->head != HEAD_TIMESTAMP)
		set_reason(q, reasons[s->head]);
	else if (s->head_timestamp > now + MAX_CLOCK_SKEW)
		set_reason(q, "the first message's timestamp is in the future");
	else
		q->values[VERDICT_AGE_MS] = certain_age_ms(now - s->head_timestamp);
}

/*
 * Whether the API's counts are missing, or show messages where AMQP sees neither messages nor consumers.  Other
 * differences are normal for a busy queue.
 */
static bool
is_outdated(const struct statistics *s, const struct verdict_queue *q)
{
	return s->messages == STATISTICS_UNKNOWN ||
	    (q->values[VERDICT_READY] == 0 && q->values[VERDICT_CONSUMERS] == 0 && s->messages > 0);
}

static void
add_statistics(struct verdict_queue *q)
{
	char name[NAME_BYTES + 1];
	struct statistics s;

	strlcpy(name, q->name, sizeof name);	/* the output keeps the name as it was given */
	name_strip(name);
	s = statistics_fetch(name);
	if (q->denied || is_limited(VERDICT_UNACKED) || is_outdated(&s, q))
		statistics_ask_all(&s, name, true);
	if (statistics_missed_live(&s))
		verdict.not_live++;
	q->asked_api = true;
	q->held = s.held;
	q->delayed = s.delayed;
	q->dead_letters = s.dead_letters;
	if (q->denied) {
		q->missing = s.missing;
		q->values[VERDICT_READY] = s.ready;
		q->values[VERDICT_CONSUMERS] = s.consumers;
		set_reason(q, s.consumers < 0 ? no_statistics : "");
	}
	if (s.down) {
		q->values[VERDICT_READY] = q->values[VERDICT_CONSUMERS] = -1;
		set_reason(q, "the queue is down or has no quorum");
	} else if (s.stream) {
		set_reason(q, "the broker reports neither unacknowledged messages nor ages for a stream");
	} else if (s.unacked == STATISTICS_UNKNOWN) {
		set_reason(q, no_statistics);
	} else {
		q->values[VERDICT_UNACKED] = s.unacked;
		if (is_limited(VERDICT_AGE_MS))
			find_age(q, &s);
	}
}

static void
add_queue(const char *name)
{
	verdict.queues = text_check(reallocarray(verdict.queues, verdict.count + 1, sizeof *verdict.queues));
	verdict.queues[verdict.count++] = (struct verdict_queue){ name, .values = { -1, -1, -1, -1 } };
}

static void
count_selected(struct order_session *s, char **operands)
{
	static struct selection selection;
	size_t kept = 0;

	if (!pattern_select(s, operands, &selection))
		fail_unanswered(s);
	verdict.count = 0;
	for (size_t i = 0; i < selection.count; i++)
		add_queue(selection.queues[i].name);
	count_all(s, &selection);
	for (size_t i = 0; i < selection.count; i++)
		if (!verdict.queues[i].missing || !selection.queues[i].matched)
			verdict.queues[kept++] = verdict.queues[i];
	if (kept > 0)
		verdict.count = kept;
}

int
queue_check(char **operands)
{
	bool needs_api = is_limited(VERDICT_UNACKED) || is_limited(VERDICT_AGE_MS);
	struct order_session s;

	for (char **operand = operands; *operand != NULL; operand++)
		add_queue(*operand);	/* so that an early failure can name the queues */
	order_open(&s, "queue", LIMIT_MS);
	if (s.deadline < 0)
		s.deadline = rmq_now() + s.limit;
	api_set_limit(s.limit, order_timeout < 0 ? s.deadline + LAST_REPLY_MS : 0);
	count_selected(&s, operands);
	s.succeeded = true;
	order_close(&s, EX_OK);
	for (struct verdict_queue *q = verdict.queues; q < verdict.queues + verdict.count; q++)
		if (q->denied || (needs_api && q->values[VERDICT_READY] >= 0)) {
			if (needs_api)
				api_open_with(&s.config, s.deadline);
			else
				(void)api_open_optional(&s.config, s.deadline);
			if (!q->denied || lookup_is_available()) {
				statistics_preload(operands, verdict.count, s.deadline);
				add_statistics(q);
			} else {
				snprintf(strchr(q->reason, '\0'), sizeof q->reason - strlen(q->reason), "; %s",
				    lookup_failure());
			}
		}
	return verdict_print(&verdict);
}
