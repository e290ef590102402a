/* SPDX-License-Identifier: MIT */
/* See operand.h. */

#include <sys/param.h>

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "match/compare.h"
#include "match/jsonscan.h"
#include "match/memory.h"
#include "match/mistakes.h"
#include "match/operand.h"
#include "message/pairs.h"
#include "tool/date.h"
#include "tool/encoding.h"
#include "tool/quantity.h"

struct rmq_bytes
operand_text(const struct operand *operand)
{
	return (struct rmq_bytes){ operand->text.len, operand->text.data };
}

static void
set_json(struct operand *operand, struct rmq_bytes json)
{
	struct rmq_buffer storage = { 0 };
	struct rmq_bytes text = jsonscan_text(json, &storage);

	match_append(&operand->text, text.data, text.len);
	rmq_buffer_free(&storage);
	if (jsonscan_type(json) == JSONSCAN_STRING)
		operand->typed = true;
	else
		operand->kind = jsonscan_type(json) == JSONSCAN_NUMBER ? OPERAND_NUMBER : OPERAND_JSON;
}

static bool
is_quoted(const char *text, size_t len)
{
	return len >= 2 && (*text == '"' || *text == '\'') && memchr(text + 1, *text, len - 1) == text + len - 1;
}

static enum operand_kind
guess_kind(struct rmq_bytes text)
{
	struct rmq_date date;
	int order;

	if (compare_numbers(text, text, &order))
		return OPERAND_NUMBER;
	return date_parse_argument(text.data, &date) ? OPERAND_DATE : OPERAND_TEXT;
}

void
operand_set_literal(struct operand *operand, const char *text)
{
	operand->kind = guess_kind(match_append(&operand->text, text, strlen(text)));
}

static void
note_quoted_date(struct operand *operand)
{
	operand->date = operand->kind == OPERAND_TEXT && guess_kind(operand_text(operand)) == OPERAND_DATE;
}

const char *
operand_parse(struct operand *operand, const char *text, bool json)
{
	struct rmq_bytes value = pairs_trim(text, encoding_line_length(text, strlen(text)));
	struct rmq_bytes document = jsonscan_document(value);

	if (json && !rmq_utf8(value))
		return "neither JSON nor UTF-8";
	if (json && document.data != NULL) {
		set_json(operand, document);
		note_quoted_date(operand);
		return NULL;
	}
	operand->verbatim = match_allocated(strdup(text));
	if (is_quoted(value.data, value.len)) {
		operand->typed = true;
		match_append(&operand->text, (const char *)value.data + 1, value.len - 2);
		note_quoted_date(operand);
		return NULL;
	}
	if (document.data == NULL && mistake_second_condition(text))
		return MISTAKE_TWO_CONDITIONS;
	operand->kind = guess_kind(match_append(&operand->text, value.data, value.len));
	return NULL;
}

/* In Grafana and Elasticsearch, 1M is a month, so it must not pass for a minute. */
const char *
operand_parse_now(struct operand *operand, const char *offset)
{
	static struct timespec start;
	char date[DATE_TEXT];
	int64_t ms = 0;

	offset += strspn(offset, " \t");
	if (*offset != '\0' && (strchr("+-", *offset) == NULL || strchr(offset, 'M') != NULL ||
	    quantity_ttl(offset + 1, &ms) != NULL))
		return "write a time as in now-1d or now+90min, with one of the units ms, s, min, h, d and w";
	if (start.tv_sec == 0)
		clock_gettime(CLOCK_REALTIME, &start);
	ms = start.tv_sec * INT64_C(1000) + start.tv_nsec / 1000000 + (*offset == '-' ? -ms : ms);
	date_format_ms(MAX(ms, 0), date);
	operand_set_literal(operand, date);
	return NULL;
}

static enum operand_kind
kind_of_type(enum rmq_type type)
{
	if (type == RMQ_STRING || type == RMQ_BYTES)
		return OPERAND_TEXT;
	return type == RMQ_TIMESTAMP ? OPERAND_DATE : type == RMQ_BOOL ? OPERAND_JSON : OPERAND_NUMBER;
}

/* Passes the value through an AMQP table, as -H does, so that it is formatted exactly like such a header. */
const char *
operand_parse_typed(struct operand *operand, const char *text, enum rmq_type type)
{
	struct rmq_table *table = NULL;
	struct rmq_buffer storage = { 0 };
	const char *wrong = pairs_add_typed(&table, "value", type, text);

	operand->typed = true;
	if (wrong == NULL && type != RMQ_JSON && type != RMQ_VOID) {
		match_require_memory(rmq_table_get(table, "value", &storage));
		match_append(&operand->text, storage.data, storage.len);
		operand->kind = kind_of_type(type);
	} else if (wrong == NULL && *text == '{' && rmq_table_get(table, "value", &storage)) {
		/* The text is a scalar in the JSON notation for AMQP types, such as {"$decimal":[2,1999]}. */
		operand->kind = guess_kind(match_append(&operand->text, storage.data, storage.len));
	} else if (wrong == NULL) {
		match_require_memory(rmq_table_json(table, &storage));
		set_json(operand, jsonscan_member((struct rmq_bytes){ storage.len, storage.data }, rmq_bytes("value")));
	}
	rmq_buffer_free(&storage);
	rmq_table_free(table);
	return wrong;
}

void
operand_free(struct operand *operand)
{
	rmq_buffer_free(&operand->text);
	free(operand->verbatim);
}
