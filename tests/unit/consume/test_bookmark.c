/* SPDX-License-Identifier: MIT */
/* Where a stream's reader resumes, what its checkpoint may pass, and when it takes the stream for a new one. */
#include <sys/wait.h>

#include <errno.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <sysexits.h>
#include <unistd.h>

#include "consume/bookmark.h"
#include "loop/limits.h"
#include "message/consumer.h"
#include "message/headers.h"
#include "message/pairs.h"
#include "peer.h"

enum { SAVED = 10, LAST = SAVED - 1 };	/* the checkpoint's offset, and that of the last message before it */
enum { MAX_COUNTS = 6 };

static struct peer broker;	/* delivers nothing, as each test makes up its events */
static char folder[] = "/tmp/test_bookmark.XXXXXX", path[64];

static void
resume_at(int offset)
{
	FILE *file;

	assert_non_null(mkdtemp(folder));
	snprintf(path, sizeof path, "%s/state", folder);
	assert_non_null(file = fopen(path, "w"));
	fprintf(file, "{\"version\": 1, \"vhost\": \"/\", \"queue\": \"s\", \"offset\": %d}", offset);
	assert_int_equal(fclose(file), 0);
	peer_open(&broker, &(struct rmq_config){ 0 });
	bookmark_open(path, &(struct consume){ .queues = (const char *[]){ "s" }, .nqueues = 1 }, &broker.config);
	rmq_consume(broker.mq, &(struct rmq_consumer){ .queue = "s", .prefetch = 1 });
	bookmark_start(broker.mq);
}

/* Every later save fails. */
static void
remove_folder(void)
{
	unlink(path);
	rmdir(folder);
}

static json_int_t
saved_offset(void)
{
	json_t *json = json_load_file(path, 0, NULL);
	json_int_t offset = -1;

	assert_int_equal(json_unpack(json, "{s:I}", "offset", &offset), 0);
	json_decref(json);
	return offset;
}

static int64_t
next_subscribed_offset(void)
{
	const amqp_basic_consume_t *consume;

	bookmark_stopped();
	rmq_resume_consuming(broker.mq);
	peer_handshake(&broker);
	peer_channel(&broker);
	peer_expect(&broker, AMQP_BASIC_QOS_METHOD);
	consume = peer_expect(&broker, AMQP_BASIC_CONSUME_METHOD);
	assert_int_equal(consume->arguments.num_entries, 1);
	return consume->arguments.entries[0].value.value.i64;
}

static bool
is_printed(uint64_t offset, const char *body)
{
	return !bookmark_passed(broker.mq, offset, rmq_bytes(body));
}

/* The checkpoint's last message does not come, but the stream has older ones. */
static void
resume_behind_the_end(void)
{
	resume_at(SAVED);
	bookmark_look_further(broker.mq);
	assert_false(is_printed(0, "old"));
}

static void
answer_count(enum rmq_count count, uint32_t messages, bool stopping)
{
	struct rmq_event e = { .cookie = broker.mq->order_cookie, .count = count, .messages = messages };

	assert_true(bookmark_counted(broker.mq, &e, stopping));
}

static void
count_stream(enum rmq_count count, uint32_t messages)
{
	bookmark_look_further(broker.mq);
	answer_count(count, messages, false);
}

static void
a_checkpoint_at_offset_0_overrides_the_option(void **state)
{
	struct rmq_bytes start;

	(void)state;
	assert_null(pairs_add_typed(&consumer_arguments, STREAM_OFFSET, RMQ_STRING, "next"));
	resume_at(0);
	assert_true(rmq_table_string(consumer_arguments, STREAM_OFFSET, &start));
	assert_true(rmq_bytes_equal(start, rmq_bytes("first")));
}

