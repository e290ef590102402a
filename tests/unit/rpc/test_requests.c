/* SPDX-License-Identifier: MIT */
/* Which line rpc-call -l sends, prints and rejects next, and its status. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "peer.h"
#include "rpc/requests.h"

/*
 * Events: +N and -N are a successful and a failed reply to line N, LN is a very large one, and uN makes the line
 * unroutable.  w writes the output, eN is an error with that status, and x stops the run.
 * kN skips line N, and i skips the overtaken lines.
 * Actions: sN sends line N, pN prints its reply, and rN rejects it.  nN leaves it to the next gapless run.
 */
static const struct row {
	unsigned	 lines, window;
	const char	*events, *actions;
	int		 status;
	bool		 unordered;
	unsigned	 withheld;
	bool		 gapless;
} rows[] = {
	{ 0, 2, "",			"",				0 },
	{ 3, 2, "+2 +3 +1 w",		"s1 s2 s3 p1 p2 p3",		0 },
	{ 3, 2, "+2 +3 +1 w",		"s1 s2 p2 s3 p3 p1",		0, .unordered = true },
	{ 2, 1, "+1 -1 +7 +2 w",	"s1 p1 s2 p2",			0 },
	{ 2, 2, "-2 +2 +1 w",		"s1 s2 p1 p2 r2",		1 },
	{ 3, 2, "L2 +1 w +3 w",		"s1 s2 p1 p2 s3 p3",		0 },
	{ 3, 2, "L1 +2",		"s1 s2 p1 p2 r1 r2",		75 },
	{ 4, 4, "+4 -2 x +1 w",		"s1 s2 s3 s4 p2 p4 r1 r2 r3",	75 },
	{ 2, 2, "+1 w +2",		"s1 s2 p1 p2 r2",		75 },
	{ 1, 1, "-1",			"s1 p1 r1",			75 },
	{ 2, 1, "-1 w",			"s1 p1 s2 r1 r2",		69, .withheld = 1 },
	{ 2, 1, "L1 x w",		"s1 p1",			69 },
	{ 3, 2, "u1 +2 w",		"s1 s2 r1 p2",			67 },
	{ 2, 1, "e65",			"s1 r1",			65 },
	{ 2, 1, "e75 e65 e77",		"s1 r1",			65 },
	{ 2, 1, "e65 e74 +1 w",		"s1 p1",			74 },
	{ 2, 1, "e69",			"s1 r1",			75 },
	{ 2, 1, "e68 +1 w",		"s1 p1",			68 },
	{ 4, 4, "+4 -1 x w",		"s1 s2 s3 s4 p1 r1 n2 n3 n4",	75, .gapless = true },
	{ 2, 2, "+1 w +2",		"s1 s2 p1 p2 n2",		75, .gapless = true },
	{ 3, 2, "u1 +2 w",		"s1 s2 n1 n2",			67, .gapless = true },
	{ 2, 2, "+2 k1 w",		"s1 s2 p2 r1",			1, .gapless = true },
	{ 5, 5, "+2 +4 i x w",		"s1 s2 s3 s4 s5 p2 p4 r1 r3 n5",	75, .gapless = true },
	{ 2, 2, "+2 i x w",		"s1 s2 p2 r1",			1, .gapless = true },
	{ 2, 2, "k2 i x w",		"s1 s2 n1 n2",			75, .gapless = true },
};

static struct requests q;
static char actions[128];

static void
note(char action, uint64_t number)
{
	size_t len = strlen(actions);

	snprintf(actions + len, sizeof actions - len, "%s%c%ju", len > 0 ? " " : "", action, (uintmax_t)number);
}

static void
finish(uint64_t written, bool abandoned)
{
	for (struct request *r; (r = requests_next_done(&q, written, abandoned)) != NULL; free(r))
		if (r->rejected)
			note(q.gapless && r->cookie > written ? 'n' : 'r', r->number);
}

static void
apply(char event, uint64_t number)
{
	struct request *r = event != 'e' ? requests_find(&q, number) : NULL;

	if (event == 'i')
		requests_skip_overtaken(&q);
	if (event == 'x')
		requests_close(&q);
	if (event == 'e' || event == 'u')
		requests_stop(&q, event == 'e' ? (int)number : 67);
	if (r == NULL)
		return;
	r->reply.body.len = event == 'L' ? 16 << 20 : 1;
	requests_settle(&q, r, event == 'u' ? REQUEST_UNDELIVERED : event == 'k' ? REQUEST_SKIPPED :
	    event == '-' ? REQUEST_FAILED : REQUEST_SUCCEEDED);
}

static int
play(const struct row *row)
{
	uint64_t sent = 0, printed = 0, written = 0;

	actions[0] = '\0';
	requests_init(&q, row->window, row->unordered, row->gapless);
	for (const char *e = row->events;; e += 1 + strspn(e + 1, "0123456789 ")) {
		for (const struct request *r; (r = requests_next_due(&q)) != NULL; printed = r->cookie)
			note('p', r->number);
		finish(written, false);
		while (sent < row->lines && requests_may_send(&q))
			note('s', requests_add(&q, ++sent, rmq_bytes("line"))->number);
		if (*e == '\0')
			break;
		if (*e == 'w')
			written = printed;
		else
			apply(*e, *e == 'x' || *e == 'i' ? 0 : strtoul(e + 1, NULL, 10));
	}
	requests_close(&q);
	finish(written, true);
	assert_true(requests_are_done(&q));
	return requests_status(&q, row->withheld, sent < row->lines);
}

static void
each_history_has_its_actions_and_status(void **state)
{
	(void)state;
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof *rows; r++) {
		int status = play(r);

		if (status != r->status || strcmp(actions, r->actions) != 0)
			fail_msg("'%s': '%s', status %d", r->events, actions, status);
	}
}

static void
a_held_reply_counts_at_least_a_kibibyte(void **state)
{
	uint64_t sent = 1;

	(void)state;
	requests_init(&q, 2, false, false);
	requests_add(&q, sent, rmq_bytes(""));
	while (requests_may_send(&q)) {
		requests_add(&q, ++sent, rmq_bytes(""));
		apply('+', sent);
	}
	assert_int_equal(q.answered, 16 * 1024);
	assert_ptr_equal(requests_oldest(&q), requests_find(&q, 1));
	requests_close(&q);
	finish(0, true);
	assert_int_equal(q.held_bytes, 0);
}

static void
requests_that_share_a_bucket_are_all_found(void **state)
{
	(void)state;
	requests_init(&q, 3, false, false);
	for (uint64_t i = 0; i < 3; i++)
		requests_add(&q, 1 + i * REQUESTS_BUCKETS, rmq_bytes(""));
	for (uint64_t i = 0; i < 3; i++)
		assert_int_equal(requests_find(&q, 1 + i * REQUESTS_BUCKETS)->number, 1 + i * REQUESTS_BUCKETS);
	assert_null(requests_find(&q, 1 + 3 * REQUESTS_BUCKETS));
	requests_close(&q);
	finish(0, true);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_history_has_its_actions_and_status),
		cmocka_unit_test(requests_that_share_a_bucket_are_all_found),
		cmocka_unit_test(a_held_reply_counts_at_least_a_kibibyte),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
