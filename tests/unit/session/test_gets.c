/* SPDX-License-Identifier: MIT */
/* A browser beside a broker that limits a channel's unwritten replies as RabbitMQ 4.4.1 does; see consumer/gets.h. */
#include <sys/param.h>
#include <sys/socket.h>

#include <stdio.h>

#include "peer.h"

#define CLASSIC "PRECONDITION_FAILED - invalid arg 'x-stream-offset' for queue 'q' of queue type rabbit_classic_queue"

enum { LIMIT_REPLIES = 4000, LIMIT_BYTES = 32 << 20, LARGEST = 16 << 20, MB = 1000000, FRAME = 131064 };

/* All queues of a scan are served from this one sequence of messages, which a lost connection starts again. */
struct scan {
	unsigned	 queues;
	struct run {
		size_t		 count, size;
	}		 runs[7];
	bool		 caller_stalls;		/* it takes nothing from the broker's close until the socket's end */
};

struct outcome {
	unsigned	 closes;
	size_t		 in_flight;		/* the most unanswered requests on the last connection */
};

static size_t
size_at(const struct scan *s, size_t index)
{
	for (const struct run *r = s->runs; r->count > 0; index -= r++->count)
		if (index < r->count)
			return r->size;
	return 0;
}

static size_t
length(const struct scan *s)
{
	size_t count = 0;

	for (const struct run *r = s->runs; r->count > 0; r++)
		count += r->count;
	return count;
}

/* Each queue's type is found by a refusal, which takes the channel with it. */
static void
connect_classic(struct peer *p, unsigned queues)
{
	peer_accept(p);
	/* With the usual small buffer, each frame would wait for a delayed TCP ack. */
	setsockopt(p->fd, SOL_SOCKET, SO_SNDBUF, &(int){ MB }, sizeof(int));
	peer_handshake(p);
	peer_channel(p);
	for (amqp_method_number_t id; queues > 0; queues--) {
		peer_expect(p, AMQP_BASIC_QOS_METHOD);
		peer_expect(p, AMQP_BASIC_CONSUME_METHOD);
		while (peer_heard(p, &id))
			peer_expect(p, id);
		peer_refuse_step(p, AMQP_PRECONDITION_FAILED, CLASSIC, AMQP_BASIC_CONSUME_METHOD);
		peer_expect(p, AMQP_CHANNEL_CLOSE_OK_METHOD);
		peer_channel(p);
	}
}

static void
answer(struct peer *p, uint64_t tag, size_t size)
{
	static char body[FRAME];

	peer_send(p, AMQP_BASIC_GET_OK_METHOD, &(amqp_basic_get_ok_t){ .delivery_tag = tag,
	    .exchange = peer_string(""), .routing_key = peer_string("q"), .message_count = UINT16_MAX });
	peer_header(p, AMQP_BASIC_CLASS, size);
	for (size_t at = 0; at < size; at += FRAME)
		peer_frame(p, FRAME_BODY, CHANNEL, body, MIN(FRAME, size - at));
}

static void
close_connection(struct peer *p, const struct scan *s, size_t replies, size_t bytes)
{
	char text[128];

	snprintf(text, sizeof text, "RESOURCE_ERROR - %zu replies (%zu bytes) are pending delivery to the client",
	    replies, bytes);
	p->holds = s->caller_stalls;
	if (s->caller_stalls)
		answer(p, UINT16_MAX, 10);
	peer_wait(p, 1);
	peer_close_connection(p, AMQP_RESOURCE_ERROR, text);
	peer_turns(p);
	peer_wait(p, 30000);
	peer_hang_up(p);
	peer_turns(p);
	p->holds = false;
}

