/* SPDX-License-Identifier: MIT */
/* See table.h.  Any member may be missing or something else, as others wrote it. */
#include <sys/param.h>

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include <rmq.h>

#include "fleet/table.h"
#include "message/label.h"
#include "tool/escape.h"
#include "tool/tool.h"
#include "tool/width.h"

static const struct column {
	const char	*heading, *member, *of;		/* of: behind a slash, or NULL */
	bool		 number, terminal_only;
} columns[] = {
	{ "host", "host", NULL, false }, { "pid", "pid", NULL, true }, { "since", "started", NULL, false },
	{ "state", "state", NULL, false }, { "health", "health", .terminal_only = true },
	{ "running", "running", "jobs", true },
	{ "succeeded", "succeeded", NULL, true }, { "failed", "failed", NULL, true },
	{ "queues", "queues", NULL, false },
};
enum { COLUMNS = sizeof columns / sizeof *columns, MAX_ERROR = 1200 };

static void
add(struct rmq_buffer *to, const char *text, size_t len)
{
	if (!rmq_buffer_add(to, text, len))
		tool_out_of_memory();
}

static void
add_value(struct rmq_buffer *to, const json_t *value)
{
	char number[24];
	size_t i;
	json_t *item;

	if (json_is_string(value))
		add(to, json_string_value(value), json_string_length(value));
	if (json_is_integer(value))
		add(to, number, (size_t)snprintf(number, sizeof number, "%" JSON_INTEGER_FORMAT,
		    json_integer_value(value)));
	json_array_foreach(value, i, item) {
		add(to, ",", i > 0);
		if (json_is_string(item))
			add(to, json_string_value(item), json_string_length(item));
	}
}

/* To be freed. */
static char *
cell(const json_t *worker, const struct column *c, bool for_people)
{
	struct rmq_buffer text = { 0 };
	char *safe;

	add_value(&text, json_object_get(worker, c->member));
	if (c->of != NULL) {
		add(&text, "/", 1);
		add_value(&text, json_object_get(worker, c->of));
	}
	if (text.len == 0)
		add(&text, "-", 1);
	safe = tool_allocated(escape_for(for_people, text.data, text.len));
	rmq_buffer_free(&text);
	return safe;
}

static void
measure(int *widths, const json_t *answers)
{
	size_t i;
	json_t *worker;
	char *text;

	for (int c = 0; c < COLUMNS; c++)
		widths[c] = width_of(rmq_bytes(columns[c].heading));
	json_array_foreach(answers, i, worker)
		for (int c = 0; c < COLUMNS; c++) {
			text = cell(worker, &columns[c], true);
			widths[c] = MAX(widths[c], width_of(rmq_bytes(text)));
			free(text);
		}
}

static void
print_cell(FILE *f, const char *text, int c, int most)
{
	int blanks = most > 0 && c < COLUMNS - 1 ? most - width_of(rmq_bytes(text)) : 0;
	const char *gap = c == 0 ? "" : most > 0 ? "  " : " ";

	if (columns[c].number)
		fprintf(f, "%s%*s%s", gap, blanks, "", text);
	else
		fprintf(f, "%s%s%*s", gap, text, blanks, "");
}

/* "0:02:05", as ps(1) has it. */
static void
print_command(FILE *f, const json_t *command)
{
	struct rmq_bytes id = rmq_bytes(json_string_value(json_object_get(command, "message_id")));
	struct rmq_bytes key = rmq_bytes(json_string_value(json_object_get(command, "routing_key")));
	double seconds = json_number_value(json_object_get(command, "seconds"));
	int64_t s = seconds > 0 && seconds < INT32_MAX ? (int64_t)seconds : 0;
	const char *label = label_message(id, key);
	char *safe = tool_allocated(escape(label, strlen(label)));

	fprintf(f, "  %" PRId64 ":%02d:%02d  %s\n", s / 3600, (int)(s / 60 % 60), (int)(s % 60), safe);
	free(safe);
}

/* `when' and `what' are members; the latter may be NULL. */
static void
print_last(FILE *f, const json_t *worker, const char *label, const char *when, const char *what)
{
	char *date = cell(worker, &(struct column){ .member = when }, true);
	char *text = cell(worker, &(struct column){ .member = what }, true);

	if (json_is_string(json_object_get(worker, when)))
		fprintf(f, "  last %s at %s%s%.*s\n", label, date, what != NULL ? ": " : "",
		    what != NULL ? MAX_ERROR : 0, text);
	free(date);
	free(text);
}

static void
print_worker(FILE *f, const json_t *worker, const int *widths)
{
	char *text;
	size_t i;
	json_t *command;

	for (int c = 0; c < COLUMNS; c++) {
		if (columns[c].terminal_only && widths == NULL)
			continue;
		text = cell(worker, &columns[c], widths != NULL);
		print_cell(f, text, c, widths != NULL ? widths[c] : 0);
		free(text);
	}
	putc('\n', f);
	if (widths == NULL)
		return;
	print_last(f, worker, "success", "last_success", NULL);
	print_last(f, worker, "error", "last_error_at", "last_error");
	json_array_foreach(json_object_get(worker, "commands"), i, command)
		print_command(f, command);
}

void
table_print(FILE *f, const json_t *answers, bool for_people)
{
	int widths[COLUMNS];
	size_t i;
	json_t *worker;

	if (for_people) {
		measure(widths, answers);
		for (int c = 0; c < COLUMNS; c++)
			print_cell(f, columns[c].heading, c, widths[c]);
		putc('\n', f);
	}
	json_array_foreach(answers, i, worker)
		print_worker(f, worker, for_people ? widths : NULL);
}

void
table_print_json(FILE *f, const json_t *answers, bool for_people)
{
	size_t i;
	json_t *worker;
	char *line, *safe;

	json_array_foreach(answers, i, worker) {
		line = tool_allocated(json_dumps(worker, JSON_COMPACT | JSON_REAL_PRECISION(6)));
		safe = for_people ? tool_allocated(escape(line, strlen(line))) : NULL;
		fprintf(f, "%s\n", for_people ? safe : line);
		free(safe);
		free(line);
	}
}

/* By host, then by process. */
static int
compare(const void *a, const void *b)
{
	const json_t *one = *(json_t *const *)a, *other = *(json_t *const *)b;
	const char *host = json_string_value(json_object_get(one, "host"));
	const char *other_host = json_string_value(json_object_get(other, "host"));
	json_int_t pid = json_integer_value(json_object_get(one, "pid"));
	json_int_t other_pid = json_integer_value(json_object_get(other, "pid"));
	int order = strcmp(host != NULL ? host : "", other_host != NULL ? other_host : "");

	return order != 0 ? order : (pid > other_pid) - (pid < other_pid);
}

void
table_sort(json_t *answers)
{
	size_t n = json_array_size(answers), i;
	json_t **all = tool_allocated(calloc(n + 1, sizeof *all));

	for (i = 0; i < n; i++)
		all[i] = json_incref(json_array_get(answers, i));
	qsort(all, n, sizeof *all, compare);
	for (i = 0; i < n; i++)
		json_array_set_new(answers, i, all[i]);
	free(all);
}
