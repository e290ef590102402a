/* SPDX-License-Identifier: MIT */
/* See fleet.h.  One request and its answers are a round; each has a number, so late answers do no harm. */
#include <errno.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "connect/connect.h"
#include "fleet/fleet.h"
#include "fleet/table.h"
#include "loop/link.h"
#include "loop/loop.h"
#include "loop/status.h"
#include "tool/screen.h"
#include "tool/tool.h"

/* https://www.rabbitmq.com/docs/direct-reply-to */
static const char reply_queue[] = "amq.rabbitmq.reply-to";
static const char failing_id[] = "failing";	/* the correlation id of ask_failing_workers() */
enum { QUIET = 1000 };		/* ms after the last answer */

/* TAKEN: the broker has confirmed the request.  TURNED_DOWN: nobody gets it. */
enum stage { TO_ASK, ASKED, TAKEN, TURNED_DOWN };

struct asking {
	const struct fleet_question *what;
	struct rmq	*mq;
	struct link	 link;
	enum stage	 stage;
	uint64_t	 cookie;	/* of the last request */
	uint64_t	 round;
	char		 id[24];	/* the same as text */
	int64_t		 until;		/* the end of the stage, -1: the session sees to it */
	int64_t		 ask_failing_at;	/* when to call ask_failing_workers(); -1: never */
	json_t		*answers, *failing;
	int		 refusal;	/* reply code, if it was turned down */
	char		 why[256];	/* the same in words */
};

/* Asking. */

static void
begin_round(struct asking *a)
{
	a->stage = TO_ASK;
	a->until = a->link.up ? rmq_now() + LINK_ONE_SHOT : -1;
	snprintf(a->id, sizeof a->id, "%" PRIu64, ++a->round);
	a->ask_failing_at = -1;
	json_array_clear(a->answers);
	json_array_clear(a->failing);
}

static bool
is_too_few(const struct asking *a)
{
	size_t n = json_array_size(a->answers);

	return n == 0 || (int64_t)n < a->what->count;
}

/* Nobody shall do it when who asked has gone. */
static void
send_request(struct asking *a, enum request_order order, const struct opt_list *select, const char *id)
{
	struct rmq_properties p = { .content_type = rmq_bytes("application/json"),
	    .correlation_id = rmq_bytes(id), .reply_to = rmq_bytes(reply_queue), .expiration = rmq_bytes("10000") };
	char *text = request_write(order, select);
	struct rmq_error error;

	if (text == NULL || !rmq_publish(a->mq, &(struct rmq_message){
	    .exchange = rmq_bytes(request_exchange(a->what->fleet)), .routing_key = rmq_bytes(""), .properties = &p,
	    .body = rmq_bytes(text), .mandatory = true, .cookie = ++a->cookie }, &error))
		tool_fail(EX_OSERR, "cannot ask fleet '%s': out of memory", a->what->fleet);
	free(text);
}

/* Workers that health=ok leaves out do not answer, so they are asked separately if too few others have answered. */
static void
ask_failing_workers(struct asking *a)
{
	const struct opt_list *select = &a->what->select;
	const char *patterns[REQUEST_MAX_PATTERNS];
	bool by_health = false;

	a->ask_failing_at = -1;
	for (size_t i = 0; i < select->count; i++) {
		bool is_ok = strcmp(select->items[i], "health=ok") == 0;

		patterns[i] = is_ok ? "health=failing" : select->items[i];
		by_health |= is_ok;
	}
	if (by_health && is_too_few(a) && a->what->every == 0)
		send_request(a, REQUEST_LIST, &(struct opt_list){ patterns, select->count }, failing_id);
}

/* Events. */

static void
turned_down(struct asking *a, const struct rmq_event *e)
{
	if (a->stage != ASKED || e->cookie != a->cookie)
		return;
	a->stage = TURNED_DOWN;
	a->refusal = e->type == RMQ_RETURNED ? REPLY_NOT_FOUND : e->code;
	snprintf(a->why, sizeof a->why, "%.*s", RMQ_TEXT(e->text));
}

