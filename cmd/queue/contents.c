/* SPDX-License-Identifier: MIT */
/* See contents.h. */
#include <sys/param.h>

#include <rmq_tuning.h>

#include "loop/status.h"
#include "management/api.h"
#include "message/arguments.h"
#include "message/consumer.h"
#include "output/progress.h"
#include "queue/contents.h"
#include "queue/statistics.h"
#include "tool/tool.h"

enum { FRESH_MS = 30000, SAMPLE_PAUSE_MS = 250 };	/* for the wait for a new sample */
enum { RESERVE_MS = 2000 };		/* of the time limit, for the deletion itself */
enum { LEAVING_MS = 500, LEAVING_PAUSE_MS = 50 };	/* a consumer stays in the count for a moment after its end */
enum { STREAM_ROUNDS = 3, STREAM_PAUSE_MS = 5 };

static int64_t
api_end(const struct order_session *s)
{
	int64_t now = rmq_now();

	return s->deadline < 0 ? now + FRESH_MS : s->deadline - MIN((s->deadline - now) / 2, RESERVE_MS);
}

/* Returns false without an answer, and sets *status, which stays EX_OK if order_close() is to report the failure. */
static bool
has_answer(struct order_session *s, const char *name, bool answered, int *status)
{
	*status = answered ? EX_OK : order_unanswered(s, "delete", name, EX_UNAVAILABLE);
	return answered;
}

/*
 * No request tells that a stream has nothing to deliver.  It sends its first message right after the subscription, so
 * that must arrive within a few round trips to the broker, which take longer if the broker is busy.
 */
static bool
is_delivered(struct order_session *reader, const char *name)
{
	int64_t deadline = rmq_now() + reader->limit;

	for (int round = 0; round < STREAM_ROUNDS; round++) {
		struct rmq_event e;

		rmq_look_at_queue(reader->mq, name);
		if ((reader->late = !order_await(reader, RMQ_ANSWERED, deadline, &e)))
			break;
		(void)order_pause(reader, STREAM_PAUSE_MS, deadline);
		if (rmq_window(reader->mq, 0).unsettled > 0)
			return true;
	}
	return false;
}

/* The subscription has a session of its own, because the deletion would cancel it. */
static int
read_stream(const struct order_session *s, const char *name, struct contents *c)
{
	struct order_session reader = { .config = s->config, .kind = s->kind, .limit = s->limit, .deadline = -1 };
	struct rmq_table *arguments = arguments_new(NULL);
	struct rmq_event e;

	arguments_set(arguments, STREAM_OFFSET, "first");
	order_connect_quietly(&reader);
	rmq_consume(reader.mq, &(struct rmq_consumer){ .queue = name, .prefetch = 1, .arguments = arguments });
	rmq_table_free(arguments);
	c->at_least = order_await(&reader, RMQ_READY, -1, &e) && is_delivered(&reader, name);
	c->ready = c->at_least;
	return order_close(&reader, reader.late ? order_unanswered(&reader, "read", name, EX_UNAVAILABLE) : EX_OK);
}

/* The state of the search for messages that are not ready. */
struct search {
	const char	*name;
	enum contents_role role;
	int64_t		 began, end;
	struct statistics totals;
	struct freshness freshness;
};

/* Sets c->held, and returns the pause after which to count again, or 0 if that cannot help. */
static int64_t
judge_held(struct search *search, struct contents *c)
{
	const struct statistics *totals = &search->totals;
	bool keeps = totals->delays || search->role == CONTENTS_KEEPER;
	struct statistics sample = { 0 }, if_empty;

	c->held = totals->live ? totals->messages : c->consumers > 0 || totals->held > 0 ? STATISTICS_UNKNOWN : 0;
	if (totals->live || (c->held == 0 && !keeps))
		return 0;
	if (totals->quorum)
		sample = statistics_try_sample(search->name);
	if (!sample.sampled)
		return c->held != 0 && rmq_now() < search->began + LEAVING_MS ? LEAVING_PAUSE_MS : 0;
	if_empty = sample;
	if_empty.messages = MIN(sample.messages, 0);	/* statistics_are_fresh() accepts no sample with messages */
	c->held = statistics_are_fresh(&search->freshness, &if_empty) ? sample.messages : STATISTICS_UNKNOWN;
	progress_say("waiting for fresh statistics, to see whether the queue is empty");
	return c->held == STATISTICS_UNKNOWN ? SAMPLE_PAUSE_MS : 0;
}

/* Takes the counts of AMQP.  Returns whether the search goes on, and otherwise sets *status. */
static bool
take_count(struct order_session *s, const char *name, enum contents_role role, const struct rmq_event *e,
    struct contents *c, int *status)
{
	if (e->code == REPLY_NOT_FOUND || (role == CONTENTS_FEEDER && e->code == REPLY_ACCESS_REFUSED))
		c->refusal = e->code;
	else if (e->code != 0)
		*status = order_refused(s, role == CONTENTS_FEEDER ? "count" : "delete", name, e);
	c->type = e->queue_type;
	c->ready = e->messages;
	c->consumers = e->consumers;
	return e->code == 0 && e->messages == 0;
}

static enum rmq_queue_type
type_of(const struct statistics *s)
{
	return s->classic ? RMQ_QUEUE_CLASSIC : s->quorum ? RMQ_QUEUE_QUORUM :
	    s->stream ? RMQ_QUEUE_STREAM : RMQ_QUEUE_UNKNOWN;
}

/* An API that has failed is not asked again, as each attempt can take seconds. */
static int
search_held(struct order_session *s, const char *name, enum contents_role role, struct contents *c)
{
	static bool lacks_api;
	struct search search = { .name = name, .role = role, .began = rmq_now(), .end = api_end(s) };
	enum rmq_queue_type type = RMQ_QUEUE_UNKNOWN;
	struct rmq_event e;
	int status = EX_OK;
	int64_t pause;

	lacks_api = lacks_api || !api_try_open(&s->config, search.end);
	do {
		search.totals = lacks_api ? statistics_from_sample(NULL) : statistics_try_totals(name);
		if (search.totals.missing && c->has_api && c->held == STATISTICS_UNKNOWN)
			break;
		lacks_api = search.totals.missing;
		c->has_api = !lacks_api;
		c->held = 0;
		rmq_assume_queue_type(s->mq, c->has_api ? type_of(&search.totals) : type);
		if (!has_answer(s, name, order_count(s, name, rmq_identify_queue, &e), &status) ||
		    !take_count(s, name, role, &e, c, &status))
			return status;
		if (e.count == RMQ_COUNT_UNKNOWN)
			return order_refused(s, role == CONTENTS_FEEDER ? "count" : "delete", name, &e);
		if ((type = c->type) == RMQ_QUEUE_STREAM)
			return read_stream(s, name, c);
	} while ((pause = judge_held(&search, c)) > 0 && order_pause(s, pause, search.end));
	return EX_OK;
}

/* A first look spares the API's time if the queue is missing, or has ready messages. */
int
contents_count(struct order_session *s, const char *name, enum contents_role role, struct contents *c)
{
	struct rmq_event e;
	int status;

	*c = (struct contents){ 0 };
	rmq_look_at_queue(s->mq, name);
	if (!has_answer(s, name, order_answer(s, &e), &status))
		return status;
	if (e.code == RMQ_CODE_UNAVAILABLE || take_count(s, name, role, &e, c, &status))
		status = search_held(s, name, role, c);
	progress_clear();
	return status;
}
