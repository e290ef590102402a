/* SPDX-License-Identifier: MIT */
/* Brokers' error texts, with names that imitate their words and with every length of a name. */
#include <stdio.h>
#include <string.h>

#include "peer.h"
#include "wire/refusal.h"

#define COUNT(array) (sizeof(array) / sizeof *(array))
#define DIFFERS(argument) "PRECONDITION_FAILED - inequivalent arg '" argument "' for queue '"
#define INVALID(argument) "PRECONDITION_FAILED - invalid arg '" argument "' for queue '"
#define VHOST "' in vhost '/'"

/* A name stands between the two parts of each text. */
static const struct sample {
	long		 code;
	const char	*before, *after;
	struct rmq_refusal expected;
} samples[] = {
	{ 406, DIFFERS("durable"), VHOST ": received 'true' but current is 'false'",
	    { RMQ_REFUSAL_INEQUIVALENT, RMQ_QUEUE_CLASSIC, .argument = "durable", .current = "false" } },
	{ 406, DIFFERS("type"), VHOST ": received 'topic' but current is ''x-random''",
	    { RMQ_REFUSAL_INEQUIVALENT, .argument = "type", .current = "x-random" } },
	{ 406, DIFFERS("x-queue-type"), VHOST ": received none but current is the value 'quorum' of type 'longstr'",
	    { RMQ_REFUSAL_INEQUIVALENT, RMQ_QUEUE_QUORUM, "x-queue-type", "quorum", false } },
	{ 406, DIFFERS("x-queue-type"), VHOST ": received 'classic' but current is 'stream'",
	    { RMQ_REFUSAL_INEQUIVALENT, RMQ_QUEUE_STREAM, "x-queue-type", "stream", false } },
	{ 406, DIFFERS("x-delivery-limit"), VHOST ": received none but current is the value '-1' of type 'long'",
	    { RMQ_REFUSAL_INEQUIVALENT, .argument = "x-delivery-limit", .current = "-1" } },
	{ 406, DIFFERS("x-dead-letter-exchange"), VHOST ": received the value '' of type 'longstr' but current is none",
	    { RMQ_REFUSAL_INEQUIVALENT, .argument = "x-dead-letter-exchange", .unset = true } },
	{ 406, DIFFERS("x-dead-letter-exchange"), VHOST ": received none but current is the value '' of type 'longstr'",
	    { RMQ_REFUSAL_INEQUIVALENT, .argument = "x-dead-letter-exchange" } },
	{ 406, INVALID("x-stream-offset"), VHOST " of queue type rabbit_classic_queue",
	    { RMQ_REFUSAL_INVALID_ARGUMENT, RMQ_QUEUE_CLASSIC, .argument = "x-stream-offset" } },
	{ 406, INVALID("x-stream-offset"), VHOST " of queue type rabbit_quorum_queue",
	    { RMQ_REFUSAL_INVALID_ARGUMENT, RMQ_QUEUE_QUORUM, .argument = "x-stream-offset" } },
	{ 406, INVALID("x-priority"), VHOST " of queue type rabbit_stream_queue",
	    { RMQ_REFUSAL_INVALID_ARGUMENT, RMQ_QUEUE_STREAM, .argument = "x-priority" } },
	{ 406, "PRECONDITION_FAILED - consumer prefetch count is not set for stream queue '", VHOST,
	    { RMQ_REFUSAL_NO_PREFETCH, .queue_type = RMQ_QUEUE_STREAM } },
	{ 406, "PRECONDITION_FAILED - stream queue '", VHOST " does not have a running replica on the local node",
	    { RMQ_REFUSAL_NO_REPLICA, .queue_type = RMQ_QUEUE_STREAM } },
	{ 406, "PRECONDITION_FAILED - cannot declare queue '", "': queue limit in vhost '/' (1) is reached",
	    { .kind = RMQ_REFUSAL_LIMIT } },
	{ 406, "PRECONDITION_FAILED - unknown exchange type '", "'", { .kind = RMQ_REFUSAL_EXCHANGE_TYPE } },
	{ 406, "PRECONDITION_FAILED - queue '", VHOST " not empty", { 0 } },
	{ 404, "NOT_FOUND - no queue '", VHOST, { 0 } },
	{ 404, "NOT_FOUND - queue '", VHOST " process is stopped by supervisor", { .kind = RMQ_REFUSAL_QUEUE_DOWN } },
	{ 404, "NOT_FOUND - home node 'r@h' of durable queue '", VHOST " is down or inaccessible",
	    { .kind = RMQ_REFUSAL_QUEUE_DOWN } },
	{ 403, "ACCESS_REFUSED - access to queue '", VHOST " refused for user 'u'", { 0 } },
	{ 403, "ACCESS_REFUSED - write access to exchange 'amq.default' in vhost '/' refused for user '", "'",
	    { .kind = RMQ_REFUSAL_DEFAULT_EXCHANGE } },
	{ 403, "ACCESS_REFUSED - access to topic '", "' in exchange 'x" VHOST " refused for user 'u'",
	    { .kind = RMQ_REFUSAL_TOPIC } },
	{ 403, "ACCESS_REFUSED - write access to topic '", "' in exchange 'x" VHOST " refused for user 'u'",
	    { .kind = RMQ_REFUSAL_TOPIC } },
	{ 403, "ACCESS_REFUSED - access to queue '", VHOST " refused for user 'u', backend rabbit_auth_backend_oauth2 "
	    "returned an error: Provided JWT token has expired at timestamp 1", { .kind = RMQ_REFUSAL_TOKEN_EXPIRED } },
	{ 530, "NOT_ALLOWED - access to vhost '", "' refused for user 'u': connection limit (1) is reached",
	    { .kind = RMQ_REFUSAL_LIMIT } },
	{ 530, "NOT_ALLOWED - vhost ", " not found", { 0 } },
	{ 541, "INTERNAL_ERROR - access to vhost '", "' refused for user 'u': vhost is down", { 0 } },
};

