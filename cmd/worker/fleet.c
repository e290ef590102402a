/* SPDX-License-Identifier: MIT */
/* See worker/fleet.h. */
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "connect/connect.h"
#include "fleet/request/request.h"
#include "loop/loop.h"
#include "tool/tool.h"
#include "worker/job/values.h"
#include "worker/report.h"

enum { FIRST_PAUSE = 1000, LONGEST_PAUSE = 5 * 60 * 1000, MOST_COMMANDS = 100 };	/* ms, ms, in an answer */

/* Who asks listens there, and nobody else's queue gets an answer. */
#define ASKER "amq.rabbitmq.reply-to."
#define DATE_FORMAT "%Y-%m-%dT%H:%M:%SZ"

static const char *name;

const struct opt opt_fleet[] = {
	{ .help = "Remote control" },
	{ 0, "fleet", "NAME", request_fleet, &name, "join the fleet NAME, which rmq fleet can list, pause and drain" },
	{ 0 }
};

void
fleet_begin(struct worker *w)
{
	struct fleet *f = &w->fleet;
	time_t now = time(NULL);
	struct tm tm;

	if (name == NULL)
		return;
	if (gmtime_r(&now, &tm) != NULL)
		strftime(f->since, sizeof f->since, DATE_FORMAT, &tm);
	f->config = *w->config;
	f->config.first_limit = f->config.retry_limit = -1;
	f->config.confirm = f->config.own_exchanges = true;
	f->config.keep_trying = false;
	f->config.advice.refused = NULL;
	f->config.max_message = REQUEST_BYTES;
	snprintf(f->name, sizeof f->name, "%s, fleet", w->config->name);
	f->config.name = f->name;
}

static void
join(struct fleet *f)
{
	const char *exchange = request_exchange(name);

	f->mq = connect_open(&f->config);
	rmq_declare_exchange(f->mq, &(struct rmq_exchange){
	    .name = exchange, .type = "fanout", .declare = RMQ_MAKE_OR_FIND, .auto_delete = true });
	rmq_declare_queue(f->mq, &(struct rmq_queue){ .name = NULL });
	rmq_bind(f->mq, &(struct rmq_binding){ .exchange = exchange, .routing_key = "" });
	rmq_consume(f->mq, &(struct rmq_consumer){ .no_ack = true });
}

/* What is said of this worker. */

static const char *
state(const struct worker *w)
{
	if (shutdown_requested(&w->shutdown))
		return "draining";
	if (w->admission.paused)
		return "paused";
	return w->link.up ? "working" : "connecting";
}

static json_t *
queues(const struct worker *w)
{
	json_t *names = json_array();
	const struct worker_queue *q;

	QUEUES_FOREACH(q, w)
		json_array_append_new(names, value_text(q->name));
	return names;
}

static json_t *
command(const struct runner_job *job, int64_t now)
{
	const struct task *t = job->owner;

	return json_pack("{s:o, s:o, s:o, s:I, s:f}", "message_id", value_text(t->has_id ? t->label : NULL),
	    "routing_key", value_text(t->has_id ? NULL : t->label), "queue", value_text(t->queue->name),
	    "attempt", (json_int_t)(t->attempt > 0 ? t->attempt : 1), "seconds", (double)(now - job->started) / 1000);
}

/* Those that run the longest, if there are many. */
static json_t *
commands(const struct worker *w)
{
	json_t *all = json_array();
	int64_t now = rmq_now();
	const struct runner_job *job;

	RUNNER_FOREACH(job, w->runner)
		if (json_array_size(all) < MOST_COMMANDS)
			json_array_append_new(all, command(job, now));
	return all;
}

/* `when' is a time of rmq_now(), or 0 for never. */
static json_t *
date(int64_t when)
{
	time_t seconds = (time_t)(delayed_due(when - rmq_now()) / 1000);
	char text[32];
	struct tm tm;

	if (when == 0 || gmtime_r(&seconds, &tm) == NULL)
		return json_null();
	strftime(text, sizeof text, DATE_FORMAT, &tm);
	return json_string(text);
}

/* NULL: no memory. */
static json_t *
describe(const struct worker *w)
{
	const struct outcomes *o = &w->outcomes;
	char host[256] = "";

	gethostname(host, sizeof host - 1);
	return json_pack("{s:o, s:I, s:o, s:o, s:s, s:I, s:I, s:I, s:I, s:o, s:s, s:o, s:o, s:o}",
	    "host", value_text(host), "pid", (json_int_t)getpid(), "started", value_text(w->fleet.since),
	    "queues", queues(w), "state", state(w), "running", (json_int_t)runner_active(w->runner),
	    "jobs", (json_int_t)w->jobs, "succeeded", (json_int_t)w->counters.succeeded,
	    "failed", (json_int_t)w->counters.failed, "commands", commands(w),
	    "health", report_failing(w) != NULL ? "failing" : o->health.state == HEALTH_STARTING ? "unknown" : "ok",
	    "last_success", date(o->breaker.succeeded_at),
	    "last_error", value_text(o->last_error_at != 0 ? o->last_error : NULL),
	    "last_error_at", date(o->last_error_at));
}

/* Requests. */

/* As the signals do it; but SIGTERM afterwards is the first one, and ends no command. */
static void
obey(struct worker *w, enum request_order order)
{
	bool toggles = order == (w->admission.paused ? REQUEST_RESUME : REQUEST_PAUSE);

	if (shutdown_requested(&w->shutdown) || !(toggles || order == REQUEST_DRAIN))
		return;
	tool_warn("fleet '%s' asks this worker to %s", name, request_orders[order]);
	if (order == REQUEST_DRAIN)
		shutdown_request(&w->shutdown, SHUTDOWN_FLEET, 0);
	else
		subscriber_toggle_pause(w);
}

