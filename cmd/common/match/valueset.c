/* SPDX-License-Identifier: MIT */
/* See valueset.h. */

#include <sys/param.h>

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "match/compare.h"
#include "match/memory.h"
#include "match/mistakes.h"
#include "match/notation.h"
#include "match/valueset.h"
#include "tool/compression.h"
#include "tool/date.h"
#include "tool/encoding.h"
#include "tool/tool.h"

static void
add_key(json_t **keys, const char *key)
{
	if (*keys == NULL)
		*keys = match_allocated(json_object());
	match_require_memory(json_object_set_new_nocheck(*keys, key, json_null()) == 0);
}

static void
add_text(struct valueset *set, const char *text)
{
	char *number = compare_number_key(text);
	struct rmq_date date;

	add_key(&set->texts, text);
	set->longest = MAX(set->longest, strlen(text));
	if (number == NULL && rmq_date_parse(text, &date) && date.nanoseconds == 0)
		match_require_memory(asprintf(&number, "%" PRIu64, date.seconds) != -1);
	if (number != NULL)
		add_key(&set->numbers, number);
	free(number);
}

/* Whether an unquoted value looks like a list of its own, as do a b, ["a"] and @FILE, or has an unpaired quote. */
static bool
may_be_several(const char *text)
{
	return strpbrk(text, " \t") != NULL || strchr("\"'[@", *text) != NULL;
}

/*
 * As after "=", a value counts both with its quotes and without them.  Returns false if it is blank.  With `own_line',
 * the user is known to put each value on a line of its own.
 */
static bool
add_value(struct valueset *set, char *text, const struct selector *field, bool own_line)
{
	size_t len = strlen(text += strspn(text, " \t\r"));
	struct operand quoted = { 0 };

	while (len > 0 && isspace((unsigned char)text[len - 1]))
		text[--len] = '\0';
	if (len == 0)
		return false;
	add_text(set, text);
	if (strchr("\"'", *text) != NULL && operand_parse(&quoted, text, field->kind == SELECTOR_PATH) == NULL &&
	    quoted.typed)
		add_text(set, quoted.text.data);
	else if (set->suspect == NULL && ((!own_line && may_be_several(text)) ||
	    notation_of_item(text, field->kind == SELECTOR_BODY) != NOTATION_OURS))
		set->suspect = match_allocated(strdup(text));
	operand_free(&quoted);
	return true;
}

/* Reading stops at a NUL, so that an endless device is refused too. */
static char *
read_text(const char *path)
{
	FILE *file = fopen(path, "re");
	const char *problem;
	char *text = NULL;
	ssize_t len;

	if (file == NULL || ((len = getdelim(&text, &(size_t){ 0 }, '\0', file)) == -1 && !feof(file)) || ferror(file))
		tool_fail(errno == ENOMEM ? EX_OSERR : EX_NOINPUT, "cannot read '%s': %s", path, strerror(errno));
	fclose(file);
	if (len == -1) {
		free(text);
		return NULL;
	}
	if ((problem = encoding_problem(text, (size_t)len)) == NULL)
		problem = compression_problem(text, (size_t)len);
	if (problem == NULL && (text[len - 1] == '\0' || !rmq_utf8(rmq_bytes(text))))
		problem = "it is not UTF-8 text; save it as that, with one value on each line";
	if (problem != NULL)
		tool_fail(EX_DATAERR, "cannot read '%s': %s", path, problem);
	return text;
}

/* A spreadsheet saves a long id like 1.23457E+11. */
static bool
is_rounded(const char *line)
{
	int order;

	return strstr(line, "E+") != NULL && compare_numbers(rmq_bytes(line), rmq_bytes(line), &order);
}

static bool
has_several_lines(const char *text)
{
	text += strspn(text, " \t\r\n");
	text += strcspn(text, "\r\n");
	return text[strspn(text, " \t\r\n")] != '\0';
}