static const char *const names[] = {
	"q", "durable", "type", "x-stream-offset", "amq.default", "deprecated", "token expired", "limit is reached",
	"it's", "q' but current is 'stream", "but current is none", "arg 'durable'", "of queue type rabbit_quorum_queue",
	"no previously declared queue", "acknowledgement timed out", "x': token expired", ": INTERNAL_ERROR",
};

static struct rmq_refusal
parse(const struct sample *s, const char *name, int padding, bool *cut)
{
	char text[1024];

	snprintf(text, sizeof text, "%s%s%*s%s", s->before, name, padding, "", s->after);
	if ((*cut = strlen(text) > 255))
		memcpy(text + 252, "...", sizeof "...");
	return refusal_parse((int)s->code, rmq_bytes(text)).cause;
}

/* A cut text may say less, but nothing else. */
static void
check(const struct sample *s, const char *name, int padding)
{
	bool cut;
	struct rmq_refusal r = parse(s, name, padding, &cut);
	const struct rmq_refusal *e = &s->expected;
	bool vague = r.queue_type == RMQ_QUEUE_UNKNOWN ||
	    (r.queue_type == RMQ_QUEUE_NOT_STREAM && e->queue_type != RMQ_QUEUE_STREAM);

	if ((r.kind != e->kind && !(cut && r.kind == RMQ_REFUSAL_OTHER)) || strcmp(r.argument, e->argument) != 0 ||
	    (r.queue_type != e->queue_type && !(cut && vague)) || r.unset != (e->unset && !cut) ||
	    strcmp(r.current, cut ? "" : e->current) != 0)
		fail_msg("%s%s (+%d)%s: kind %d, type %d, argument '%s', current '%s'", s->before, name, padding,
		    s->after, r.kind, r.queue_type, r.argument, r.current);
}

static void
test_names_are_not_words(void **state)
{
	(void)state;
	for (size_t i = 0; i < COUNT(samples); i++)
		for (size_t k = 0; k < COUNT(names); k++)
			for (int padding = 0; padding < 255; padding++)
				check(&samples[i], names[k], padding);
}

static enum rmq_refusal_kind
kind_of(int code, const char *text)
{
	return refusal_parse(code, rmq_bytes(text)).cause.kind;
}

static void
test_texts_without_names(void **state)
{
	(void)state;
	assert_int_equal(kind_of(541, "INTERNAL_ERROR"), RMQ_REFUSAL_CRASH);
	assert_int_equal(kind_of(541, "INTERNAL_ERROR - Feature `x` is deprecated.\nBy..."), RMQ_REFUSAL_DEPRECATED);
	assert_int_equal(kind_of(404, "NOT_FOUND - no previously declared queue"), RMQ_REFUSAL_NO_LAST_QUEUE);
	assert_int_equal(kind_of(320, "CONNECTION_FORCED - credential expired"), RMQ_REFUSAL_TOKEN_EXPIRED);
	assert_int_equal(kind_of(403, "ACCESS_REFUSED - refused for user 'u' by backend b: token expired at..."),
	    RMQ_REFUSAL_TOKEN_EXPIRED);
	assert_int_equal(kind_of(530, "NOT_ALLOWED - reached maximum (1) of consumers per channel"),
	    RMQ_REFUSAL_CONSUMER_LIMIT);
	assert_int_equal(kind_of(506, "RESOURCE_ERROR - 9 replies (36000000 bytes) are pending delivery to the client"),
	    RMQ_REFUSAL_PENDING_REPLIES);
	assert_int_equal(kind_of(406, "PRECONDITION_FAILED - delivery acknowledgement on channel 1 timed out. Timeout"),
	    RMQ_REFUSAL_ACK_TIMEOUT);
	assert_int_equal(kind_of(406, "PRECONDITION_FAILED - message size 9 is larger than configured max size 8"),
	    RMQ_REFUSAL_TOO_LARGE);
	assert_int_equal(kind_of(406, ""), RMQ_REFUSAL_OTHER);
	assert_int_equal(kind_of(406, NULL), RMQ_REFUSAL_OTHER);
}

static void
test_named_queue(void **state)
{
	struct refusal r = refusal_parse(404, rmq_bytes("NOT_FOUND - no queue 'a queue 'b" VHOST));

	(void)state;
	assert_true(refusal_names_queue(&r, "a queue 'b"));
	assert_false(refusal_names_queue(&r, "b"));
	assert_false(refusal_names_queue(&r, "a"));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_names_are_not_words),
		cmocka_unit_test(test_texts_without_names),
		cmocka_unit_test(test_named_queue),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
