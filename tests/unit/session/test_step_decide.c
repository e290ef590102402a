/* SPDX-License-Identifier: MIT */
/* The action that follows each refusal of a declaration or binding. */
#include "peer.h"

#define DIFFERS(name, value) { 406, "inequivalent arg '" name "': received none but current is '" value "'" }

enum { V3 = RMQ_VERSION(3, 13), V4 = RMQ_VERSION(4, 0) };

static const struct reply {
	int		 code;
	const char	*text;
} denied = { 403, "" }, missing = { 404, "" }, locked = { 405, "" }, unsupported = { 540, "" },
    invalid = { 406, "invalid arg 'x-expires'" }, unknown_type = { 406, "unknown exchange type 'x'" },
    transient = DIFFERS("durable", "false"), stream = DIFFERS("x-queue-type", "stream"),
    other_type = DIFFERS("type", "direct"), huge_limit = DIFFERS("x-delivery-limit", "2147483647"),
    negative_limit = DIFFERS("x-delivery-limit", "-1");

static const struct row {
	struct step_request request;
	struct step_attempt attempt;
	struct step_facts facts;
	const struct reply *reply;
	struct step_decision expected;
	const char	*argument;	/* declared with the value -1; or NULL */
} rows[] = {
	/* An outage, a preliminary look, and refusals without end. */
	{ { STEP_QUEUE, RMQ_MAKE_IF_ALLOWED }, { .look_first = true }, { .temporary = true }, &denied,
	    { STEP_RECONNECT, STEP_OTHER, RMQ_UNAVAILABLE } },
	{ { STEP_QUEUE, RMQ_MAKE }, { .look_first = true }, { 0 }, &missing, { STEP_DECLARE, STEP_MISSING } },
	{ { STEP_QUEUE, RMQ_MAKE }, { .look_first = true }, { 0 }, &denied, { STEP_DECLARE, STEP_OTHER } },
	{ { STEP_QUEUE, RMQ_FIND_OR_MAKE }, { .passive = true, .tries = 4 }, { 0 }, &missing,
	    { STEP_DECLARE, STEP_MISSING } },
	{ { STEP_QUEUE, RMQ_FIND_OR_MAKE }, { .passive = true, .tries = 5 }, { 0 }, &missing,
	    { STEP_FAIL, STEP_OTHER, RMQ_CONFIG } },
	{ { STEP_QUEUE, RMQ_MAKE }, { 0 }, { 0 }, &unsupported, { STEP_RECONNECT, STEP_OTHER, RMQ_CONFIG } },
	/* Optional declarations. */
	{ { STEP_QUEUE, RMQ_MAKE_IF_ALLOWED }, { 0 }, { 0 }, &denied, { STEP_SKIP, STEP_OPTIONAL } },
	{ { STEP_QUEUE, RMQ_MAKE_IF_ALLOWED }, { 0 }, { 0 }, &transient, { STEP_SKIP, STEP_OPTIONAL } },
	{ { STEP_QUEUE, RMQ_MAKE_IF_ALLOWED }, { 0 }, { 0 }, &locked, { STEP_RECONNECT, STEP_LOCKED, RMQ_CONFIG } },
	/* An optional argument. */
	{ { STEP_QUEUE, RMQ_MAKE, .optional = "x-expires" }, { 0 }, { 0 }, &denied,
	    { STEP_DECLARE, STEP_OPTIONAL }, "x-expires" },
	{ { STEP_QUEUE, RMQ_MAKE, .optional = "x-expires" }, { 0 }, { 0 }, &invalid,
	    { STEP_DECLARE, STEP_OPTIONAL }, "x-expires" },
	{ { STEP_QUEUE, RMQ_MAKE, .optional = "x-expires" }, { 0 }, { .temporary = true }, &denied,
	    { STEP_RECONNECT, STEP_OTHER, RMQ_UNAVAILABLE }, "x-expires" },
	{ { STEP_QUEUE, RMQ_MAKE, .optional = "x-expires" }, { 0 }, { 0 }, &denied,
	    { STEP_FAIL, STEP_DENIED, RMQ_DENIED }, "x-max-length" },
	/* Missing permissions. */
	{ { STEP_QUEUE, RMQ_FIND }, { .passive = true }, { .publishes = true }, &denied,
	    { STEP_FAIL, STEP_DENIED, RMQ_DENIED } },
	{ { STEP_QUEUE, RMQ_FIND, .denied_will_do = true }, { .passive = true }, { 0 }, &denied,
	    { STEP_SKIP, STEP_DENIED } },
	{ { STEP_QUEUE, RMQ_FIND }, { .passive = true }, { .checked_by_use = true }, &denied,
	    { STEP_SKIP, STEP_DENIED } },
	{ { STEP_EXCHANGE, RMQ_FIND }, { .passive = true }, { .publishes = true }, &denied,
	    { STEP_SKIP, STEP_DENIED } },
	{ { STEP_EXCHANGE, RMQ_MAKE_OR_FIND }, { .passive = true }, { 0 }, &denied,
	    { STEP_FAIL, STEP_DENIED, RMQ_DENIED } },
	{ { STEP_QUEUE, RMQ_FIND_OR_MAKE, .denied_will_do = true }, { 0 }, { 0 }, &denied, { STEP_SKIP, STEP_DENIED } },
	{ { STEP_QUEUE, RMQ_FIND_OR_MAKE }, { 0 }, { .checked_by_use = true }, &denied,
	    { STEP_FAIL, STEP_DENIED, RMQ_DENIED } },
	{ { STEP_QUEUE, RMQ_FIND_OR_MAKE }, { 0 }, { 0 }, &denied, { STEP_LOOK, STEP_DENIED }, "x-max-length" },
	{ { STEP_QUEUE, RMQ_MAKE_OR_FIND, .denied_will_do = true }, { 0 }, { 0 }, &denied, { STEP_LOOK, STEP_DENIED } },
	{ { STEP_QUEUE, RMQ_MAKE, .denied_will_do = true }, { 0 }, { 0 }, &denied,
	    { STEP_FAIL, STEP_DENIED, RMQ_DENIED } },
	{ { STEP_BIND, RMQ_FIND_OR_MAKE }, { 0 }, { .checked_by_use = true }, &denied,
	    { STEP_FAIL, STEP_DENIED, RMQ_DENIED } },
	/* A missing queue or exchange. */
	{ { STEP_QUEUE, RMQ_FIND }, { .passive = true }, { 0 }, &missing,
	    { STEP_FAIL, STEP_MISSING, RMQ_NO_DESTINATION } },
	{ { STEP_QUEUE, RMQ_FIND_OR_MAKE }, { 0 }, { 0 }, &missing, { STEP_FAIL, STEP_MISSING, RMQ_NO_DESTINATION } },
	{ { STEP_EXCHANGE, RMQ_FIND_OR_MAKE }, { .passive = true }, { 0 }, &missing,
	    { STEP_FAIL, STEP_MISSING, RMQ_NO_DESTINATION } },
	{ { STEP_QUEUE, RMQ_FIND_OR_MAKE }, { .passive = true, .find_only = true }, { 0 }, &missing,
	    { STEP_FAIL, STEP_MISSING, RMQ_NO_DESTINATION } },
	{ { STEP_QUEUE, RMQ_FIND_OR_MAKE }, { .passive = true, .denied = true }, { 0 }, &missing,
	    { STEP_FAIL, STEP_MISSING, RMQ_DENIED } },
	{ { STEP_QUEUE, RMQ_FIND_OR_MAKE }, { .passive = true, .invalid = "x" }, { 0 }, &missing,
	    { STEP_FAIL, STEP_INVALID, RMQ_CONFIG } },
	{ { STEP_QUEUE, RMQ_MAKE_OR_FIND }, { .passive = true, .invalid = "x" }, { 0 }, &missing,
	    { STEP_FAIL, STEP_INVALID, RMQ_NO_DESTINATION } },
	/* Another connection's exclusive queue. */
	{ { STEP_QUEUE, RMQ_FIND }, { .passive = true }, { .publishes = true }, &locked, { STEP_SKIP, STEP_LOCKED } },
	{ { STEP_QUEUE, RMQ_FIND_OR_MAKE }, { 0 }, { .publishes = true }, &locked, { STEP_SKIP, STEP_LOCKED } },
	{ { STEP_QUEUE, RMQ_FIND, .exclusive = true }, { .passive = true }, { .publishes = true }, &locked,
	    { STEP_RECONNECT, STEP_LOCKED, RMQ_CONFIG } },
	{ { STEP_QUEUE, RMQ_MAKE_OR_FIND }, { 0 }, { .publishes = true }, &locked,
	    { STEP_RECONNECT, STEP_LOCKED, RMQ_CONFIG } },
	{ { STEP_BIND, RMQ_FIND_OR_MAKE }, { 0 }, { .publishes = true }, &locked,
	    { STEP_RECONNECT, STEP_LOCKED, RMQ_CONFIG } },
	{ { STEP_QUEUE, RMQ_FIND }, { .passive = true }, { .was_ready = true }, &locked,
	    { STEP_RECONNECT, STEP_LOCKED, RMQ_UNAVAILABLE } },
	/* Other properties, and invalid ones. */
	{ { STEP_QUEUE, RMQ_FIND_OR_MAKE }, { 0 }, { 0 }, &transient, { STEP_LOOK, STEP_DIFFERENT } },
	{ { STEP_QUEUE, RMQ_FIND_OR_MAKE }, { .passive = true }, { 0 }, &transient,
	    { STEP_FAIL, STEP_DIFFERENT, RMQ_CONFIG } },
	{ { STEP_QUEUE, RMQ_MAKE_OR_FIND }, { 0 }, { 0 }, &transient, { STEP_FAIL, STEP_DIFFERENT, RMQ_CONFIG } },
	{ { STEP_QUEUE, RMQ_MAKE_OR_FIND }, { 0 }, { 0 }, &stream, { STEP_LOOK, STEP_DIFFERENT } },
	{ { STEP_QUEUE, RMQ_MAKE_OR_FIND, .no_stream = true }, { 0 }, { 0 }, &stream,
	    { STEP_FAIL, STEP_DIFFERENT, RMQ_CONFIG } },
	{ { STEP_QUEUE, RMQ_MAKE_OR_FIND, .no_stream = true }, { 0 }, { 0 }, &invalid, { STEP_LOOK, STEP_INVALID } },
	{ { STEP_QUEUE, RMQ_MAKE }, { 0 }, { 0 }, &stream, { STEP_FAIL, STEP_DIFFERENT, RMQ_CONFIG } },
	{ { STEP_EXCHANGE, RMQ_MAKE_OR_FIND }, { 0 }, { 0 }, &transient, { STEP_LOOK, STEP_DIFFERENT } },
	{ { STEP_EXCHANGE, RMQ_MAKE_OR_FIND }, { 0 }, { 0 }, &other_type, { STEP_FAIL, STEP_DIFFERENT, RMQ_CONFIG } },
	{ { STEP_EXCHANGE, RMQ_MAKE_OR_FIND }, { 0 }, { 0 }, &unknown_type, { STEP_FAIL, STEP_DIFFERENT, RMQ_CONFIG } },
	{ { STEP_BIND, RMQ_FIND_OR_MAKE }, { 0 }, { 0 }, &invalid, { STEP_FAIL, STEP_DIFFERENT, RMQ_CONFIG } },
	/* An existing queue that expresses an unlimited delivery limit in another way. */
	{ { STEP_QUEUE, RMQ_MAKE }, { 0 }, { .release = V4 }, &huge_limit,
	    { STEP_DECLARE, STEP_DIFFERENT }, "x-delivery-limit" },
	{ { STEP_QUEUE, RMQ_MAKE }, { 0 }, { .release = V3 }, &negative_limit,
	    { STEP_LOOK, STEP_DIFFERENT }, "x-max-length" },
	{ { STEP_QUEUE, RMQ_MAKE }, { 0 }, { .release = V4 }, &negative_limit,
	    { STEP_FAIL, STEP_DIFFERENT, RMQ_CONFIG }, "x-max-length" },
};

static void
test_each_refusal_leads_to_its_action(void **state)
{
	(void)state;
	for (const struct row *row = rows; row < rows + sizeof rows / sizeof *rows; row++) {
		struct step s = { row->request, row->attempt, { .arguments = rmq_table_new() } };
		struct refusal r = refusal_parse(row->reply->code, rmq_bytes(row->reply->text));
		struct rmq_error e = { 0 };
		struct step_decision d;

		if (row->argument != NULL)
			assert_true(rmq_table_set_integer(s.history.arguments, row->argument, RMQ_INT64, -1, &e));
		d = step_decide(&s, &r, &row->facts);
		rmq_table_free(s.history.arguments);
		if (d.action != row->expected.action || d.reason != row->expected.reason ||
		    d.status != row->expected.status)
			fail_msg("row %td: action %d, reason %d, status %d", row - rows, d.action, d.reason, d.status);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_each_refusal_leads_to_its_action) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