static void
a_message_that_is_left_out_passes_no_unwritten_one(void **state)
{
	const struct {
		const char	*name;
		struct output	 out;
		uint64_t	 offset, settled;
	} rows[] = {
		{ "all is written", { .settled = 12 }, 12, 13 },
		{ "a message is unread", { .settled = 11, .nmarks = 1 }, 12, 11 },
		{ "a message is not synced", { .settled = 11, .nunsynced = 1 }, 12, 11 },
		{ "a message could not be written", { .settled = 11, .nmarks = 1, .error = ENOSPC }, 12, 11 },
		{ "it only confirms the checkpoint", { .settled = 0 }, LAST, 0 },
		{ "a later one is written", { .settled = 15 }, 12, 15 },
	};

	(void)state;
	resume_at(SAVED);
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		struct output out = rows[i].out;

		bookmark_left_out(&out, rows[i].offset);
		if (out.settled != rows[i].settled)
			fail_msg("%s: settled is %ju", rows[i].name, (uintmax_t)out.settled);
	}
}

static void
a_recreated_stream_is_not_passed_before_it_is_read_from_the_start(void **state)
{
	struct output out = { 0 };

	(void)state;
	resume_at(SAVED);
	assert_true(is_printed(SAVED, "old"));
	bookmark_lost(broker.mq, "s");
	assert_false(is_printed(SAVED, "new"));
	bookmark_left_out(&out, SAVED);
	bookmark_save(out.settled);
	assert_int_equal(saved_offset(), 0);
	assert_int_equal(next_subscribed_offset(), 0);
}

static void
another_body_at_another_offset_is_no_sign_of_a_new_stream(void **state)
{
	(void)state;
	resume_at(SAVED);
	assert_true(is_printed(SAVED, "last"));
	bookmark_lost(broker.mq, "s");
	bookmark_look_further(broker.mq);
	assert_false(is_printed(0, "first"));
	assert_false(is_printed(SAVED, "last"));
	assert_true(is_printed(SAVED + 1, "next"));
	assert_int_equal(saved_offset(), SAVED);
}

static void
a_gap_is_remembered_after_a_reconnect(void **state)
{
	(void)state;
	resume_at(SAVED);
	assert_true(is_printed(SAVED + 5, "body"));
	bookmark_lost(broker.mq, "s");
	assert_false(is_printed(SAVED + 5, "body"));
	assert_true(bookmark_saw_gap());
}

static void
an_unwritable_checkpoint_fails_only_at_a_new_message(void **state)
{
	(void)state;
	resume_at(SAVED);
	remove_folder();
	assert_false(is_printed(LAST, "old"));
	bookmark_save(SAVED);
	assert_int_equal(bookmark_status(true), EX_OK);
	assert_false(is_printed(SAVED, "new"));
	assert_false(bookmark_good());
	assert_int_equal(bookmark_status(true), EX_IOERR);
}

/* The messages that come after the failure are left out, so a save that works again would pass them. */
static void
a_failed_save_is_the_last_one(void **state)
{
	struct output out = { 0 };

	(void)state;
	resume_at(SAVED);
	remove_folder();
	assert_false(is_printed(SAVED, "new"));
	bookmark_left_out(&out, SAVED);
	assert_int_equal(bookmark_time(out.settled), -1);
}

static void
only_a_count_that_ends_before_the_checkpoint_restarts(void **state)
{
	(void)state;
	resume_behind_the_end();
	count_stream(RMQ_COUNT_STREAM, 0);	/* as without a leader */
	count_stream(RMQ_COUNT_STREAM, SAVED);
	assert_int_equal(saved_offset(), SAVED);
	count_stream(RMQ_COUNT_STREAM, SAVED - 1);
	assert_int_equal(saved_offset(), 0);
}

static void
a_refused_count_restarts(void **state)
{
	(void)state;
	resume_behind_the_end();
	count_stream(RMQ_COUNT_NONE, 0);
	assert_int_equal(saved_offset(), 0);
}

