/* SPDX-License-Identifier: MIT */
/* queue delete: refuses a queue that holds messages or that messages must return to, unless --force is given */
#include <sys/param.h>

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "loop/status.h"
#include "management/lookup.h"
#include "management/text.h"
#include "message/pause.h"
#include "message/retry_name.h"
#include "order/order.h"
#include "output/progress.h"
#include "queue/contents.h"
#include "queue/queue.h"
#include "queue/statistics.h"
#include "tool/glob.h"
#include "tool/plural.h"
#include "tool/tool.h"

#define WAIT_ADVICE "; wait for that with 'queue wait --done'"

static bool force, if_empty, if_unused;

const struct opt queue_delete_options[] = {
	{ .help = "For delete" },
	{ 0, "force", NULL, opt_flag, &force, "also delete a queue that is not empty, and its messages",
	    .common = true },
	{ 0, "if-empty", NULL, opt_flag, &if_empty, "delete only a queue without messages (default)" },
	{ 0, "if-unused", NULL, opt_flag, &if_unused, "delete only a queue without consumers", .common = true },
	{ 0 }
};

static int
check_unused(const char *name, enum rmq_queue_type type, uint32_t consumers)
{
	if (if_unused && consumers > 0)
		tool_warn("cannot delete queue '%s': it has consumers", name);
	else if (if_unused && type == RMQ_QUEUE_STREAM)
		tool_warn("cannot delete queue '%s' with --if-unused: " QUEUE_STREAM_UNCOUNTED, name);
	else
		return EX_OK;
	return EX_CONFIG;
}

static int
check_empty(const char *name, const struct contents *c)
{
	const char *advice = if_empty ? "" : "; --force deletes it with its messages";

	if (c->ready > 0)
		tool_warn("cannot delete queue '%s': it holds %s%" PRIu32 " message%s%s", name,
		    c->at_least ? "at least " : "", c->ready, plural(c->ready), advice);
	else if (c->held > 0 && (c->consumers > 0 || c->type == RMQ_QUEUE_CLASSIC))
		tool_warn("cannot delete queue '%s': a client holds %" PRId64 " of its messages" WAIT_ADVICE, name,
		    c->held);
	else if (c->held > 0)
		tool_warn("cannot delete queue '%s': it holds %" PRId64 " delayed or undeliverable message%s%s", name,
		    c->held, plural((uint64_t)c->held), advice);
	else if (c->held == STATISTICS_UNKNOWN && c->consumers > 0)
		tool_warn("cannot delete queue '%s': its consumers may hold messages, and the management API gave no "
		    "current count; stop them first", name);
	else if (c->held == STATISTICS_UNKNOWN)
		tool_warn("cannot delete queue '%s': it may hold delayed or undeliverable messages, and the management "
		    "API gave no current count%s", name, advice);
	else
		return EX_OK;
	return EX_CONFIG;
}

/* Returns the set of the possible names of a queue's retry queues.  Without a listing, they are the default ones. */
static json_t *
name_retry_queues(const char *queue, bool has_api)
{
	static const int64_t defaults[] = { RETRY_NAME_DEFAULT_DELAYS };
	json_t *names = text_check(json_object()), *rows, *row;
	char name[NAME_BYTES + 2];
	size_t i;

	snprintf(name, sizeof name, "%s.", queue);
	rows = has_api ? lookup_containing("queues", name) : NULL;
	json_array_foreach(rows, i, row)
		if (retry_name_delay(text_member(row, "name"), queue) >= 0)
			text_set(names, text_member(row, "name"), json_true());
	if (!json_is_array(rows) || json_array_size(rows) >= LOOKUP_MAX_ROWS)
		for (i = 0; i < sizeof defaults / sizeof *defaults; i++)
			for (int classic = 0; classic <= 1; classic++)
				if (retry_name(queue, defaults[i], classic, name) &&
				    json_object_set_new_nocheck(names, name, json_true()) == -1)
					text_check(NULL);
	json_decref(rows);
	return names;
}

/* Returns the set of the timers' names, in the order in which a message passes them, so that none slips by. */
static json_t *
name_timers(bool has_api)
{
	json_t *names = text_check(json_object()), *rows = has_api ? lookup_containing("queues", PAUSE_DELAYS) : NULL;
	bool is_listed = json_is_array(rows) && json_array_size(rows) < LOOKUP_MAX_ROWS;

	for (unsigned seconds = 1U << (PAUSE_TIMERS - 1); seconds > 0; seconds /= 2) {
		bool may_exist = !is_listed;
		const json_t *row;
		char name[32];
		size_t i;

		snprintf(name, sizeof name, PAUSE_TIMER, seconds);
		json_array_foreach(rows, i, row)
			may_exist = may_exist || strcmp(text_member(row, "name"), name) == 0;
		if (may_exist)
			text_set(names, name, json_true());
	}
	json_decref(rows);
	return names;
}

static int
check_feeder(const char *name, const char *feeder, bool is_timer, const struct contents *c)
{
	const char *kind = is_timer ? "the shared timer queue" : "its retry queue";
	const char *advice = is_timer ? "; delete it when no delayed message is waiting" : WAIT_ADVICE;
	int64_t count = c->ready > 0 ? c->ready : c->held;

	if (count > 0)
		tool_warn("cannot delete queue '%s': %s '%s' holds %" PRId64 " message%s%s", name, kind, feeder, count,
		    plural((uint64_t)count), advice);
	else if (count < 0)
		tool_warn("cannot delete queue '%s': %s '%s' may hold messages, and the management API gave no current "
		    "count", name, kind, feeder);
	return count == 0 ? EX_OK : EX_CONFIG;
}

