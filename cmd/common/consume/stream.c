/* SPDX-License-Identifier: MIT */
/* See stream.h. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include <rmq_probe.h>

#include "consume/bookmark.h"
#include "consume/stream.h"
#include "message/age.h"
#include "message/declare.h"
#include "message/headers.h"
#include "message/pairs.h"
#include "tool/date.h"
#include "tool/tool.h"

static opt_set set_offset;

static const char	*filter, *checkpoint;	/* --stream-filter and --checkpoint; NULL if not given */
static bool		 match_unfiltered;
static bool		 offset_implied;	/* stream_insist() added the offset; the user gave none */
static int64_t		 lookback;		/* the N of --offset -N, or 0 */
static uint64_t		 bare_offset;		/* the N of --offset N, or 0 */

const struct opt opt_stream[] = {
	{ .help = "Streams" },
	{ 0, "offset", "WHERE", set_offset, NULL,
	    "where to start in a stream: first, last, next, an offset, -N for the last N messages, a time, "
	    "or an age such as 1h (default: next)" },
	{ 0, "tail", .ours = "on a stream, --offset -N starts at the last N messages" },
	{ 0, "checkpoint", "STATE", opt_string, &checkpoint,
	    "remember in STATE how far a stream was read, and resume from there", .replaces = true },
	{ 0, "stream-filter", "VALUE", opt_string, &filter,
	    "only messages of a stream that were published with this filter value", .override = OPT_WARN },
	{ 0, "match-unfiltered", NULL, opt_flag, &match_unfiltered,
	    "with --stream-filter, also read messages that have no filter value" },
	{ 0 }
};

/* Parses --offset.  A bare number is a stream offset, so a Unix time must be written with "@". */
static const char *
set_offset(const struct opt *o, char *arg)
{
	bool is_number = arg[strspn(arg, "0123456789+. \t\r\n")] == '\0';
	const char *wrong = NULL;

	(void)o;
	lookback = -strtonum(arg, -INT64_MAX, -1, NULL);
	bare_offset = is_number ? strtoull(arg, NULL, 10) : 0;
	if (lookback > 0)	/* lookback.h overrides this argument */
		wrong = pairs_add_typed(&consumer_arguments, STREAM_OFFSET, RMQ_STRING, "first");
	else if (strcmp(arg, "first") == 0 || strcmp(arg, "last") == 0 || strcmp(arg, "next") == 0)
		wrong = pairs_add_typed(&consumer_arguments, STREAM_OFFSET, RMQ_STRING, arg);
	else if (is_number)
		wrong = pairs_add_typed(&consumer_arguments, STREAM_OFFSET, RMQ_INT64, arg);
	else if (age_add(&consumer_arguments, STREAM_OFFSET, arg) != NULL)
		wrong = pairs_add_typed(&consumer_arguments, STREAM_OFFSET, RMQ_TIMESTAMP, arg);
	return wrong == NULL ? NULL : "not first, last, next, an offset, -N for the last N messages, "
	    "a time (2026-11-23T07:00:00Z) or an age (1h)";
}

void
stream_warn_of_time_as_offset(void)
{
	uint64_t seconds = date_seconds(bare_offset);
	char text[DATE_TEXT];
	struct rmq_date date;

	if (bookmark_resumes())
		return;
	if (date_unit(bare_offset) != 0 && date_is_recent(seconds))	/* a clock in 1970 makes small numbers recent */
		tool_warn("warning: %" PRIu64 " is taken as an offset in the stream; if you mean a time, write "
		    "--offset=@%" PRIu64, bare_offset, seconds);
	else if (date_expand(bare_offset, text) && rmq_date_parse(text, &date) && date_is_recent(date.seconds))
		tool_warn("warning: %" PRIu64 " is taken as an offset in the stream; if you mean a date, write "
		    "--offset=%s", bare_offset, text);
}

void
stream_insist(void)
{
	if (checkpoint != NULL || headers_have(consumer_arguments, STREAM_OFFSET))
		return;
	offset_implied = true;
	if (pairs_add_typed(&consumer_arguments, STREAM_OFFSET, RMQ_STRING, "next") != NULL)
		tool_fail(EX_OSERR, "cannot receive: out of memory");
}

/* Adds the arguments of --stream-filter, and demands a stream, because another type of queue would ignore them. */
static const char *
add_filter(void)
{
	const char *wrong = pairs_add_typed(&consumer_arguments, "x-stream-filter", RMQ_STRING, filter);

	stream_insist();
	if (wrong == NULL && match_unfiltered)
		wrong = pairs_add_typed(&consumer_arguments, "x-stream-match-unfiltered", RMQ_BOOL, "true");
	return wrong;
}

/* A checkpoint has to see every offset to notice what retention has dropped, so then the broker does not filter. */
void
stream_check(void)
{
	const char *wrong = filter != NULL && checkpoint == NULL ? add_filter() : NULL;

	if (wrong != NULL)
		tool_usage("--stream-filter: %s", wrong);
	if (filter == NULL && match_unfiltered)
		tool_usage("--match-unfiltered needs --stream-filter");
}

static bool
declares_stream(void)
{
	char *type = headers_text(declare_options.arguments, "x-queue-type");
	bool is = type != NULL && strcmp(type, "stream") == 0;

	free(type);
	return is;
}

