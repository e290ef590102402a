/* SPDX-License-Identifier: MIT */
/*
 * Random legal calls of rmq.h against a real broker, with cut connections.
 *
 * usage: AMQP_URL=... random_calls SEED ROUNDS
 *
 * Each round is one session, and takes the next seed.  A failure prints the round's seed, calls and events.  The seed
 * fixes the random choices but not the broker's timing, so a failure may take several runs to repeat.
 */
#include <sys/socket.h>

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <rmq_probe.h>
#include <rmq_tuning.h>

enum { CLASSIC, QUORUM, STREAM, QUEUES };
enum { CALLS = 150, MAX_CUTS = 3, MAX_HELD = 4096, BACKLOG = 60, HANG_MS = 60000 };

struct consumer {
	int	 queue;
	bool	 browse, no_ack, cancelled;
	unsigned deliveries;
};

struct order {
	int	 code;		/* expected */
	bool	 destructive;
};

static struct round {
	struct rmq	*mq;
	uint64_t	 seed, random;
	struct consumer	 consumers[QUEUES];
	unsigned	 nconsumers, first_queue;
	enum { CONSUMING, STOPPING, STOPPED } state;
	struct { uint64_t tag; bool stream; } held[MAX_HELD];
	size_t		 nheld;
	uint64_t	 void_tag;	/* of a lost channel; 0: none */
	struct order	 orders[2 * CALLS];
	unsigned	 given, answered, cuts;
	bool		 ready, closing, closed;
	int64_t		 began;
	FILE		*trace;
	char		*trace_text;
	size_t		 trace_len;
} r;

static struct { unsigned rounds, deliveries, browsed, answers, stops, losses; } total;
static const char *const types[QUEUES] = { "classic", "quorum", "stream" };
static char queues[QUEUES][64];
static struct rmq_uri uri;
static struct rmq *publisher;

