/* SPDX-License-Identifier: MIT */
/* See subscription.h. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "consumer/subscription.h"
#include "data/table.h"

bool
subscription_init(struct subscription *s, const struct rmq_consumer *config, unsigned number)
{
	*s = (struct subscription){
		.number = number, .no_ack = config->no_ack, .exclusive = config->exclusive,
		.optional = config->optional,
		.probe = config->browse || (config->probe_optional && config->optional != NULL &&
		    !rmq_table_has(config->arguments, STREAM_OFFSET_ARGUMENT)),
	};
	/* LavinMQ routes a direct reply by the tag alone, so callers must not share one. */
	if (config->queue != NULL && strcmp(config->queue, DIRECT_REPLY_TO) == 0)
		snprintf(s->unique, sizeof s->unique, "-%08x%08x", arc4random(), arc4random());
	return (config->queue == NULL || (s->queue = strdup(config->queue)) != NULL) &&
	    (s->arguments = rmq_table_copy(config->arguments)) != NULL;
}

void
subscription_free(struct subscription *s)
{
	free(s->queue);
	rmq_table_free(s->arguments);
}

/* Until the broker has told its name, "" means the queue that was declared last on this channel. */
const char *
subscription_queue(const struct subscription *s, const struct consumer_host *host)
{
	return s->queue != NULL ? s->queue : host->named_queue(host->mq);
}

void
subscription_read_from(struct subscription *s, uint64_t offset)
{
	s->offset = offset;
	s->has_offset = true;
}

bool
subscription_has_offset(const struct subscription *s)
{
	return s->probe || s->has_offset || rmq_table_has(s->arguments, STREAM_OFFSET_ARGUMENT);
}

bool
subscription_reads_all(const struct subscription *s)
{
	struct rmq_bytes word;

	return !rmq_table_has(s->arguments, "x-stream-filter") &&
	    (s->has_offset || !rmq_table_has(s->arguments, STREAM_OFFSET_ARGUMENT) ||
	    rmq_table_string(s->arguments, STREAM_OFFSET_ARGUMENT, &word));
}

/* The broker requeues in alphabetical order of consumer tags, so serials are made to sort that way: 9, x10, xx100. */
static void
format_tag(const struct subscription *s, unsigned serial, char tag[static sizeof s->tag])
{
	if (serial == 0)
		snprintf(tag, sizeof s->tag, "c%u%s", s->number, s->unique);
	else
		snprintf(tag, sizeof s->tag, "c%u%s.%.*s%u", s->number, s->unique, snprintf(NULL, 0, "%u", serial) - 1,
		    "xxxxx", serial);
}

unsigned
subscription_name(struct subscription *s)
{
	format_tag(s, s->next, s->tag);
	return s->next++;
}

static bool
set_offset(struct rmq_table *arguments, const struct subscription *s)
{
	amqp_field_value_t next = { .kind = AMQP_FIELD_KIND_UTF8, .value.bytes = text_to_amqp("next") };
	struct rmq_error e = { 0 };

	if (s->has_offset)
		return rmq_table_set_integer(arguments, STREAM_OFFSET_ARGUMENT, RMQ_INT64, (int64_t)s->offset, &e);
	return !s->probe || table_put(arguments, rmq_bytes(STREAM_OFFSET_ARGUMENT), &next);
}

void
subscription_waive_timeout(struct subscription *s, bool waived)
{
	s->waives_timeout = waived;
}

/* INT32_MAX is 24 days.  With INT64_MAX the queue crashes, and does so again after a restart. */
static bool
set_timeout(struct rmq_table *arguments, const struct subscription *s)
{
	struct rmq_error e = { 0 };

	if (!s->waives_timeout || s->probe || rmq_table_has(arguments, RMQ_CONSUMER_TIMEOUT))
		return true;
	return rmq_table_set_integer(arguments, RMQ_CONSUMER_TIMEOUT, RMQ_INT64, INT32_MAX, &e);
}

void
subscription_send(struct subscription *s, const struct consumer_host *host, struct consumer *sender, uint16_t prefetch)
{
	struct rmq_table *arguments = rmq_table_copy(s->arguments);

	if (arguments == NULL || !set_offset(arguments, s) || !set_timeout(arguments, s))
		host->no_memory(host->mq);
	else if (host->request(host->mq, AMQP_BASIC_QOS_METHOD, &(amqp_basic_qos_t){ .prefetch_count = prefetch },
	    sender))
		host->request(host->mq, AMQP_BASIC_CONSUME_METHOD, &(amqp_basic_consume_t){
		    .queue = text_to_amqp(subscription_queue(s, host)), .consumer_tag = text_to_amqp(s->tag),
		    .no_ack = s->no_ack, .exclusive = s->exclusive, .arguments = *table_amqp(arguments) }, sender);
	rmq_table_free(arguments);
}

void
subscription_cancel(const struct subscription *s, const struct consumer_host *host, struct consumer *sender,
    unsigned serial)
{
	char tag[sizeof s->tag];

	format_tag(s, serial, tag);
	host->request(host->mq, AMQP_BASIC_CANCEL_METHOD, &(amqp_basic_cancel_t){ .consumer_tag = text_to_amqp(tag) },
	    sender);
}

static bool
is_tag(const char *ours, struct rmq_bytes tag)
{
	return strlen(ours) == tag.len && memcmp(ours, tag.data, tag.len) == 0;
}

bool
subscription_match(const struct subscription *s, struct rmq_bytes tag, unsigned *serial)
{
	char older[sizeof s->tag];
	const char *dot;

	*serial = s->next - 1;
	if (s->next == s->first || is_tag(s->tag, tag))
		return s->next > s->first;
	snprintf(older, sizeof older, "%.*s", RMQ_TEXT(tag));
	*serial = (dot = strchr(older, '.')) != NULL ? (unsigned)strtoul(dot + strspn(dot, ".x"), NULL, 10) : 0;
	format_tag(s, *serial, older);
	return *serial >= s->first && *serial < s->next && is_tag(older, tag);
}

/* A refused offset is dropped: copies of a stream's messages have offsets in any queue, and can mislead the caller. */
bool
subscription_adapt(struct subscription *s, const struct refusal *r)
{
	if (s->optional != NULL && rmq_refusal_rejects(&r->cause, s->optional)) {
		rmq_table_remove(s->arguments, s->optional);
		s->optional = NULL;
	} else if ((s->probe || s->has_offset) && rmq_refusal_rejects(&r->cause, STREAM_OFFSET_ARGUMENT)) {
		s->has_offset = false;
	} else {
		return false;
	}
	subscription_end_probe(s);
	return true;
}

void
subscription_end_probe(struct subscription *s)
{
	s->probe = false;
}

void
subscription_forget(struct subscription *s)
{
	s->first = s->next;
}

void
subscription_restart(struct subscription *s, bool probe)
{
	s->first = s->next = 0;
	s->probe = s->probe || probe;
}
