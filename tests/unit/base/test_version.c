/* SPDX-License-Identifier: MIT */
/* Brokers' version strings, and the delivery limit that is declared to each. */
#include "peer.h"

static void
test_parse(void **state)
{
	static const struct { const char *text; unsigned release; } versions[] = {
		{ "3.10.8", 3010 }, { "4.3.0-rc.1", 4003 }, { "v4.0", 4000 }, { "tanzu+rabbitmq.v3.13.12", 3013 },
		{ "", 0 }, { "custom", 0 }, { "4", 0 }, { "4.x", 0 }, { "4.-1", 0 }, { "0.0.0", 0 },
		{ "2024.10.1", 0 }, { "99999999999999999999.1", 0 }, { "3.1000", 0 },
	};

	(void)state;
	for (size_t i = 0; i < sizeof versions / sizeof *versions; i++)
		assert_int_equal(rmq_parse_version(versions[i].text), versions[i].release);
}

/* The argument that is sent for a limit of -1; 0: none. */
static int64_t
declared_limit(const char *version)
{
	struct rmq_table *arguments = rmq_table_new();
	const amqp_queue_declare_t *declare;
	struct rmq_error e = { 0 };
	struct peer p;
	int64_t limit;

	assert_true(rmq_table_set_integer(arguments, "x-delivery-limit", RMQ_INT64, -1, &e));
	peer_open(&p, &(struct rmq_config){ 0 });
	p.version = version;
	rmq_declare_queue(p.mq, &(struct rmq_queue){ .name = "q", .declare = RMQ_MAKE, .arguments = arguments });
	peer_handshake(&p);
	peer_channel(&p);
	declare = peer_expect(&p, AMQP_QUEUE_DECLARE_METHOD);
	limit = declare->arguments.num_entries > 0 ? declare->arguments.entries[0].value.value.i64 : 0;
	peer_close(&p);
	rmq_table_free(arguments);
	return limit;
}

static void
test_unlimited_deliveries(void **state)
{
	(void)state;
	assert_int_equal(declared_limit("4.0.5"), -1);
	assert_int_equal(declared_limit("tanzu+rabbitmq.v4.1.2"), -1);
	assert_int_equal(declared_limit("3.10.8"), 0);
	assert_int_equal(declared_limit("tanzu+rabbitmq.v3.13.12"), 0);
	assert_int_equal(declared_limit("custom"), INT32_MAX);
	assert_int_equal(declared_limit(""), INT32_MAX);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_parse),
		cmocka_unit_test(test_unlimited_deliveries),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