/* splitmix64, so that neighbouring seeds give unrelated rounds. */
static unsigned
below(size_t limit)
{
	uint64_t z = r.random += UINT64_C(0x9e3779b97f4a7c15);

	z = (z ^ z >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
	z = (z ^ z >> 27) * UINT64_C(0x94d049bb133111eb);
	return (unsigned)((z ^ z >> 31) % limit);
}

static void __attribute__((format(printf, 1, 2)))
trace(const char *format, ...)
{
	va_list ap;

	fprintf(r.trace, "%6" PRId64 " ", rmq_now() - r.began);
	va_start(ap, format);
	vfprintf(r.trace, format, ap);
	va_end(ap);
	fputc('\n', r.trace);
}

static void
require(bool holds, const char *fault)
{
	if (holds)
		return;
	if (r.trace != NULL && fflush(r.trace) == 0)
		fputs(r.trace_text, stderr);
	fprintf(stderr, "seed %" PRIu64 ": %s\n", r.seed, fault);
	_exit(1);
}

static void
turn(struct rmq *mq, int64_t max_ms)
{
	struct pollfd p;
	int ms = rmq_prepare(mq, &p);

	poll(&p, 1, ms >= 0 && ms < max_ms ? ms : (int)max_ms);
	rmq_io(mq, p.revents);
}

/* The publisher's session is never harmed. */

static void
await_publisher(void)
{
	int64_t deadline = rmq_now() + HANG_MS;
	struct rmq_event e;

	while (rmq_counts(publisher).unsettled > 0) {
		turn(publisher, 1000);
		while (rmq_next(publisher, &e))
			continue;
		require(!rmq_failed(publisher), rmq_error(publisher)->text);
		require(rmq_now() < deadline, "hang: the publisher gets no confirm");
	}
}

/* Some bodies take several frames, so that a cut can fall inside a message. */
static void
publish(int queue, unsigned count)
{
	static char body[200000];
	static uint64_t cookie;
	struct rmq_error e;

	while (count-- > 0) {
		struct rmq_message m = { .exchange = rmq_bytes(""), .routing_key = rmq_bytes(queues[queue]),
		    .body = { below(50) == 0 ? sizeof body : 20, body }, .cookie = ++cookie };

		require(rmq_publish(publisher, &m, &e), e.text);
	}
	await_publisher();
}

static void
open_publisher(uint64_t seed)
{
	struct rmq_error e = { 0 };

	publisher = rmq_open(&(struct rmq_config){
	    .uris = &uri, .nuris = 1, .confirm = true, .first_limit = HANG_MS, .heartbeat = 10 * (int64_t)HANG_MS });
	require(publisher != NULL, "no memory");
	for (int i = 0; i < QUEUES; i++) {
		struct rmq_table *arguments = rmq_table_new();

		snprintf(queues[i], sizeof queues[i], "random-calls.%" PRIu64 ".%s", seed, types[i]);
		require(arguments != NULL, "no memory");
		require(rmq_table_set(arguments, "x-queue-type", RMQ_STRING, types[i], &e), e.text);
		rmq_declare_queue(publisher,
		    &(struct rmq_queue){ .name = queues[i], .declare = RMQ_MAKE, .arguments = arguments });
		rmq_table_free(arguments);
	}
	publish(STREAM, BACKLOG);
}

/* Events. */

static void
on_delivered(const struct rmq_delivery *d)
{
	struct consumer *c;

	trace("  DELIVERED %" PRIx64 " to %u", d->tag, d->consumer);
	require(r.state != STOPPED, "a delivery after RMQ_STOPPED");
	require(d->consumer < r.nconsumers, "a delivery to no consumer");
	c = &r.consumers[d->consumer];
	c->deliveries++;
	total.deliveries++;
	total.browsed += c->browse;
	if (c->no_ack)
		return;
	require(r.nheld < MAX_HELD, "deliveries far beyond the prefetch");
	require(r.nheld == 0 || d->tag > r.held[r.nheld - 1].tag, "tags do not ascend");
	require(r.nheld == 0 || d->tag >> 48 == r.held[0].tag >> 48, "a new channel without RMQ_LOST");
	r.held[r.nheld].tag = d->tag;
	r.held[r.nheld++].stream = c->queue == STREAM;
}

static void
on_answered(const struct rmq_event *e)
{
	trace("  ANSWERED %d %.*s", e->code, (int)e->text.len, e->text.len > 0 ? (const char *)e->text.data : "");
	require(r.answered < r.given, "an answer without an order");
	require(e->code == r.orders[r.answered++ % (2 * CALLS)].code, "the answer to another order");
	require(e->cookie == r.answered, "the cookie of another order");
	total.answers++;
}

static void
on_lost(const struct rmq_event *e)
{
	trace("  LOST%s: %.*s", e->taken_back ? " (channel)" : "", RMQ_TEXT(e->text));
	if (r.nheld > 0)
		r.void_tag = r.held[0].tag;
	r.nheld = 0;
	r.ready = false;
	total.losses += !e->taken_back;
}

static void
on_event(const struct rmq_event *e)
{
	require(!r.closed, "an event after RMQ_CLOSED");
	if (e->type == RMQ_DELIVERED) {
		on_delivered(&e->delivery);
	} else if (e->type == RMQ_ANSWERED) {
		on_answered(e);
	} else if (e->type == RMQ_LOST) {
		on_lost(e);
	} else if (e->type == RMQ_STOPPED) {
		trace("  STOPPED");
		require(r.state == STOPPING, "RMQ_STOPPED without a request");
		r.state = STOPPED;
		total.stops++;
	} else if (e->type == RMQ_READY) {
		trace("  READY");
		r.ready = true;
	} else if (e->type == RMQ_CLOSED) {
		require(r.closing, "RMQ_CLOSED without a request");
		r.closed = true;
	}
}

/* The failures that rmq.h announces for lost connections. */
static bool
may_fail(void)
{
	bool excused = r.closing;

	for (unsigned i = r.answered; i < r.given; i++)
		excused |= r.orders[i % (2 * CALLS)].destructive;
	for (unsigned i = 0; i < r.nconsumers; i++)
		excused |= r.consumers[i].browse && r.cuts == MAX_CUTS;
	return excused && r.cuts > 0 && rmq_error(r.mq)->status == RMQ_UNCONFIRMED;
}

static void
read_events(void)
{
	struct rmq_event e;

	while (rmq_next(r.mq, &e))
		on_event(&e);
	require(!rmq_failed(r.mq) || may_fail(), rmq_error(r.mq)->text);
}

/* Calls. */

static void
consume(void)
{
	struct consumer *c = &r.consumers[r.nconsumers];
	struct rmq_consumer how = { .prefetch = (uint16_t)(1 + below(20)) };
	struct rmq_table *arguments = NULL;
	struct rmq_error e = { 0 };

	if (r.nconsumers == QUEUES)
		return;
	c->queue = (int)((r.first_queue + r.nconsumers++) % QUEUES);
	how.queue = queues[c->queue];
	how.browse = c->browse = below(3) == 0;
	how.subscribing = c->browse && below(3) == 0 ? RMQ_SUBSCRIBE_FOR_SPEED : RMQ_SUBSCRIBE_NEVER;
	how.no_ack = c->no_ack = !c->browse && c->queue != STREAM && below(8) == 0;
	if (c->queue == STREAM && !c->browse) {
		how.arguments = arguments = rmq_table_new();
		require(arguments != NULL, "no memory");
		require(rmq_table_set(arguments, "x-stream-offset", RMQ_STRING, "first", &e), e.text);
	}
	trace("consume %s: prefetch %u, browse %d, subscribing %d, no_ack %d", types[c->queue], how.prefetch,
	    how.browse, (int)how.subscribing, how.no_ack);
	rmq_consume(r.mq, &how);
	rmq_table_free(arguments);
}

/* A stream takes only acks. */
static void
settle(void)
{
	size_t i = r.nheld > 0 ? below(r.nheld) : 0, first;
	unsigned how = r.held[i].stream ? 0 : below(6);
	bool all_before = how < 3 && below(3) == 0;

	require(r.void_tag == 0 || !rmq_ack(r.mq, r.void_tag, false), "the tag of a lost channel is accepted");
	if (r.nheld == 0)
		return;
	trace("%s %" PRIx64 "%s", how < 4 ? "ack" : how == 4 ? "nack" : "reject", r.held[i].tag,
	    all_before ? " and all before" : "");
	if (how < 4)
		rmq_ack(r.mq, r.held[i].tag, all_before);
	else if (how == 4)
		rmq_nack(r.mq, r.held[i].tag, false, true);
	else
		rmq_reject(r.mq, r.held[i].tag, below(2) == 0);
	first = all_before ? 0 : i;
	memmove(&r.held[first], &r.held[i + 1], (r.nheld - i - 1) * sizeof *r.held);
	r.nheld -= i + 1 - first;
}

static void
change_prefetch(void)
{
	unsigned i = below(r.nconsumers);
	const struct consumer *c = &r.consumers[i];
	uint16_t n = (uint16_t)(1 + below(60));
	size_t set_aside = below(3) == 0 ? below(r.nheld + 1) : 0;

	if (c->no_ack)
		return;
	trace("prefetch of %u: %u, %zu set aside", i, n, set_aside);
	rmq_prefetch(r.mq, i, n, set_aside);
}

static void
stop(void)
{
	trace("stop");
	if (r.state == CONSUMING)
		r.state = STOPPING;
	rmq_stop_consuming(r.mq);
}

static void
resume(void)
{
	trace("resume");
	if (r.state == STOPPED)
		r.state = CONSUMING;
	rmq_resume_consuming(r.mq);
}

static void
cancel(void)
{
	unsigned i = below(r.nconsumers);

	trace("cancel %u", i);
	r.consumers[i].cancelled = true;
	rmq_cancel(r.mq, i);
}

static void
give(rmq_order *call, const char *name, const char *queue, int code)
{
	trace("%s %s", name, queue);
	r.orders[r.given++ % (2 * CALLS)] = (struct order){ code, call == rmq_purge_queue };
	call(r.mq, queue);
}

static void
order(void)
{
	const char *queue = queues[below(QUEUES)];
	unsigned which = below(24);

	if (which == 0)
		give(rmq_look_at_queue, "look at", "random-calls.missing", 404);
	else if (which == 1)
		give(rmq_purge_queue, "purge", queues[below(STREAM)], 0);
	else if (which < 5)
		give(rmq_verify_empty, "verify empty", queue, 0);
	else if (which < 8)
		give(rmq_count_consumers, "count consumers of", queue, 0);
	else if (which < 14)
		give(rmq_count_queue, "count", queue, 0);
	else
		give(rmq_look_at_queue, "look at", queue, 0);
}

/* Few in a round, because the pause before a new connection doubles with each. */
static void
cut(void)
{
	struct pollfd p;

	rmq_prepare(r.mq, &p);
	if (r.cuts == MAX_CUTS || p.fd < 0 || shutdown(p.fd, below(2) == 0 ? SHUT_WR : SHUT_RDWR) != 0)
		return;
	trace("cut");
	r.cuts++;
}

static void
set_stocked(void)
{
	bool stocked = below(2) == 0;

	trace("stocked %d", stocked);
	rmq_stocked(r.mq, stocked);
}

static void
flush(void)
{
	trace("flush");
	rmq_flush(r.mq);
}

static void
wait_briefly(void)
{
	turn(r.mq, r.ready ? below(20) : below(100));
}

static void
random_call(void)
{
	static const struct { void (*call)(void); unsigned weight; } calls[] = {
		{ wait_briefly, 90 }, { settle, 50 }, { change_prefetch, 14 }, { order, 12 }, { resume, 14 },
		{ stop, 6 }, { consume, 3 }, { cut, 2 }, { cancel, 1 }, { set_stocked, 4 }, { flush, 4 },
	};
	unsigned n = below(200);
	size_t i = 0;

	while (n >= calls[i].weight)
		n -= calls[i++].weight;
	calls[i].call();
	read_events();
}

/* The end of a round: all that was asked for must happen. */

static bool
is_answered(void)
{
	return r.answered == r.given;
}

static bool
is_stop_done(void)
{
	return r.state != STOPPING;
}

static bool
is_closed(void)
{
	return r.closed;
}

/* Makes room in the prefetch, and wakes the browsers. */
static bool
is_everyone_served(void)
{
	bool served = true;

	if (r.nheld > 0)
		rmq_ack(r.mq, r.held[r.nheld - 1].tag, true);
	r.nheld = 0;
	for (const struct consumer *c = r.consumers; c < r.consumers + r.nconsumers; c++) {
		if (c->cancelled || c->deliveries > 0)
			continue;
		served = false;
		if (is_answered()) {
			publish(c->queue, 1);
			give(rmq_look_at_queue, "look at", queues[c->queue], 0);
		}
	}
	return served;
}

/* Sleeps for as long as the library says, so that a forgotten timer is a hang. */
static void
await(bool (*done)(void), const char *fault)
{
	int64_t deadline = rmq_now() + HANG_MS;

	for (read_events(); !rmq_failed(r.mq) && !done(); read_events()) {
		int64_t left = deadline - rmq_now();

		require(left > 0, fault);
		turn(r.mq, left);
	}
}

static void
finish_round(void)
{
	await(is_stop_done, "hang: no RMQ_STOPPED");
	await(is_answered, "hang: an order has no answer");
	resume();
	for (unsigned i = 0; i < r.nconsumers; i++)
		r.consumers[i].deliveries = 0;
	await(is_everyone_served, "hang: a consumer gets no deliveries");
	if (below(2) == 0)
		stop();
	await(is_stop_done, "hang: no RMQ_STOPPED");
	await(is_answered, "hang: an order has no answer");
	trace("close");
	r.closing = true;
	rmq_close(r.mq);
	if (below(8) == 0)
		cut();
	await(is_closed, "hang: no RMQ_CLOSED");
}

static void
run_round(uint64_t seed)
{
	r = (struct round){ .seed = seed, .random = seed, .began = rmq_now() };
	r.trace = open_memstream(&r.trace_text, &r.trace_len);
	r.mq = rmq_open(&(struct rmq_config){ .uris = &uri, .nuris = 1, .first_limit = HANG_MS });
	require(r.trace != NULL && r.mq != NULL, "no memory");
	publish(CLASSIC, below(BACKLOG));
	publish(QUORUM, below(BACKLOG));
	r.first_queue = below(QUEUES);
	consume();
	for (int i = 0; i < CALLS && !rmq_failed(r.mq); i++)
		random_call();
	finish_round();
	rmq_free(r.mq);
	fclose(r.trace);
	free(r.trace_text);
	r.trace = NULL;
	total.rounds++;
}

int
main(int argc, char *argv[])
{
	const char *url = getenv("AMQP_URL");
	struct rmq_error e = { 0 };
	uint64_t seed, end;

	require(argc == 3 && url != NULL, "usage: AMQP_URL=... random_calls SEED ROUNDS");
	require(rmq_uri_parse(&uri, url, &e), e.text);
	seed = strtoull(argv[1], NULL, 10);
	open_publisher(seed);
	end = seed + strtoull(argv[2], NULL, 10);
	while (seed < end)
		run_round(seed++);
	printf("rounds %u deliveries %u browsed %u answers %u stops %u losses %u\n", total.rounds, total.deliveries,
	    total.browsed, total.answers, total.stops, total.losses);
	rmq_free(publisher);
	rmq_uri_free(&uri);
	return 0;
}