const char *
stream_checkpoint(void)
{
	return checkpoint;
}

bool
stream_filters(void)
{
	return filter != NULL;
}

bool
stream_expected(void)
{
	return checkpoint != NULL || headers_have(consumer_arguments, STREAM_OFFSET) || declares_stream();
}

bool
consume_finds_stream(void)
{
	return stream_expected() && !declares_stream();
}

int64_t
stream_lookback(void)
{
	return bookmark_resumes() ? 0 : lookback;
}

bool
stream_offset_is_relative(void)
{
	struct rmq_bytes word;

	return rmq_table_string(consumer_arguments, STREAM_OFFSET, &word) &&
	    (word.len != strlen("first") || memcmp(word.data, "first", word.len) != 0);
}

bool
stream_skips_offsets(void)
{
	return rmq_table_has(consumer_arguments, "x-stream-filter");
}

bool
stream_reads_backlog(void)
{
	struct rmq_bytes word;

	return !bookmark_resumes() && !stream_skips_offsets() &&
	    rmq_table_string(consumer_arguments, STREAM_OFFSET, &word) &&
	    (rmq_bytes_equal(word, rmq_bytes("first")) || rmq_bytes_equal(word, rmq_bytes("last")));
}

bool
stream_misses(const struct stream *s)
{
	char *offset = headers_text(consumer_arguments, STREAM_OFFSET);
	bool from_end = offset == NULL || strcmp(offset, "last") == 0 || strcmp(offset, "next") == 0;

	free(offset);
	return from_end && stream_expected() && checkpoint == NULL && s->kind == KIND_UNKNOWN && s->offset < 0;
}

bool
stream_began_at_end(const struct stream *s, const struct consume_plan *plan)
{
	return s->count == RMQ_COUNT_STREAM && (offset_implied || !plan->has_offset);
}

/* Records a count.  A stream that is read without an offset has no backlog to wait for, as reading began at its end. */
void
stream_counted(struct stream *s, const struct consume_plan *plan, const struct rmq_event *e)
{
	if (e->count == RMQ_COUNT_EXACT || e->count == RMQ_COUNT_STREAM)
		s->count = e->count;
	if (s->offset >= 0 && e->count == RMQ_COUNT_STREAM && e->messages > 0 && !plan->has_offset)
		s->at_end = true;
}

void
stream_ends_at(struct stream *s, int64_t offset)
{
	s->end = offset < s->end ? offset : s->end;
}

void
stream_subscribe(struct rmq *mq, struct rmq_consumer consumer, const char *offset)
{
	struct rmq_table *arguments = NULL;

	if (pairs_add_typed(&arguments, STREAM_OFFSET, RMQ_STRING, offset) != NULL)
		tool_fail(EX_OSERR, "cannot receive: out of memory");
	consumer.arguments = arguments;
	rmq_consume(mq, &consumer);
	rmq_table_free(arguments);
}

int64_t
stream_offset_of(struct rmq *mq, const struct rmq_delivery *d)
{
	struct rmq_properties p;
	struct rmq_error error = { 0 };

	return rmq_decode_properties(mq, d, &p, &error) ? headers_number(p.headers, STREAM_OFFSET, INT64_MAX) : -1;
}

/*
 * Applies --stream-filter.  The broker filters only whole chunks, and before RabbitMQ 3.13 not at all.
 * https://www.rabbitmq.com/docs/streams#filtering
 */
static bool
passes_filter(struct rmq *mq, const struct rmq_delivery *d)
{
	struct rmq_properties p;
	struct rmq_error error = { 0 };
	struct rmq_bytes value;

	if (!rmq_decode_properties(mq, d, &p, &error) || p.headers == NULL ||
	    !rmq_table_string(p.headers, "x-stream-filter-value", &value))
		return match_unfiltered;
	return value.len == strlen(filter) && memcmp(value.data, filter, value.len) == 0;
}

/*
 * Also decides whether the source is a stream.  A redelivery rules that out.  An offset does not prove it, since copies
 * of a stream's messages have offsets too, and RabbitMQ 3.9 accepts an offset for any queue; so the options must say so
 * as well.  If the properties cannot be decoded, rmq_queue_type() decides.
 */
bool
stream_delivered(struct stream *s, const struct consume_plan *plan, struct rmq *mq, const struct rmq_delivery *d)
{
	int64_t offset = s->kind == KIND_QUEUE || d->redelivered ? -1 : stream_offset_of(mq, d);
	bool accepted = s->kind != KIND_QUEUE && rmq_queue_type(mq, d->consumer) == RMQ_QUEUE_STREAM;

	if (offset < 0 && !accepted) {
		s->kind = KIND_QUEUE;
		s->offset = -1;
	} else if (plan->expects_stream && !plan->browses) {
		s->kind = KIND_STREAM;
	}
	if (offset < 0)
		return filter == NULL || passes_filter(mq, d);
	s->offset = offset;
	s->at_end = s->at_end || offset >= s->end;
	rmq_read_from(mq, d->consumer, (uint64_t)offset + 1);
	return !bookmark_passed(mq, (uint64_t)offset, d->body) && (filter == NULL || passes_filter(mq, d));
}