/* Files that were concatenated can have a BOM on any line. */
static void
add_lines(struct valueset *set, const char *path, const struct selector *field)
{
	char *text = read_text(path), *rest = text, *line;
	bool own_lines = field->kind == SELECTOR_BODY || (text != NULL && has_several_lines(text));

	while ((line = strsep(&rest, "\r\n")) != NULL) {
		line += encoding_bom_length(line, strlen(line));
		if (is_rounded(line))
			tool_fail(EX_DATAERR, "cannot read '%s': %s looks rounded by a spreadsheet; "
			    "write all its digits, or put it in double quotes", path, line);
		add_value(set, line, field, own_lines);
	}
	free(text);
}

/* A quote keeps commas only at the start of a value, so that O'Brien needs no partner. */
static size_t
item_length(const char *text)
{
	const char *start = text + strspn(text, " \t");
	const char *closing = *start == '"' || *start == '\'' ? strchr(start + 1, *start) : NULL;

	start = closing != NULL ? closing : start;
	return (size_t)(start - text) + strcspn(start, ",\n");
}

/* An empty item is refused, because it is usually an unset variable. */
static const char *
add_items(struct valueset *set, const char *list, const struct selector *field)
{
	if (strchr("([{", *list) != NULL && strchr(")]}", list[strlen(list) - 1]) != NULL)
		return "write the list without brackets, or put quotes around a value that has them";
	for (;; list++) {
		char *item = match_allocated(strndup(list, item_length(list)));
		bool is_mistake = strpbrk(item, "\"'") == NULL && mistake_second_condition(item), is_blank;

		list += strlen(item);
		is_blank = !add_value(set, item, field, false);
		free(item);
		if (is_mistake)
			return MISTAKE_TWO_CONDITIONS;
		if (is_blank)
			return "the list has an empty value; if that is meant, write \"\"";
		if (*list == '\0')
			return NULL;
	}
}

const char *
valueset_parse(struct valueset *set, const char *list, const struct selector *field)
{
	if (*list != '@' && *list != '\0')
		return add_items(set, list, field);
	if (*list == '@')
		add_lines(set, list + 1, field);
	return set->texts == NULL ? "the list has no values" : NULL;
}

static bool
has_key(const json_t *keys, const char *key)
{
	return key != NULL && json_object_get(keys, key) != NULL;
}

bool
valueset_fits(const struct valueset *set, const struct selector_value *value)
{
	const char *text = value->text.data;

	if (value->kind == SELECTED_STRING || rmq_bytes_equal(value->text, rmq_bytes("null")))
		return true;
	if (value->kind == SELECTED_STRUCTURE)
		return false;
	if (*text == 't' || *text == 'f')
		return has_key(set->texts, "true") || has_key(set->texts, "false");
	return set->numbers != NULL;
}

/* A timestamp in a finer unit also equals its seconds, if it has no fraction of one. */
static bool
has_seconds(const struct valueset *set, const char *timestamp)
{
	uint64_t stored = strtoull(timestamp, NULL, 10), unit = date_unit(stored);
	char seconds[DATE_TEXT];

	snprintf(seconds, sizeof seconds, "%" PRIu64, date_seconds(stored));
	return unit > 1 && stored % unit == 0 && has_key(set->numbers, seconds);
}

bool
valueset_has(const struct valueset *set, const struct selector_value *value)
{
	char *text, *number;
	bool found;

	if (value->kind == SELECTED_STRING && value->text.len > set->longest)
		return false;
	text = match_string(value->text);
	number = value->kind == SELECTED_SCALAR ? compare_number_key(text) : NULL;
	found = number != NULL ? has_key(set->numbers, number) : has_key(set->texts, text);
	found = found || (value->time && has_seconds(set, text));
	free(number);
	free(text);
	return found;
}

void
valueset_free(struct valueset *set)
{
	json_decref(set->texts);
	json_decref(set->numbers);
	free(set->suspect);
}
