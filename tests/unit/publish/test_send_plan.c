/* SPDX-License-Identifier: MIT */
/* What follows from a sender's command line. */
#include <string.h>

#include "connect/causes.h"
#include "peer.h"
#include "publish/delay.h"
#include "publish/plan.h"

/* A command line is a set of these. */
enum {
	LINES = 1 << 0, JSON = 1 << 1, FOLLOW = 1 << 2, PIPE = 1 << 3, SPOOL = 1 << 4, SKIP = 1 << 5, REJECTS = 1 << 6,
	PACE = 1 << 7, DELAY = 1 << 8, EXCLUSIVE = 1 << 9, CHECKPOINT = 1 << 10, ANY_KEY = 1 << 11,
	ANY_EXCHANGE = 1 << 12, EMITTER = 1 << 13, EAGER = 1 << 14, LIMITED = 1 << 15, OBSERVED = 1 << 16,
	KEEP = 1 << 17, RESTORE = 1 << 18, WILDCARD = 1 << 19, OWN_KEYS = 1 << 20
};

static struct plan_facts
facts_of(int set)
{
	bool lines = set & (LINES | JSON | FOLLOW | PIPE);

	return (struct plan_facts){
		.options = { .spool = set & SPOOL ? "dir" : NULL,
		    .on_error = set & SKIP ? ON_ERROR_SKIP : ON_ERROR_STOP,
		    .reject_file = set & REJECTS ? "file" : NULL, .checkpoint = set & CHECKPOINT ? "state" : NULL,
		    .pace = set & PACE, .eager = set & EAGER, .window = 7 },
		.input = { .lines = lines, .json = set & JSON, .max_message = 99,
		    .follow = set & FOLLOW ? INPUT_FOLLOW_ONCE : INPUT_FOLLOW_NO },
		.target = { .exchange = set & ANY_EXCHANGE ? NULL : "", .restore = set & RESTORE,
		    .routing_key = set & ANY_KEY ? NULL : set & WILDCARD ? "#" : "q",
		    .route = set & EMITTER ? ROUTE_WARN : ROUTE_YES },
		.strict_route = ROUTE_YES, .one_shot = !lines, .delayed = set & DELAY, .exclusive = set & EXCLUSIVE,
		.delivery_limit = set & LIMITED, .piped_records = set & PIPE, .observed = set & OBSERVED,
		.own_keys = set & OWN_KEYS, .has_reject_file = set & REJECTS,
	};
}

static void
conflicts_are_named(void **state)
{
	static const struct row {
		int		 set;
		const char	*text;
	} rows[] = {
		{ SKIP | REJECTS | PACE | JSON | EXCLUSIVE, NULL },
		{ SPOOL, NULL },
		{ DELAY | LINES, NULL },
		{ WILDCARD, NULL },
		{ SKIP, "needs --reject-file" },
		{ PACE | LINES, "--pace needs" },
		{ SPOOL | DELAY, "--spool cannot" },
		{ SPOOL | EXCLUSIVE, "with --spool" },
		{ SPOOL | LINES, "--spool needs" },
		{ DELAY | ANY_KEY, "one destination" },
		{ DELAY | ANY_EXCHANGE, "one destination" },
		{ DELAY | EXCLUSIVE, "--exclusive cannot" },
		{ DELAY | WILDCARD, "* or #" },
	};

	(void)state;
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof *rows; r++) {
		const struct plan_facts facts = facts_of(r->set);
		const char *text = plan_conflict(&facts);

		if (r->text == NULL ? text != NULL : text == NULL || strstr(text, r->text) == NULL)
			fail_msg("row %td", r - rows);
	}
}

