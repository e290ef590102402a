/* SPDX-License-Identifier: MIT */
/* See summary.h.  A group's key is the text of its row: tab-separated values, or the members of a JSON object. */

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "consume/summary.h"
#include "match/selector.h"
#include "output/options.h"
#include "output/terminal.h"
#include "tool/escape.h"
#include "tool/tool.h"
#include "tool/width.h"

enum { MAX_WIDTH = 48 };	/* values longer than this do not widen their column */

struct summary_row {
	const char	*key;
	long long	 count;
};

static struct selector_list	 fields;
static json_t			*counts;	/* a hash table from keys to integers */
static struct rmq_buffer	 key;

const char *
summary_set_fields(const struct opt *o, char *arg)
{
	(void)o;
	return selector_set_list(&(struct opt){ .to = &fields }, arg);
}

bool
summary_wanted(void)
{
	return fields.count > 0;
}

static void
append(struct rmq_bytes text)
{
	tool_require_memory(rmq_buffer_add(&key, text.data, text.len));
}

static void
append_column(struct selector_value value)
{
	static const char special[] = { '\t', '\n', '\r', '\0', '\\' }, letters[] = "tnr0\\";
	const char *text = value.text.data;

	if (text == NULL) {
		append(rmq_bytes(value.kind == SELECTED_NOT_JSON ? "(not JSON)" : "(none)"));
		return;
	}
	for (size_t i = 0; i < value.text.len; i++) {
		const char *found = memchr(special, text[i], sizeof special);

		if (found != NULL)
			append(rmq_bytes("\\"));
		append((struct rmq_bytes){ 1, found != NULL ? &letters[found - special] : &text[i] });
	}
}

/* Bytes that are not UTF-8 appear as octal escapes. */
static void
append_json_string(struct rmq_bytes text)
{
	json_t *string = json_stringn(text.data, text.len);
	char *json;

	if (string == NULL) {
		char *escaped = escape(text.data, text.len);

		string = json_string(escaped);
		free(escaped);
	}
	json = tool_allocated(json_dumps(string, JSON_ENCODE_ANY));
	append(rmq_bytes(json));
	free(json);
	json_decref(string);
}

static bool
is_json(struct rmq_bytes text)
{
	json_t *value = json_loadb(text.data, text.len, JSON_DECODE_ANY | JSON_DECODE_INT_AS_REAL, NULL);
	bool valid = value != NULL;

	json_decref(value);
	return valid;
}

static void
append_member(const char *name, struct selector_value value)
{
	append_json_string(rmq_bytes(name));
	append(rmq_bytes(":"));
	if (value.text.data == NULL)
		append(rmq_bytes("null"));
	else if (value.kind != SELECTED_STRING && is_json(value.text))
		append(value.text);
	else
		append_json_string(value.text);
}

static void
make_key(const struct rmq_properties *properties, const struct rmq_delivery *delivery)
{
	key.len = 0;
	for (size_t i = 0; i < fields.count; i++) {
		struct selector_value value = selector_get(&fields.items[i], properties, delivery);

		if (i > 0)
			append(rmq_bytes(output_options.json ? "," : "\t"));
		if (output_options.json)
			append_member(fields.items[i].name, value);
		else
			append_column(value);
	}
	append((struct rmq_bytes){ 1, "" });
}

void
summary_add(struct rmq *mq, const struct rmq_delivery *delivery)
{
	struct rmq_properties properties;
	struct rmq_error error = { 0 };
	json_t *count;

	make_key(rmq_decode_properties(mq, delivery, &properties, &error) ? &properties : NULL, delivery);
	if (counts == NULL)
		counts = json_object();
	if ((count = json_object_get(counts, key.data)) != NULL)
		json_integer_set(count, json_integer_value(count) + 1);
	else if (json_object_set_new_nocheck(counts, key.data, json_integer(1)) == -1)
		tool_out_of_memory();
}

void
summary_reset(void)
{
	json_decref(counts);
	counts = NULL;
	rmq_buffer_free(&key);
}

static int
compare_rows(const void *left, const void *right)
{
	const struct summary_row *a = left, *b = right;

	if (a->count != b->count)
		return a->count > b->count ? -1 : 1;
	return strcmp(a->key, b->key);
}

/* Returns the next tab-separated value of a row's key, and advances *rest. */
static struct rmq_bytes
next_column(const char **rest)
{
	struct rmq_bytes column = { strcspn(*rest, "\t"), *rest };

	*rest += column.len + 1;
	return column;
}

/* The last column gets width 0, so that no line ends with blanks. */
static int *
measure_columns(const struct summary_row *rows, size_t nrows)
{
	int *widths = calloc(fields.count, sizeof *widths);

	if (widths == NULL)
		tool_out_of_memory();
	for (size_t i = 0; i + 1 < fields.count; i++)
		widths[i] = width_of(rmq_bytes(fields.items[i].name));
	for (size_t n = 0; n < nrows; n++) {
		const char *rest = rows[n].key;

		for (size_t i = 0; i + 1 < fields.count; i++) {
			int width = width_of(next_column(&rest));

			if (width > widths[i] && width <= MAX_WIDTH)
				widths[i] = width;
		}
	}
	return widths;
}

static void
print_text(struct output *out, const char *text)
{
	output_add(out, text, strlen(text));
}

static void
print_cell(struct output *out, struct rmq_bytes text, int width)
{
	print_text(out, "  ");
	output_show(out, text.data, text.len);
	for (int used = width_of(text); used < width; used++)
		print_text(out, " ");
}

static void
end_row(struct output *out)
{
	char terminator = (char)output_options.terminator;

	output_add(out, &terminator, 1);
	output_end(out, 0);
}

static void
print_table(struct output *out, const struct summary_row *rows, size_t nrows)
{
	size_t ncolumns = fields.count;
	int *widths = measure_columns(rows, nrows);
	char count[24];

	print_text(out, "  count");
	for (size_t i = 0; i < ncolumns; i++)
		print_cell(out, rmq_bytes(fields.items[i].name), widths[i]);
	end_row(out);
	for (size_t n = 0; n < nrows; n++) {
		const char *rest = rows[n].key;

		snprintf(count, sizeof count, "%7lld", rows[n].count);
		print_text(out, count);
		for (size_t i = 0; i < ncolumns; i++)
			print_cell(out, next_column(&rest), widths[i]);
		end_row(out);
	}
	free(widths);
}

static void
print_record(struct output *out, const struct summary_row *row)
{
	char head[64];

	snprintf(head, sizeof head, output_options.json ? "{\"count\":%lld,\"by\":{" : "%lld\t", row->count);
	print_text(out, head);
	if (output_options.json) {
		terminal_show_json(out, rmq_bytes(row->key));
		print_text(out, "}}");
	} else {
		print_text(out, row->key);
	}
	end_row(out);
}

void
summary_print(struct output *out)
{
	const char *text;
	struct summary_row *rows;
	size_t nrows = 0;
	json_t *count;

	if (counts == NULL)
		return;
	rows = tool_allocated(calloc(json_object_size(counts), sizeof *rows));
	json_object_foreach(counts, text, count)
		rows[nrows++] = (struct summary_row){ text, json_integer_value(count) };
	qsort(rows, nrows, sizeof *rows, compare_rows);
	if (out->escape && !output_options.json)
		print_table(out, rows, nrows);
	else
		for (size_t n = 0; n < nrows; n++)
			print_record(out, &rows[n]);
	free(rows);
	summary_reset();
}

void
summary_report(void)
{
	for (size_t i = 0; i < fields.count; i++)
		selector_report(&fields.items[i]);
}