static void
answered(struct asking *a, const struct rmq_delivery *d)
{
	struct rmq_properties p;
	struct rmq_error error;
	json_t *answer;
	bool is_failing;

	if (!rmq_decode_properties(a->mq, d, &p, &error) || d->body.len == 0)
		return;
	is_failing = rmq_bytes_equal(p.correlation_id, rmq_bytes(failing_id));
	if (!is_failing && !rmq_bytes_equal(p.correlation_id, rmq_bytes(a->id)))
		return;
	answer = json_loadb(d->body.data, d->body.len, 0, NULL);
	if (json_is_object(answer))
		json_array_append(is_failing ? a->failing : a->answers, answer);
	json_decref(answer);
	if (a->what->limit < 0 && a->stage == TAKEN && !is_failing)
		a->until = rmq_now() + QUIET;
}

static void
take(struct asking *a, const struct rmq_event *e)
{
	const char *words = link_event(&a->link, e);

	switch (e->type) {
	case RMQ_READY:
		if (a->stage == TAKEN)		/* the answers were for a connection that is lost */
			begin_round(a);
		else if (a->until < 0)
			a->until = rmq_now() + LINK_ONE_SHOT;
		break;
	case RMQ_LOST:
		if (a->stage == ASKED || a->stage == TAKEN)
			a->until = a->ask_failing_at = -1;	/* the session has a limit, and the reason */
		break;
	case RMQ_DELIVERED:
		answered(a, &e->delivery);
		break;
	case RMQ_RETURNED:
	case RMQ_REFUSED:
		turned_down(a, e);
		break;
	case RMQ_BLOCKED:
		tool_warn("%s", words);
		break;
	default:
		break;
	}
}

/* Rounds. */

static void
go_on(struct asking *a)
{
	int64_t wait_ms = a->what->limit >= 0 ? a->what->limit : QUIET;

	if (a->stage == TO_ASK && a->link.up && rmq_can_publish(a->mq)) {
		send_request(a, a->what->order, &a->what->select, a->id);
		a->stage = ASKED;
	}
	if (a->stage == ASKED && rmq_counts(a->mq).unsettled == 0) {
		a->stage = TAKEN;
		a->until = rmq_now() + wait_ms;
		a->ask_failing_at = a->until - loop_earlier(wait_ms / 2, QUIET);
	}
	if (loop_passed(a->ask_failing_at))
		ask_failing_workers(a);
}

static bool
has_enough(const struct asking *a)
{
	return a->what->count > 0 && (int64_t)json_array_size(a->answers) >= a->what->count;
}

/* Until then what happens is seen to. */
static void
wait_for_more(struct asking *a, int64_t until)
{
	struct rmq_event e;
	int sig;

	loop_wait(&a->mq, 1, NULL, 0, until);
	if ((sig = loop_signal()) != 0) {
		rmq_free(a->mq);
		loop_die(sig);
	}
	while (rmq_next(a->mq, &e))
		take(a, &e);
}

static void
run_round(struct asking *a)
{
	begin_round(a);
	for (;;) {
		go_on(a);
		if (rmq_failed(a->mq) || a->stage == TURNED_DOWN || has_enough(a) || loop_passed(a->until))
			break;
		wait_for_more(a, loop_earlier(a->until, a->ask_failing_at));
	}
	table_sort(a->answers);
}

/* The end. */

static void
show(const struct asking *a)
{
	bool for_people = isatty(STDOUT_FILENO);
	size_t size;
	char *text = NULL;
	FILE *f;

	if (a->what->json)
		table_print_json(stdout, a->answers, for_people);
	else if (!for_people || a->what->every == 0)
		table_print(stdout, a->answers, for_people);
	else {
		f = tool_allocated(open_memstream(&text, &size));
		table_print(f, a->answers, true);
		if (fclose(f) == EOF || text == NULL)
			tool_fail(EX_OSERR, "cannot print workers: out of memory");
		screen_show(text);
		free(text);
	}
	if (fflush(stdout) == EOF)
		tool_fail(EX_IOERR, "cannot write standard output: %s", strerror(errno));
}

static int
tell_refusal(const struct asking *a)
{
	const char *verb = request_orders[a->what->order], *fleet = a->what->fleet;

	if (a->refusal == REPLY_NOT_FOUND)
		tool_warn("cannot %s fleet '%s': no worker has joined it; start workers with --fleet", verb, fleet);
	else
		tool_warn("cannot %s fleet '%s': %s", verb, fleet, a->why);
	return status_of_refusal(a->refusal, EX_PROTOCOL);
}

