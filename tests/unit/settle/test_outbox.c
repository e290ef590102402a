/* SPDX-License-Identifier: MIT */
/* Each submitted message gets one outcome, and only a confirm of its own session counts as success. */

#include "peer.h"
#include "settle/outbox.h"

static struct peer broker;
static struct outbox *outbox;
static struct outbox_message *handles[3];	/* each is also the owner of its message */
static struct outbox_event events[8];
static size_t nevents, checked;

static struct rmq *
run(struct peer *p)
{
	(void)p;
	while (outbox_next(outbox, &events[nevents]))
		assert_in_range(++nevents, 1, 7);
	return outbox_session(outbox);
}

static void
accept_session(void)
{
	peer_accept(&broker);
	peer_handshake(&broker);
	peer_channel(&broker);
	peer_turns(&broker);
}

static void
expect_publish(void)
{
	struct peer_content content = { 0 };

	peer_expect_publish(&broker, &content);
	peer_content_free(&content);
}

static void
submit(size_t i, const char *key)
{
	const struct rmq_message m = { .routing_key = rmq_bytes(key), .body = rmq_bytes("body"), .mandatory = true };
	struct rmq_error error = { 0 };

	assert_true(outbox_ready(outbox));
	assert_true(outbox_submit(outbox, &m, &handles[i], &handles[i], &error));
	assert_non_null(handles[i]);
	expect_publish();
}

static void
expect(enum outbox_event_type type, struct outbox_message **owner)
{
	peer_turns(&broker);
	assert_true(checked < nevents);
	assert_int_equal(events[checked].type, type);
	assert_ptr_equal(events[checked++].owner, owner);
	assert_true(owner == NULL || *owner == NULL);
}

static int
start(void **state)
{
	(void)state;
	peer_serve(&broker, run);
	outbox = outbox_new(&broker.config, "copies");
	nevents = checked = 0;
	assert_null(outbox_session(outbox));
	assert_false(outbox_ready(outbox));
	accept_session();
	return 0;
}

static int
finish(void **state)
{
	(void)state;
	peer_turns(&broker);
	outbox_free(outbox);
	peer_close(&broker);
	return checked == nevents && handles[0] == NULL && handles[1] == NULL && handles[2] == NULL ? 0 : -1;
}

static void
a_returned_message_is_not_confirmed(void **state)
{
	(void)state;
	submit(0, "here");
	submit(1, "gone");
	peer_return(&broker, 312, "", "gone", rmq_bytes("body"));
	peer_ack(&broker, 2, true);
	expect(OUTBOX_UNROUTABLE, &handles[1]);
	expect(OUTBOX_CONFIRMED, &handles[0]);
}

static void
a_nack_is_final_after_the_limit(void **state)
{
	(void)state;
	submit(0, "full");
	peer_nack(&broker, 1, false);
	peer_turns(&broker);
	peer_wait(&broker, 5000);
	expect_publish();
	assert_int_equal(nevents, 0);
	peer_wait(&broker, 6000);
	peer_nack(&broker, 2, false);
	expect(OUTBOX_NACKED, &handles[0]);
}

static void
a_cancelled_message_has_no_outcome(void **state)
{
	(void)state;
	submit(0, "a");
	submit(1, "b");
	submit(2, "c");
	outbox_cancel(handles[0]);
	peer_ack(&broker, 2, true);
	expect(OUTBOX_CONFIRMED, &handles[1]);
}

static void
a_later_session_confirms_nothing_of_an_earlier_one(void **state)
{
	(void)state;
	submit(0, "a");
	outbox_reset(outbox);
	assert_false(outbox_ready(outbox));
	accept_session();
	submit(1, "b");
	peer_ack(&broker, 1, false);
	expect(OUTBOX_ABORTED, &handles[0]);
	expect(OUTBOX_CONFIRMED, &handles[1]);
}

static void
a_lost_connection_is_reported_and_the_message_resent(void **state)
{
	(void)state;
	submit(0, "a");
	accept_session();
	expect(OUTBOX_DISCONNECTED, NULL);
	expect_publish();
	peer_ack(&broker, 1, false);
	expect(OUTBOX_CONFIRMED, &handles[0]);
}

static void
a_failed_session_aborts_only_what_is_unconfirmed(void **state)
{
	(void)state;
	submit(0, "a");
	submit(1, "b");
	peer_ack(&broker, 1, false);
	peer_frame(&broker, FRAME_BODY, CHANNEL, "x", 1);
	expect(OUTBOX_CONFIRMED, &handles[0]);
	expect(OUTBOX_FAILED, NULL);
	assert_int_equal(events[checked - 1].error->status, RMQ_PROTOCOL);
	expect(OUTBOX_ABORTED, &handles[1]);
	assert_null(outbox_session(outbox));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(a_returned_message_is_not_confirmed, start, finish),
		cmocka_unit_test_setup_teardown(a_nack_is_final_after_the_limit, start, finish),
		cmocka_unit_test_setup_teardown(a_cancelled_message_has_no_outcome, start, finish),
		cmocka_unit_test_setup_teardown(a_later_session_confirms_nothing_of_an_earlier_one, start, finish),
		cmocka_unit_test_setup_teardown(a_lost_connection_is_reported_and_the_message_resent, start, finish),
		cmocka_unit_test_setup_teardown(a_failed_session_aborts_only_what_is_unconfirmed, start, finish),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