static bool
begins_with(struct rmq_bytes text, const char *start)
{
	return text.len >= strlen(start) && memcmp(text.data, start, strlen(start)) == 0;
}

/* A broker that takes no messages has no time for this one: who asks does not wait so long. */
static void
answer(struct worker *w, const struct rmq_properties *asked)
{
	const struct rmq_properties p = {
		.content_type = rmq_bytes("application/json"), .correlation_id = asked->correlation_id };
	struct fleet *f = &w->fleet;
	struct rmq_error error;
	json_t *json;
	char *text;

	if (!begins_with(asked->reply_to, ASKER) || !rmq_can_publish(f->mq))
		return;
	json = describe(w);
	text = json != NULL ? json_dumps(json, JSON_COMPACT | JSON_REAL_PRECISION(6)) : NULL;
	json_decref(json);
	if (text != NULL)
		rmq_publish(f->mq, &(struct rmq_message){ .exchange = rmq_bytes(""), .routing_key = asked->reply_to,
		    .properties = &p, .body = rmq_bytes(text), .cookie = ++f->answers }, &error);
	free(text);
}

/* Only who may write to the exchange steers: a queue gets messages through the default exchange, too. */
static void
asked(struct worker *w, const struct rmq_delivery *d)
{
	const char *exchange = request_exchange(name);
	enum request_order order = REQUEST_LIST;
	struct rmq_properties p;
	struct rmq_error error;
	json_t *request, *self;

	if (d->exchange.len != strlen(exchange) || !begins_with(d->exchange, exchange) ||
	    !rmq_decode_properties(w->fleet.mq, d, &p, &error) || (request = request_read(d->body, &order)) == NULL)
		return;
	self = describe(w);
	if (request_fits(request, self)) {
		obey(w, order);
		answer(w, &p);
	}
	json_decref(self);
	json_decref(request);
}

/* The session. */

static void
joined(struct fleet *f)
{
	f->up = true;
	f->pause = 0;
	if (f->told)
		tool_warn("joined fleet '%s'", name);
	f->told = false;
}

static void
take(struct worker *w, const struct rmq_event *e)
{
	struct fleet *f = &w->fleet;

	switch (e->type) {
	case RMQ_READY:
		joined(f);
		break;
	case RMQ_DELIVERED:
		asked(w, &e->delivery);
		break;
	case RMQ_REFUSED:
		tool_warn("cannot answer fleet '%s': %.*s", name, RMQ_TEXT(e->text));
		break;
	case RMQ_LOST:
		f->lost = f->up;
		f->up = false;
		break;
	default:
		break;
	}
}

/*
 * The exchange goes with the last that is bound to it, maybe just before us; and a huge message is none of fleet(1).
 * Of neither anybody needs to hear, nor of a lost connection.
 */
static void
leave(struct fleet *f, int64_t now)
{
	const struct rmq_error *error = rmq_error(f->mq);
	bool passes = f->lost || error->status == RMQ_NO_DESTINATION || error->status == RMQ_BAD_RECORD;

	if (!f->told && !passes) {
		tool_warn("cannot join fleet '%s': %s; working without it", name, error->text);
		f->told = true;
	}
	f->pause = f->pause == 0 ? FIRST_PAUSE : f->pause < LONGEST_PAUSE / 2 ? 2 * f->pause : LONGEST_PAUSE;
	f->again = now + f->pause;
	f->up = f->lost = false;
	rmq_free(f->mq);
	f->mq = NULL;
}

/* Any host other than the worker's may be cut off from the cluster, and then no request would arrive. */
static void
follow_host(struct worker *w)
{
	struct fleet *f = &w->fleet;
	struct rmq_hint now;

	if (!w->link.up || !rmq_hint(w->mq, &now) || now.host == f->config.only_host)
		return;
	f->config.only_host = now.host;
	f->up = f->lost = false;
	f->again = 0;
	rmq_free(f->mq);
	f->mq = NULL;
}

/* Not before the worker itself has reached the broker: what is wrong then, it says better. */
void
fleet_run(struct worker *w, int64_t now)
{
	struct fleet *f = &w->fleet;
	struct rmq_event e;

	if (name == NULL)
		return;
	follow_host(w);
	if (f->mq == NULL && (!w->link.was_up || now < f->again))
		return;
	if (f->mq == NULL)
		join(f);
	while (rmq_next(f->mq, &e))
		take(w, &e);
	if (f->lost || rmq_failed(f->mq))
		leave(f, now);
}

int64_t
fleet_time(const struct worker *w)
{
	return w->fleet.mq == NULL && w->fleet.again > 0 ? w->fleet.again : -1;
}

/*
 * That it drains is the last that is heard of it, and somebody may be waiting for that.  If the same host has left the
 * worker's own close unanswered, as a cluster without a majority does, a second wait would only delay the exit.
 */
void
fleet_end(struct worker *w)
{
	struct fleet *f = &w->fleet;
	bool host_answers = !rmq_close_timed_out(w->mq);

	if (host_answers && f->up)
		loop_goodbye(f->mq);
	else if (host_answers)
		loop_close_unready(f->mq);
	rmq_free(f->mq);
	f->mq = NULL;
}
