/* SPDX-License-Identifier: MIT */
/* A combined acknowledgement never covers a message that is still being worked on. */
#include "peer.h"
#include "worker/acks.h"

static void
expect_ack(struct peer *p, uint64_t tag, bool multiple)
{
	const amqp_basic_ack_t *ack = peer_expect(p, AMQP_BASIC_ACK_METHOD);

	assert_int_equal(ack->delivery_tag, tag);
	assert_int_equal(ack->multiple, multiple);
}

static void
combined_up_to_the_first_gap(void **state)
{
	struct giveback back = { 0 };
	struct acks acks = { 0 };
	uint64_t tags[6];
	struct peer p;

	(void)state;
	peer_open(&p, &(struct rmq_config){ 0 });
	rmq_consume(p.mq, &(struct rmq_consumer){ .queue = "q", .prefetch = 10 });
	peer_handshake(&p);
	peer_channel(&p);
	peer_consumed(&p, "c0");
	peer_event(&p, RMQ_READY);
	giveback_begin(&back, &p.config, p.mq);
	for (uint64_t n = 1; n <= 5; n++) {
		peer_deliver(&p, n, "c0", rmq_bytes("x"), 10);
		tags[n] = peer_event(&p, RMQ_DELIVERED)->tag;
	}
	acks_add(&acks, tags[4]);
	acks_add(&acks, tags[2]);
	acks_add(&acks, tags[1]);
	acks_send(&acks, &back, 3);
	expect_ack(&p, 2, true);
	expect_ack(&p, 4, false);
	acks_add(&acks, tags[3]);
	acks_add(&acks, tags[5]);
	peer_wait(&p, 10);
	acks_send(&acks, &back, 3);
	expect_ack(&p, 5, true);
	peer_expect_nothing(&p);
	acks_free(&acks);
	giveback_free(&back);
	peer_close(&p);
}

int
main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(combined_up_to_the_first_gap) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
