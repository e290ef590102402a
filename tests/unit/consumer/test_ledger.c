/* SPDX-License-Identifier: MIT */
/* The ledger knows a delivery that a lost connection owes, and one that comes again without a reason. */
#include <stdio.h>

#include "consumer/ledger.h"
#include "peer.h"

static struct ledger *ledger;
static struct account account;
static uint64_t last_tag;

static int
set_up(void **state)
{
	(void)state;
	account = (struct account){ 0 };
	return (ledger = ledger_new()) == NULL;
}

static int
tear_down(void **state)
{
	(void)state;
	ledger_free(ledger);
	return 0;
}

/* Returns the flag `repeated'. */
static bool
add(const char *body, bool redelivered, struct rmq_bytes properties)
{
	struct rmq_delivery d = {
		.tag = ++last_tag, .redelivered = redelivered, .body = rmq_bytes(body), .properties = properties };

	assert_true(ledger_delivered(ledger, &account, 0, &d));
	return d.repeated;
}

static bool
deliver(const char *body, bool redelivered)
{
	return add(body, redelivered, (struct rmq_bytes){ 2, "\0\0" });
}

static void
lose_connection(void)
{
	assert_true(ledger_void(ledger, true));
	ledger_connection_lost(&account);
}

static void
only_the_same_message_repays(void **state)
{
	(void)state;
	deliver("acked", true);
	ledger_settled(ledger, last_tag, false, false);
	deliver("a", true);
	deliver("a", true);
	lose_connection();
	assert_int_equal(account.owed, 2);
	deliver("peeked earlier", true);
	deliver("a", false);
	assert_true(account.owed == 2 && account.awaited != RETURN_PROVEN);
	ledger_settled(ledger, last_tag, true, false);
	deliver("a", true);
	assert_true(account.owed == 1 && account.awaited == RETURN_PROVEN);
	lose_connection();
	for (int i = 0; i < 3; i++)
		deliver("a", true);
	assert_int_equal(account.owed, 0);
}

static void
a_delivery_count_changes_no_fingerprint(void **state)
{
	static const char first[] = "\0\x80" "\2id", other[] = "\0\x80" "\2ie";
	static const char again[] = "\x20\x80" "\0\0\0\x13" "\x10x-delivery-count" "b\1" "\2id";

	(void)state;
	add("a", false, (struct rmq_bytes){ sizeof first - 1, first });
	lose_connection();
	add("a", true, (struct rmq_bytes){ sizeof other - 1, other });
	assert_int_equal(account.owed, 1);
	add("a", true, (struct rmq_bytes){ sizeof again - 1, again });
	assert_int_equal(account.owed, 0);
}

static void
a_requeue_a_loss_or_a_twin_explains_a_redelivery(void **state)
{
	(void)state;
	deliver("requeued", false);
	ledger_settled(ledger, last_tag, false, true);
	assert_false(deliver("requeued", true));
	deliver("twin", false);
	deliver("twin", false);
	assert_false(deliver("twin", true));
	deliver("acked", false);
	ledger_settled(ledger, last_tag, true, false);
	assert_true(deliver("acked", true));
	assert_true(ledger_void(ledger, false));
	assert_false(deliver("acked", true));
	assert_int_equal(account.owed, 0);
}

static void
interrupt(const char *beginning, uint64_t size)
{
	ledger_arriving(ledger, &account,
	    &(struct rmq_delivery){ .body = rmq_bytes(beginning), .properties = { 2, "\0\0" } }, size);
	lose_connection();
}

static void
an_interrupted_message_is_owed_once(void **state)
{
	(void)state;
	deliver("acked", true);
	ledger_settled(ledger, last_tag, false, false);
	interrupt("ab", 8);
	assert_int_equal(account.owed, 0);
	interrupt("abcd", 8);
	interrupt("abcdef", 8);
	deliver("abcx5678", true);
	deliver("abcd56789", true);
	assert_true(account.owed == 1 && account.awaited != RETURN_PROVEN);
	deliver("abcdefgh", true);
	assert_true(account.owed == 0 && account.awaited == RETURN_PROVEN);
}

static bool
ack_is_progress(const char *body, bool redelivered)
{
	deliver(body, redelivered);
	return ledger_settled(ledger, last_tag, false, false);
}

static void
only_a_first_ack_is_progress(void **state)
{
	(void)state;
	assert_true(ack_is_progress("twin", false));
	assert_true(ack_is_progress("twin", false));
	deliver("requeued", false);
	assert_false(ledger_settled(ledger, last_tag, false, true));
	deliver("held", false);
	lose_connection();
	assert_false(ack_is_progress("twin", true));
	assert_true(ack_is_progress("requeued", true));
	assert_true(ack_is_progress("held", true));
}

enum { SIMILAR = 100, MOST_COLLISIONS = 10 };

static const char *
similar_body(int number)
{
	static char body[32];

	snprintf(body, sizeof body, "direct 3%02d", number);
	return body;
}

static void
bodies_that_differ_at_their_end_are_each_known_again(void **state)
{
	int repeated = 0;

	(void)state;
	for (int i = 0; i < SIMILAR; i++)
		deliver(similar_body(i), false);
	for (int i = 0; i < SIMILAR; i++)
		repeated += deliver(similar_body(i), true);
	assert_in_range(repeated, SIMILAR - MOST_COLLISIONS, SIMILAR);
}

static void
bodies_that_differ_at_their_end_are_each_progress(void **state)
{
	int progress = 0;

	(void)state;
	for (int i = 0; i < SIMILAR; i++)
		progress += ack_is_progress(similar_body(i), true);
	assert_in_range(progress, SIMILAR - MOST_COLLISIONS, SIMILAR);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(only_the_same_message_repays, set_up, tear_down),
		cmocka_unit_test_setup_teardown(a_delivery_count_changes_no_fingerprint, set_up, tear_down),
		cmocka_unit_test_setup_teardown(a_requeue_a_loss_or_a_twin_explains_a_redelivery, set_up, tear_down),
		cmocka_unit_test_setup_teardown(an_interrupted_message_is_owed_once, set_up, tear_down),
		cmocka_unit_test_setup_teardown(only_a_first_ack_is_progress, set_up, tear_down),
		cmocka_unit_test_setup_teardown(bodies_that_differ_at_their_end_are_each_known_again, set_up,
		    tear_down),
		cmocka_unit_test_setup_teardown(bodies_that_differ_at_their_end_are_each_progress, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