/* Returns how many workers are failing. */
static size_t
report_failing_workers(const struct asking *a)
{
	const json_t *worker;
	size_t i;

	table_sort(a->failing);
	json_array_foreach(a->failing, i, worker) {
		const char *host = json_string_value(json_object_get(worker, "host"));
		const char *error = json_string_value(json_object_get(worker, "last_error"));

		tool_warn("worker %" PRId64 " on %s is failing; last error: %s",
		    (int64_t)json_integer_value(json_object_get(worker, "pid")), host != NULL ? host : "?",
		    error != NULL ? error : "none");
	}
	return i;
}

static const char *
late_answers_advice(const struct asking *a)
{
	return a->what->order == REQUEST_LIST ? "-W sets how long to wait" :
	    "the request may still apply to workers that have not answered, and -W sets how long to wait";
}

/* A request that is only on its way may still be obeyed. */
static int
tell_few(struct asking *a)
{
	const char *verb = request_orders[a->what->order], *fleet = a->what->fleet;
	size_t n = json_array_size(a->answers);

	if (a->stage < TAKEN) {
		tool_warn("cannot %s fleet '%s': the broker has not accepted the request", verb, fleet);
		return a->stage == ASKED ? EX_TEMPFAIL : EX_UNAVAILABLE;
	}
	if (report_failing_workers(a) > 0)
		tool_warn("too few workers of fleet '%s' are healthy: %zu of %" PRId64, fleet, n,
		    a->what->count > 0 ? a->what->count : 1);
	else if (n > 0)
		tool_warn("only %zu of %" PRId64 " workers of fleet '%s' answered; %s", n, a->what->count, fleet,
		    late_answers_advice(a));
	else
		tool_warn("cannot %s fleet '%s': no %sworker answered; %s", verb, fleet,
		    a->what->select.count > 0 ? "selected " : "", late_answers_advice(a));
	return EX_FEWER;
}

static int
verdict(struct asking *a)
{
	if (rmq_failed(a->mq)) {
		tool_warn("%s", rmq_error(a->mq)->text);
		return a->stage == ASKED ? EX_TEMPFAIL : status_of(rmq_error(a->mq)->status);
	}
	if (a->stage == TURNED_DOWN)
		return tell_refusal(a);
	if (is_too_few(a))
		return tell_few(a);
	/* Without --count, a late worker cannot be noticed. */
	if (a->what->order != REQUEST_LIST && a->what->count == 0 && a->what->limit < 0 && isatty(STDERR_FILENO))
		tool_warn("%s", late_answers_advice(a));
	return EX_OK;
}

static bool
hopeless(const struct asking *a)
{
	return rmq_failed(a->mq) || (a->stage == TURNED_DOWN && a->refusal != REPLY_NOT_FOUND);
}

/* Until a signal ends it: workers come and go. */
static void
watch(struct asking *a)
{
	int64_t next = rmq_now(), every = a->what->every;

	while (!hopeless(a)) {
		next = (loop_passed(next + every) ? rmq_now() : next) + every;	/* what was missed is not made up for */
		run_round(a);
		if (hopeless(a))
			break;
		show(a);
		while (!loop_passed(next) && !hopeless(a))
			wait_for_more(a, next);
	}
}

static struct rmq *
open_session(const struct rmq_config *config, const struct fleet_question *what)
{
	struct rmq_config own = *config;
	struct rmq *mq;

	own.confirm = own.own_exchanges = true;
	if (own.first_limit == 0)
		own.first_limit = LINK_ONE_SHOT;
	if (own.retry_limit == 0)
		own.retry_limit = what->every > 0 ? -1 : LINK_ONE_SHOT + LINK_LATE;	/* after our own */
	mq = connect_open(&own);
	rmq_consume(mq, &(struct rmq_consumer){ .queue = reply_queue, .no_ack = true });
	return mq;
}

int
fleet_ask(const struct rmq_config *config, const struct fleet_question *what)
{
	struct asking a = { .what = what, .answers = json_array(), .failing = json_array() };
	int status;

	loop_catch_end();
	a.mq = open_session(config, what);
	if (what->every > 0)
		watch(&a);
	else {
		run_round(&a);
		if (json_array_size(a.answers) > 0)
			show(&a);
	}
	status = verdict(&a);
	if (a.link.up && rmq_counts(a.mq).unsettled == 0)
		loop_goodbye(a.mq);
	rmq_free(a.mq);
	json_decref(a.answers);
	json_decref(a.failing);
	return status;
}
