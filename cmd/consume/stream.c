/* SPDX-License-Identifier: MIT */
/*
 * Streams: where to begin, not to begin anew after a lost connection, and which messages are wanted.
 * https://www.rabbitmq.com/docs/streams#consuming
 */

#include <stdlib.h>
#include <string.h>

#include "consume/receiver.h"
#include "message/age.h"
#include "message/declare.h"
#include "message/headers.h"
#include "message/pairs.h"
#include "tool/tool.h"

static opt_set set_offset;

static const char	*filter;	/* NULL: none */
static bool		 match_unfiltered;
static bool		 offset_implied;	/* by stream_insist(), not given by the user */

const struct opt opt_stream[] = {
	{ .help = "Streams" },
	{ 0, "offset", "WHERE", set_offset, NULL,
	    "where to start in a stream: first, last, next, an offset, a time, or an age such as 1h (default: next)" },
	{ 0, "checkpoint", "STATE", opt_string, &bookmark_file,
	    "remember in STATE how far a stream was read, and resume from there" },
	{ 0, "stream-filter", "VALUE", opt_string, &filter,
	    "only messages of a stream that were published with this filter value", .override = OPT_WARN },
	{ 0, "match-unfiltered", NULL, opt_flag, &match_unfiltered,
	    "with --stream-filter, also read messages that have no filter value" },
	{ 0 }
};

/* A bare number is an offset, so an epoch needs its "@". */
static const char *
set_offset(const struct opt *o, char *arg)
{
	const char *wrong = NULL;

	(void)o;
	if (strcmp(arg, "first") == 0 || strcmp(arg, "last") == 0 || strcmp(arg, "next") == 0)
		wrong = pairs_add_typed(&consumer_arguments, STREAM_OFFSET, RMQ_STRING, arg);
	else if (arg[strspn(arg, "0123456789+. \t\r\n")] == '\0')
		wrong = pairs_add_typed(&consumer_arguments, STREAM_OFFSET, RMQ_INT64, arg);
	else if (age_add(&consumer_arguments, STREAM_OFFSET, arg) != NULL)
		wrong = pairs_add_typed(&consumer_arguments, STREAM_OFFSET, RMQ_TIMESTAMP, arg);
	return wrong == NULL ? NULL : "not first, last, next, an offset, a time (2026-11-23T07:00:00Z) or an age (1h)";
}

/* With an offset, though it be the default, it does. */
void
stream_insist(void)
{
	if (bookmark_file != NULL || headers_have(consumer_arguments, STREAM_OFFSET))
		return;
	offset_implied = true;
	if (pairs_add_typed(&consumer_arguments, STREAM_OFFSET, RMQ_STRING, "next") != NULL)
		tool_fail(EX_OSERR, "cannot receive: out of memory");
}

/* What is no stream filters nothing. */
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
	const char *wrong = filter != NULL && bookmark_file == NULL ? add_filter() : NULL;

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

bool
stream_filters(void)
{
	return filter != NULL;
}

bool
stream_expected(void)
{
	return bookmark_file != NULL || headers_have(consumer_arguments, STREAM_OFFSET) || declares_stream();
}

bool
consume_finds_stream(void)
{
	return stream_expected() && !declares_stream();
}

bool
stream_has_offset(void)
{
	return rmq_table_has(consumer_arguments, STREAM_OFFSET);
}

bool
stream_offset_is_relative(void)
{
	struct rmq_bytes word;

	return rmq_table_string(consumer_arguments, STREAM_OFFSET, &word) &&
	    (word.len != strlen("first") || memcmp(word.data, "first", word.len) != 0);
}

bool
stream_reads_backlog(void)
{
	struct rmq_bytes word;

	return !bookmark_resumes() && !rmq_table_has(consumer_arguments, "x-stream-filter") &&
	    rmq_table_string(consumer_arguments, STREAM_OFFSET, &word) &&
	    (rmq_bytes_equal(word, rmq_bytes("first")) || rmq_bytes_equal(word, rmq_bytes("last")));
}

/* From what is the end when it subscribes. */
static bool
follows(void)
{
	char *offset = headers_text(consumer_arguments, STREAM_OFFSET);
	bool end = offset == NULL || strcmp(offset, "last") == 0 || strcmp(offset, "next") == 0;

	free(offset);
	return end;
}

/* Before the first message nobody knows where the end was. */
bool
stream_misses(const struct receiver *r)
{
	if (!stream_expected() || !follows() || bookmark_file != NULL)
		return false;
	for (size_t i = 0; i < r->what->nqueues; i++)
		if (!r->sources[i].seen)
			return true;
	return false;
}

bool
stream_began_at_end(const struct source *s)
{
	return s->count == RMQ_COUNT_STREAM && bookmark_file == NULL && (offset_implied || !stream_has_offset());
}

/* A stream's count lags by seconds, so even one that reports no messages may have some. */
void
stream_report(const struct receiver *r)
{
	for (size_t i = 0; i < r->what->nqueues; i++)
		if (stream_began_at_end(&r->sources[i]))
			tool_warn("warning: queue '%s' is a stream, so reading began at its end; add --offset=first "
			    "for the messages that it already has", receiver_queue(r, i));
}

/*
 * The broker filters by chunks, so others come too; one before RabbitMQ 3.13 sends all.
 * https://www.rabbitmq.com/docs/streams#filtering
 */
static bool
wanted(const struct receiver *r, const struct rmq_delivery *d)
{
	struct rmq_properties p;
	struct rmq_error error = { 0 };
	struct rmq_bytes value;

	if (filter == NULL)
		return true;
	if (!rmq_decode_properties(r->mq, d, &p, &error) || p.headers == NULL ||
	    !rmq_table_string(p.headers, "x-stream-filter-value", &value))
		return match_unfiltered;
	return value.len == strlen(filter) && memcmp(value.data, filter, value.len) == 0;
}

/*
 * After a lost connection it goes on behind the last one.  Messages that were copied from a stream have such a header
 * in any queue; but what comes from a stream is never called redelivered.
 */
bool
stream_wants(struct receiver *r, struct source *s, const struct rmq_delivery *d)
{
	if (s->seen && !s->stream)
		return true;
	s->seen = true;
	s->offset = d->redelivered ? -1 : receiver_header(r, d, STREAM_OFFSET);
	s->stream = s->offset >= 0;
	if (s->stream)
		rmq_read_from(r->mq, d->consumer, (uint64_t)s->offset + 1);
	return !(s->stream && bookmark_passed(r, (uint64_t)s->offset)) && wanted(r, d);
}
