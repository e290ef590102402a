/* SPDX-License-Identifier: MIT */
/* See compare.h. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "match/compare.h"
#include "match/jsonscan.h"
#include "match/memory.h"
#include "tool/date.h"

#define ORDER(a, b) (((a) > (b)) - ((a) < (b)))

struct number {
	double		 value;
	struct rmq_bytes digits;	/* an integer's digits without leading zeros; NULL data for other numbers */
};

struct member {
	struct rmq_bytes name, value;
	struct rmq_buffer storage;	/* holds the decoded name if it had JSON escapes */
};

struct members {
	struct member	*items;
	size_t		 count;
};

int
compare_bytes(struct rmq_bytes a, struct rmq_bytes b)
{
	size_t common = a.len < b.len ? a.len : b.len;
	int order = common > 0 ? memcmp(a.data, b.data, common) : 0;

	return order != 0 ? ORDER(order, 0) : ORDER(a.len, b.len);
}

/* Surrounding white space is allowed, because bodies often end with a newline. */
static bool
parse_number(const char *text, struct number *number)
{
	static const char space[] = " \t\r\n";
	char *end;

	text += strspn(text, space);
	number->value = strtod(text, &end);
	if (end == text || end != text + strspn(text, "0123456789+-.eE") || end[strspn(end, space)] != '\0')
		return false;
	text += strspn(text, "+-0");
	number->digits = (struct rmq_bytes){ strspn(text, "0123456789"), text };
	text += number->digits.len;
	if (text + strspn(text, ".0") != end)
		number->digits = rmq_bytes(NULL);
	return true;
}

/* Rounding preserves order, so the digits matter only if the doubles are equal. */
static int
order_numbers(const struct number *a, const struct number *b)
{
	int order = ORDER(a->value, b->value);

	if (order != 0 || a->digits.data == NULL || b->digits.data == NULL)
		return order;
	if ((order = ORDER(a->digits.len, b->digits.len)) == 0)
		order = compare_bytes(a->digits, b->digits);
	return a->value < 0 ? -order : order;
}

bool
compare_numbers(struct rmq_bytes a, struct rmq_bytes b, int *order)
{
	char *left = match_string(a), *right = match_string(b);
	struct number x, y;
	bool valid = parse_number(left, &x) && parse_number(right, &y);

	if (valid)
		*order = order_numbers(&x, &y);
	free(left);
	free(right);
	return valid;
}

char *
compare_number_key(const char *text)
{
	struct rmq_buffer digits = { 0 };
	struct number number;
	char *key;

	if (!parse_number(text, &number))
		return NULL;
	if (number.digits.len > 0 || number.value == 0) {
		match_append(&digits, number.value < 0 ? "-" : "0", number.value <= 0);
		match_append(&digits, number.digits.data, number.digits.len);
		return digits.data;
	}
	/* Each double of this size is an integer, and "%g" would give it an exponent. */
	match_require_memory(asprintf(&key, number.value <= -1e16 || number.value >= 1e16 ? "%.0f" : "%.17g",
	    number.value) != -1);
	return key;
}

/* Refuses 20261123 and counts of milliseconds: read as seconds since 1970, they would give the wrong date. */
static bool
parse_date(const char *text, struct rmq_date *date)
{
	bool basic_day = strlen(text) == 8 && strspn(text, "0123456789") == 8;

	return !basic_day && rmq_date_parse(text, date) && !date_is_milliseconds(date);
}

bool
compare_dates(struct rmq_bytes a, struct rmq_bytes b, int *order)
{
	char *left = match_string(a), *right = match_string(b);
	struct rmq_date x, y;
	bool valid = parse_date(left, &x) && rmq_date_parse(right, &y);

	if (valid)
		*order = x.seconds != y.seconds ? ORDER(x.seconds, y.seconds) : ORDER(x.nanoseconds, y.nanoseconds);
	free(left);
	free(right);
	return valid;
}

static bool
equal_arrays(struct rmq_bytes a, struct rmq_bytes b)
{
	struct jsonscan_item x = { 0 }, y = { 0 };

	while (jsonscan_next(a, &x))
		if (!jsonscan_next(b, &y) || !compare_json_equal(x.value, y.value))
			return false;
	return !jsonscan_next(b, &y);
}

/* Sorts members by name.  Among duplicates, the last one in the JSON text comes first. */
static int
order_members(const void *left, const void *right)
{
	const struct member *a = left, *b = right;
	int order = compare_bytes(a->name, b->name);

	return order != 0 ? order : ORDER((const char *)b->value.data, (const char *)a->value.data);
}

static struct members
sort_members(struct rmq_bytes object)
{
	struct members members = { 0 };
	struct jsonscan_item item = { 0 };

	while (jsonscan_next(object, &item))
		members.count++;
	members.items = match_allocated(calloc(members.count + 1, sizeof *members.items));
	item = (struct jsonscan_item){ 0 };
	for (struct member *m = members.items; jsonscan_next(object, &item); m++) {
		m->name = jsonscan_text(item.key, &m->storage);
		m->value = item.value;
	}
	qsort(members.items, members.count, sizeof *members.items, order_members);
	return members;
}

/* The index of the next member with another name. */
static size_t
skip_duplicates(const struct members *members, size_t i)
{
	struct rmq_bytes name = members->items[i].name;

	while (++i < members->count && compare_bytes(members->items[i].name, name) == 0)
		;
	return i;
}

static void
free_members(struct members *members)
{
	for (size_t i = 0; i < members->count; i++)
		rmq_buffer_free(&members->items[i].storage);
	free(members->items);
}

static bool
equal_objects(struct rmq_bytes left, struct rmq_bytes right)
{
	struct members a = sort_members(left), b = sort_members(right);
	size_t i = 0, j = 0;

	while (i < a.count && j < b.count && compare_bytes(a.items[i].name, b.items[j].name) == 0 &&
	    compare_json_equal(a.items[i].value, b.items[j].value)) {
		i = skip_duplicates(&a, i);
		j = skip_duplicates(&b, j);
	}
	free_members(&a);
	free_members(&b);
	return i == a.count && j == b.count;
}

static bool
equal_texts(struct rmq_bytes a, struct rmq_bytes b)
{
	struct rmq_buffer left = { 0 }, right = { 0 };
	bool equal = compare_bytes(jsonscan_text(a, &left), jsonscan_text(b, &right)) == 0;

	rmq_buffer_free(&left);
	rmq_buffer_free(&right);
	return equal;
}

bool
compare_json_equal(struct rmq_bytes a, struct rmq_bytes b)
{
	int order;

	if (jsonscan_type(a) != jsonscan_type(b))
		return false;
	switch (jsonscan_type(a)) {
	case JSONSCAN_OBJECT:
		return equal_objects(a, b);
	case JSONSCAN_ARRAY:
		return equal_arrays(a, b);
	case JSONSCAN_NUMBER:
		return compare_numbers(a, b, &order) && order == 0;
	default:
		return equal_texts(a, b);
	}
}