/* The slowest link: all requests are read before each reply is written.  Returns false if the limit was exceeded. */
static bool
serve(struct peer *p, const struct scan *s, struct outcome *o)
{
	size_t asked = 0, bytes = 0;
	amqp_method_number_t id;

	o->in_flight = 0;
	for (size_t written = 0; written < length(s); written++) {
		peer_turns(p);
		while (peer_heard(p, &id)) {
			peer_expect(p, AMQP_BASIC_GET_METHOD);
			if (asked - written >= LIMIT_REPLIES || bytes >= LIMIT_BYTES) {
				close_connection(p, s, asked - written, bytes);
				return false;
			}
			bytes += size_at(s, asked++);
		}
		assert_true(asked > written);
		o->in_flight = MAX(o->in_flight, asked - written);
		answer(p, written + 1, size_at(s, written));
		bytes -= size_at(s, written);
	}
	return true;
}

static struct outcome
play(const struct scan *s)
{
	struct outcome o = { 0 };
	struct peer p;

	peer_listen(&p, &(struct rmq_config){ 0 });
	p.version = "4.4.2";
	for (unsigned i = 0; i < s->queues; i++)
		rmq_consume(p.mq, &(struct rmq_consumer){ .queue = "q", .prefetch = UINT16_MAX, .browse = true });
	do
		connect_classic(&p, s->queues);
	while (!serve(&p, s, &o) && ++o.closes < 3);
	peer_close(&p);
	return o;
}

static void
large_messages_stay_within_the_limit(void **state)
{
	(void)state;
	assert_int_equal(play(&(struct scan){ 1, { { 40, MB } } }).closes, 0);
	assert_int_equal(play(&(struct scan){ 1, { { 4, LARGEST } } }).closes, 0);
}

static void
several_queues_share_the_limit(void **state)
{
	(void)state;
	assert_int_equal(play(&(struct scan){ 6, { { 40, MB } } }).closes, 0);
	assert_int_equal(play(&(struct scan){ 3, { { 4, LARGEST } } }).closes, 0);
	assert_int_equal(play(&(struct scan){ 10, { { 100, 10 } } }).closes, 0);
}

static void
large_messages_behind_small_ones_cost_one_connection(void **state)
{
	(void)state;
	assert_int_equal(play(&(struct scan){ 1, { { 20, 10 }, { 40, MB } } }).closes, 1);
	assert_int_equal(play(&(struct scan){ 1, { { 20, 10 }, { 4, LARGEST }, { 40, MB } } }).closes, 1);
	assert_int_equal(play(&(struct scan){ 1, { { 20, 10 }, { 40, MB } }, .caller_stalls = true }).closes, 1);
}

static void
small_messages_keep_their_pipeline_behind_a_large_one(void **state)
{
	(void)state;
	assert_int_equal(play(&(struct scan){ 1, { { 1, MB }, { 600, 10 } } }).in_flight, 512);
}

static void
the_window_grows_again_after_a_close(void **state)
{
	struct outcome among_large = play(&(struct scan){ 1, { { 20, 10 }, { 60, MB } } });
	struct outcome far_behind = play(&(struct scan){ 1, { { 20, 10 }, { 40, MB }, { 2500, 10 } } });

	(void)state;
	assert_int_equal(among_large.closes, 1);
	assert_in_range(among_large.in_flight, 8, 9);
	assert_int_equal(far_behind.closes, 1);
	assert_int_equal(far_behind.in_flight, 512);
}

/* The peer starts again at the first message, as a peek does, so each further run of large ones could end it. */
static void
a_scan_with_many_runs_of_large_messages_loses_two_connections(void **state)
{
	struct scan s = { 1, { { 20, 10 }, { 40, MB }, { 2500, 10 }, { 40, MB }, { 2500, 10 }, { 40, MB } } };

	(void)state;
	assert_int_equal(play(&s).closes, 2);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(large_messages_stay_within_the_limit),
		cmocka_unit_test(several_queues_share_the_limit),
		cmocka_unit_test(large_messages_behind_small_ones_cost_one_connection),
		cmocka_unit_test(small_messages_keep_their_pipeline_behind_a_large_one),
		cmocka_unit_test(the_window_grows_again_after_a_close),
		cmocka_unit_test(a_scan_with_many_runs_of_large_messages_loses_two_connections),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