static void
limits_follow_the_mode_and_the_options(void **state)
{
	static const struct row {
		int	 set, timeout, wait, retry_time;
		int	 limit, first, retry;
		enum connect_keep_trying keep;
	} rows[] = {
		/* given: -W    --wait --retry-time; limit first retry */
		{ 0,      0,     0,     0,   10000, 10000, 0,   KEEP_TRYING_LIMITED },
		{ 0,      500,   0,     0,   500,   500,   0,   KEEP_TRYING_LIMITED },
		{ 0,      90000, 0,     0,   90000, 10000, 0,   KEEP_TRYING_LIMITED },
		{ 0,      0,     60000, 0,   70000, 60000, 0,   KEEP_TRYING_LIMITED },
		{ 0,      0,     500,   0,   10000, 500,   0,   KEEP_TRYING_LIMITED },
		{ SPOOL,  0,     0,     0,   3000,  3000,  0,   KEEP_TRYING_NEVER },
		{ LINES,  0,     0,     0,   -1,    10000, 0,   KEEP_TRYING_FOREVER },
		{ LINES,  500,   -1,    -1,  500,   500,   -1,  KEEP_TRYING_FOREVER },
		{ FOLLOW, 0,     0,     0,   -1,    -1,    -1,  KEEP_TRYING_FOREVER },
		{ FOLLOW, 90000, 0,     0,   90000, 90000, -1,  KEEP_TRYING_FOREVER },
		{ FOLLOW, 0,     500,   600, -1,    500,   600, KEEP_TRYING_FOREVER },
	};

	(void)state;
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof *rows; r++) {
		struct plan_facts facts = facts_of(r->set);
		struct send_plan p;

		facts.options.time_limit = r->timeout;
		p = plan_decide(&facts, &(struct rmq_config){ .first_limit = r->wait, .retry_limit = r->retry_time });
		if (p.limit_ms != r->limit || p.config.first_limit != r->first || p.config.retry_limit != r->retry ||
		    plan_keep_trying(&facts) != r->keep || (p.config.window_bytes != 0) != (r->set == FOLLOW))
			fail_msg("row %td", r - rows);
		assert_int_equal(p.config.accept_after_failure, r->set == SPOOL);
		assert_true(p.config.confirm && p.config.window_messages == 7 && p.config.max_message == 99);
	}
}

static void
route_and_retries_follow_the_destination(void **state)
{
	static const struct row {
		int		 set;
		enum route	 route;
		enum rmq_record_retry retry;
		bool		 advice, own_exchanges, eager, verbose;
	} rows[] = {
		{ EAGER,                         ROUTE_YES,  RMQ_RETRY_UNROUTABLE, .eager = true },
		{ EAGER | LIMITED,               ROUTE_YES,  RMQ_RETRY_UNROUTABLE },
		{ EAGER | DELAY,                 ROUTE_YES },
		{ EAGER | PIPE,                  ROUTE_YES,  RMQ_RETRY_UNROUTABLE, .advice = true },
		{ PIPE | SKIP,                   ROUTE_YES,  RMQ_RETRY_UNROUTABLE },
		{ PIPE | ANY_KEY,                ROUTE_YES,  RMQ_RETRY_EXCHANGE },
		{ PIPE | ANY_EXCHANGE,           ROUTE_YES,  .own_exchanges = true },
		{ ANY_EXCHANGE | RESTORE,        ROUTE_YES },
		{ EMITTER | OBSERVED,            ROUTE_WARN, RMQ_RETRY_DENIED,     .verbose = true },
		{ EMITTER | KEEP,                ROUTE_WARN, RMQ_RETRY_DENIED,     .verbose = true },
		{ EMITTER | FOLLOW,              ROUTE_WARN, RMQ_RETRY_DENIED,     .verbose = true },
		{ EMITTER | SPOOL,               ROUTE_YES,  RMQ_RETRY_UNROUTABLE },
		{ EMITTER | LINES | CHECKPOINT,  ROUTE_YES,  RMQ_RETRY_UNROUTABLE },
		{ EMITTER | LINES | CHECKPOINT | OWN_KEYS | ANY_KEY, ROUTE_WARN, RMQ_RETRY_EXCHANGE },
		{ EMITTER | FOLLOW | CHECKPOINT, ROUTE_YES,  RMQ_RETRY_UNROUTABLE, .verbose = true },
	};

	(void)state;
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof *rows; r++) {
		const struct plan_facts facts = facts_of(r->set);
		const struct send_plan p = plan_decide(&facts, &(struct rmq_config){ .keep_trying = r->set & KEEP });

		if (p.target.route != r->route || p.retry != r->retry || p.config.own_exchanges != r->own_exchanges ||
		    p.eager != r->eager || p.verbose != r->verbose)
			fail_msg("row %td", r - rows);
		assert_string_equal(p.route_advice, r->advice ? CAUSES_ADVICE : "");
		assert_int_equal(p.target.prepare == delay_message, facts.delayed);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(conflicts_are_named),
		cmocka_unit_test(limits_follow_the_mode_and_the_options),
		cmocka_unit_test(route_and_retries_follow_the_destination),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