static void
a_count_is_ignored_once_the_last_message_has_come(void **state)
{
	(void)state;
	resume_behind_the_end();
	bookmark_look_further(broker.mq);
	assert_false(is_printed(LAST, "last"));
	answer_count(RMQ_COUNT_STREAM, 1, false);
	assert_int_equal(saved_offset(), SAVED);
	assert_int_equal(bookmark_status(true), EX_OK);
}

static void
a_count_is_ignored_during_a_stop(void **state)
{
	(void)state;
	resume_behind_the_end();
	bookmark_look_further(broker.mq);
	answer_count(RMQ_COUNT_STREAM, 1, true);
	assert_int_equal(saved_offset(), SAVED);
	assert_int_equal(bookmark_status(true), EX_TEMPFAIL);
	assert_int_equal(bookmark_status(false), EX_OK);	/* the lost connection gives the status */
}

static void
a_slow_count_is_awaited(void **state)
{
	uint64_t cookie;

	(void)state;
	resume_behind_the_end();
	bookmark_look_further(broker.mq);
	cookie = broker.mq->order_cookie;
	bookmark_look_further(broker.mq);
	assert_int_equal(broker.mq->order_cookie, cookie);
}

static bool
gives_up_on_a_lagging_replica(void)
{
	resume_behind_the_end();
	for (int i = 0; i < MAX_COUNTS; i++) {
		assert_true(bookmark_good());
		count_stream(RMQ_COUNT_STREAM, SAVED);
	}
	return !bookmark_good();
}

static void
a_service_waits_for_a_lagging_replica(void **state)
{
	(void)state;
	assert_false(gives_up_on_a_lagging_replica());
}

static void
until_empty_gives_up_on_a_lagging_replica(void **state)
{
	(void)state;
	limit_options.until_empty = true;
	assert_true(gives_up_on_a_lagging_replica());
}

static void
an_idle_timeout_gives_up_on_a_lagging_replica(void **state)
{
	(void)state;
	limit_options.idle_timeout = 1000;
	assert_true(gives_up_on_a_lagging_replica());
}

/* The module keeps the state of one run in static variables, so each test gets a process. */
static bool
passes_alone(struct CMUnitTest test)
{
	const struct CMUnitTest group[] = { test };
	pid_t pid = fork();
	int status;

	if (pid == 0) {
		status = cmocka_run_group_tests(group, NULL, NULL);
		remove_folder();
		peer_close(&broker);
		exit(status);
	}
	return pid != -1 && waitpid(pid, &status, 0) == pid && status == 0;
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_checkpoint_at_offset_0_overrides_the_option),
		cmocka_unit_test(a_message_that_is_left_out_passes_no_unwritten_one),
		cmocka_unit_test(a_recreated_stream_is_not_passed_before_it_is_read_from_the_start),
		cmocka_unit_test(another_body_at_another_offset_is_no_sign_of_a_new_stream),
		cmocka_unit_test(a_gap_is_remembered_after_a_reconnect),
		cmocka_unit_test(an_unwritable_checkpoint_fails_only_at_a_new_message),
		cmocka_unit_test(a_failed_save_is_the_last_one),
		cmocka_unit_test(only_a_count_that_ends_before_the_checkpoint_restarts),
		cmocka_unit_test(a_refused_count_restarts),
		cmocka_unit_test(a_count_is_ignored_once_the_last_message_has_come),
		cmocka_unit_test(a_count_is_ignored_during_a_stop),
		cmocka_unit_test(a_slow_count_is_awaited),
		cmocka_unit_test(a_service_waits_for_a_lagging_replica),
		cmocka_unit_test(until_empty_gives_up_on_a_lagging_replica),
		cmocka_unit_test(an_idle_timeout_gives_up_on_a_lagging_replica),
	};
	int failures = 0;

	for (size_t i = 0; i < sizeof tests / sizeof *tests; i++)
		failures += !passes_alone(tests[i]);
	return failures;
}
