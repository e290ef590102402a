/* SPDX-License-Identifier: MIT */
/* What each piece of evidence makes of each type that a consumer has assumed so far. */
#include "consumer/queue_type.h"
#include "peer.h"

/* Unknown, classic, quorum, stream, not a stream, and hidden, as in enum rmq_queue_type. */
static const char letters[] = "?CQSNH";

static const struct row {
	enum type_evidence	 evidence;
	enum rmq_queue_type	 named;
	const char		*consuming, *browsing;	/* what becomes of each of the letters */
} rows[] = {
	{ EVIDENCE_OFFSET_ACCEPTED,	RMQ_QUEUE_UNKNOWN,	"SSSSNS", "SSSSNS" },
	{ EVIDENCE_QUEUE_DELIVERY,	RMQ_QUEUE_UNKNOWN,	"NNNNNN", "NNNNNN" },
	{ EVIDENCE_CONSUMERS,		RMQ_QUEUE_UNKNOWN,	"NCQSNN", "NCQSNN" },
	{ EVIDENCE_DECLARE_REFUSED,	RMQ_QUEUE_CLASSIC,	"CCCCCC", "CCCCCC" },
	{ EVIDENCE_CONSUME_REFUSED,	RMQ_QUEUE_QUORUM,	"?CQSNH", "QQQQQQ" },
	{ EVIDENCE_INSPECTED,		RMQ_QUEUE_QUORUM,	"QQQQQQ", "?CQSNH" },
	{ EVIDENCE_INSPECTED,		RMQ_QUEUE_HIDDEN,	"HCQSNH", "?CQSNH" },
	{ EVIDENCE_CHANNEL_LOST,	RMQ_QUEUE_UNKNOWN,	"??????", "?CQSNH" },
	{ EVIDENCE_CONNECTION_LOST,	RMQ_QUEUE_UNKNOWN,	"??????", "??????" },
};

static void
conclusions_follow_the_table(void **state)
{
	(void)state;
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof *rows; r++) {
		char consuming[sizeof letters] = "", browsing[sizeof letters] = "";

		for (enum rmq_queue_type known = RMQ_QUEUE_UNKNOWN; known <= RMQ_QUEUE_HIDDEN; known++) {
			consuming[known] = letters[queue_type_conclude(known, false, r->evidence, r->named)];
			browsing[known] = letters[queue_type_conclude(known, true, r->evidence, r->named)];
		}
		assert_string_equal(consuming, r->consuming);
		assert_string_equal(browsing, r->browsing);
	}
}

static void
only_a_possible_quorum_queue_is_drained(void **state)
{
	(void)state;
	for (enum rmq_queue_type type = RMQ_QUEUE_UNKNOWN; type <= RMQ_QUEUE_HIDDEN; type++) {
		assert_int_equal(queue_type_needs_drain(type, false), "?-Q-NH"[type] != '-');
		assert_int_equal(queue_type_needs_drain(type, true), "--Q-N-"[type] != '-');
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(conclusions_follow_the_table),
		cmocka_unit_test(only_a_possible_quorum_queue_is_drained),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
