/* SPDX-License-Identifier: MIT */
/* A broker's error text: any bytes are safe to parse, and as a name they do not change what the text says. */
#include "fuzz.h"
#include "wire/refusal.h"

static void
check_text(int code, struct rmq_bytes text)
{
	struct refusal r = refusal_parse(code, text);
	bool has_argument = r.cause.kind == RMQ_REFUSAL_INEQUIVALENT || r.cause.kind == RMQ_REFUSAL_INVALID_ARGUMENT;

	FUZZ_CHECK(strnlen(r.cause.argument, sizeof r.cause.argument) < sizeof r.cause.argument);
	FUZZ_CHECK(strnlen(r.cause.current, sizeof r.cause.current) < sizeof r.cause.current);
	FUZZ_CHECK(has_argument || r.cause.argument[0] == '\0');
	FUZZ_CHECK(!r.cause.unset || r.cause.current[0] == '\0');
	FUZZ_CHECK(!refusal_names_queue(&r, "q") || rmq_bytes_contain(text, "'q'"));
}

/* Cuts the text as a broker does. */
static struct rmq_refusal
parse_with(int code, const char *before, const char *name, const char *after, bool *cut)
{
	char text[512];

	snprintf(text, sizeof text, "%s '%.255s' in vhost '/'%s", before, name, after);
	if ((*cut = strlen(text) > 255))
		memcpy(text + 252, "...", sizeof "...");
	return refusal_parse(code, rmq_bytes(text)).cause;
}

static void
check_name(const char *name)
{
	struct rmq_refusal r;
	bool cut;

	r = parse_with(406, "PRECONDITION_FAILED - inequivalent arg 'x-queue-type' for queue", name,
	    ": received none but current is the value 'quorum' of type 'longstr'", &cut);
	FUZZ_CHECK(rmq_refusal_differs(&r, "x-queue-type") && !r.unset);
	FUZZ_CHECK(r.queue_type == (cut ? RMQ_QUEUE_UNKNOWN : RMQ_QUEUE_QUORUM));
	r = parse_with(406, "PRECONDITION_FAILED - invalid arg 'x-stream-offset' for queue", name,
	    " of queue type rabbit_classic_queue", &cut);
	FUZZ_CHECK(rmq_refusal_rejects(&r, "x-stream-offset"));
	FUZZ_CHECK(r.queue_type == (cut ? RMQ_QUEUE_NOT_STREAM : RMQ_QUEUE_CLASSIC));
	FUZZ_CHECK(parse_with(404, "NOT_FOUND - no queue", name, "", &cut).kind == RMQ_REFUSAL_OTHER);
	r = parse_with(403, "ACCESS_REFUSED - access to queue", name, " refused for user 'u'", &cut);
	FUZZ_CHECK(r.kind == RMQ_REFUSAL_OTHER || cut);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const int codes[] = { 320, 403, 404, 406, 503, 530, 541 };
	char *name = fuzz_copy(data, size, 1);

	for (size_t i = 0; i < sizeof codes / sizeof *codes; i++)
		check_text(codes[i], (struct rmq_bytes){ size, data });
	check_name(name);
	free(name);
	return 0;
}