static bool
goes_on(const struct order_session *s, int status)
{
	return status == EX_OK && !rmq_failed(s->mq);
}

static bool
has_prefix(const char *name, const char *prefix)
{
	return strncmp(name, prefix, strlen(prefix)) == 0;
}

/* Counts the queue again, for a message that has arrived meanwhile.  A delay's destination would keep it unseen. */
static int
check_again(struct order_session *s, const char *name, struct contents *own)
{
	struct rmq_event e;
	int status;

	if (has_prefix(name, PAUSE_TO_QUEUE) || has_prefix(name, PAUSE_TO_EXCHANGE)) {
		if (!goes_on(s, status = contents_count(s, name, CONTENTS_KEEPER, own)))
			return status;
	} else {
		rmq_look_at_queue(s->mq, name);
		if (!order_answer(s, &e))
			return order_unanswered(s, "delete", name, EX_UNAVAILABLE);
		own->ready = e.messages;
	}
	return check_empty(name, own);
}

/* Checks the queues whose messages will come to this one: its retry queues, or the timers of `send --delay'. */
static int
check_feeders(struct order_session *s, const char *name, struct contents *own)
{
	bool are_timers = has_prefix(name, PAUSE_DELAYS);
	json_t *names = are_timers ? name_timers(own->has_api) : name_retry_queues(name, own->has_api), *value;
	const char *feeder;
	int status = EX_OK;

	json_object_foreach(names, feeder, value) {
		struct contents c;

		if (!goes_on(s, status = contents_count(s, feeder, CONTENTS_FEEDER, &c)))
			break;
		if (c.refusal == REPLY_ACCESS_REFUSED && own->has_api)
			c.held = MAX(statistics_try_totals(feeder).messages, 0);
		if ((status = check_feeder(name, feeder, are_timers, &c)) != EX_OK)
			break;
	}
	json_decref(names);
	return goes_on(s, status) ? check_again(s, name, own) : status;
}

static int
check_safe(struct order_session *s, const char *name, struct contents *c)
{
	int status = contents_count(s, name, CONTENTS_TARGET, c);

	if (!goes_on(s, status) || c->refusal != 0)
		return status;
	if ((status = check_unused(name, c->type, c->consumers)) != EX_OK || (status = check_empty(name, c)) != EX_OK)
		return status;
	return check_feeders(s, name, c);
}

/* With --force, the queue is looked at only for --if-unused, or to tell the user that it is missing. */
static int
check_forced(struct order_session *s, const char *name, struct contents *c)
{
	struct rmq_event e = { 0 };
	bool answered = true;

	if (if_unused) {
		answered = order_count(s, name, rmq_identify_queue, &e);
	} else if (tool_has_terminal() || glob_has_wildcard(name)) {
		rmq_look_at_queue(s->mq, name);
		answered = order_answer(s, &e);
	}
	if (!answered)
		return order_unanswered(s, "delete", name, EX_UNAVAILABLE);
	if (if_unused && e.count == RMQ_COUNT_UNKNOWN)
		return order_refused(s, "delete", name, &e);
	*c = (struct contents){ .refusal = e.code == REPLY_NOT_FOUND ? e.code : 0, .type = e.queue_type };
	return check_unused(name, e.queue_type, e.consumers);
}

static int
report_missing(const struct order_session *s, const char *name)
{
	char options[32];

	snprintf(options, sizeof options, "%s%s", force ? " --force" : "", if_unused ? " --if-unused" : "");
	if (glob_has_wildcard(name))
		return order_refuse_pattern(s, name, options);
	if (tool_has_terminal())
		tool_warn("nothing was deleted: there is no queue '%s'", name);
	return EX_OK;
}

/* Only a classic queue tests the conditions again as it is deleted.  A quorum queue would close the connection. */
static int
delete_queue(struct order_session *s, const char *name)
{
	struct contents c = { 0 };
	int status = force ? check_forced(s, name, &c) : check_safe(s, name, &c);
	bool is_classic = c.type == RMQ_QUEUE_CLASSIC;
	struct rmq_event e;

	if (!goes_on(s, status))
		return status;
	if (c.refusal == REPLY_NOT_FOUND && (!force || glob_has_wildcard(name)))
		return report_missing(s, name);
	rmq_delete_queue(s->mq, name, is_classic && if_unused, is_classic && !force);
	if (!order_answer(s, &e))
		return order_unanswered(s, "delete", name, EX_TEMPFAIL);
	if (e.code != 0)
		return order_refused(s, "delete", name, &e);
	if (c.refusal == REPLY_NOT_FOUND && e.messages == 0)
		return report_missing(s, name);
	if (e.messages > 0 && (tool_has_terminal() || !force))
		tool_warn("deleted queue '%s' and its %" PRIu32 " message%s%s", name, e.messages, plural(e.messages),
		    force ? "" : ", which arrived after the queue was found empty");
	return e.messages > 0 && !force ? EX_FEWER : EX_OK;
}

int
queue_delete(char **operands)
{
	struct order_session s;

	if (*operands[0] == '\0')
		tool_usage("a queue needs a name");
	if (force && if_empty)
		tool_usage("--force and --if-empty exclude each other");
	order_open(&s, "queue", LINK_ONE_SHOT);
	progress_start(true);
	return order_close(&s, delete_queue(&s, operands[0]));
}
