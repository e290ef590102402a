/* SPDX-License-Identifier: MIT */
/* See grid.h. */

#include <langinfo.h>
#include <stdlib.h>
#include <string.h>

#include "management/text.h"
#include "queue/grid.h"
#include "tool/escape.h"
#include "tool/width.h"

enum column { NAME, TYPE, READY, UNACKED, CONSUMERS, RATE_IN, RATE_OUT, HELD, DEPTH, FORECAST, COLUMNS };
enum { GAP = 2, MIN_NAME_WIDTH = 8 };

static const char *const headings[COLUMNS] = {
	"queue", "type", "ready", "unacked", "consumers", "in/s", "out/s", "held", "depth", "empty in",
};

/* Shortens a name by replacing its middle with a tilde, since related names differ at either end. */
static void
shorten(char *text, int max_width)
{
	struct rmq_bytes tail = rmq_bytes(text);
	int excess = width_of(tail) - max_width;
	char *middle;

	if (excess <= 0)
		return;
	for (int kept = 0; kept < max_width / 2 - 1;)
		kept += width_take(&tail);
	middle = text + strlen(text) - tail.len;
	while (excess >= 0)
		excess -= width_take(&tail);
	*middle = '~';
	memmove(middle + 1, tail.data, tail.len + 1);
}

static double
number(const struct row *row, enum column c)
{
	return c == HELD ? row->held : row->metrics[c - READY];
}

/* Returns the text of a table cell, which the caller frees.  Line 0 has the headings. */
static char *
cell(const struct grid *g, size_t line, enum column c)
{
	char buffer[TREND_TEXT_SIZE] = "?";
	const char *text = buffer;

	if (line == 0)
		text = headings[c];
	else if (c == NAME || c == TYPE)
		text = c == NAME ? g->rows[line - 1].name : g->rows[line - 1].type;
	else if (c == DEPTH)
		trend_sparkline(&g->trends[line - 1], strcmp(nl_langinfo(CODESET), "UTF-8") == 0, buffer);
	else if (c == FORECAST)
		trend_forecast(&g->trends[line - 1], buffer);
	else if (number(&g->rows[line - 1], c) >= 0)
		snprintf(buffer, sizeof buffer, "%.*f", c == RATE_IN || c == RATE_OUT, number(&g->rows[line - 1], c));
	return text_check(escape(text, strlen(text)));
}

static bool
has_held_messages(const struct grid *g)
{
	for (size_t i = 0; i < g->count; i++)
		if (g->rows[i].held > 0)
			return true;
	return false;
}

/* Returns the width that a column needs, or 0 if it is not shown. */
static int
column_width(const struct grid *g, enum column c)
{
	int widest = c == DEPTH ? TREND_SAMPLES : 0;

	if (c == HELD && !has_held_messages(g))
		return 0;
	if (c >= DEPTH ? g->trends == NULL : g->amqp_only && c != NAME && c != READY && c != CONSUMERS)
		return 0;
	for (size_t line = 0; line <= g->count; line++) {
		char *text = cell(g, line, c);
		int width = width_of(rmq_bytes(text));

		widest = width > widest ? width : widest;
		free(text);
	}
	return widest;
}

static int
room_for_names(const int widths[COLUMNS], int max_width)
{
	for (enum column c = TYPE; c < COLUMNS; c++)
		max_width -= widths[c] > 0 ? GAP + widths[c] : 0;
	return max_width;
}

/* Drops columns, the least useful first, until the queue names have a quarter of the line. */
static void
fit(int widths[COLUMNS], int max_width)
{
	static const enum column dispensable[] = { TYPE, RATE_IN, RATE_OUT, CONSUMERS, DEPTH, UNACKED, FORECAST };
	int share = max_width / 4 > MIN_NAME_WIDTH ? max_width / 4 : MIN_NAME_WIDTH;
	int wanted = widths[NAME] < share ? widths[NAME] : share, room;

	for (size_t i = 0; i < sizeof dispensable / sizeof *dispensable; i++)
		if (room_for_names(widths, max_width) < wanted)
			widths[dispensable[i]] = 0;
	if ((room = room_for_names(widths, max_width)) < widths[NAME])
		widths[NAME] = room > wanted ? room : wanted;
}

static void
print_line(FILE *out, const struct grid *g, size_t line, const int widths[COLUMNS])
{
	for (enum column c = NAME; c < COLUMNS; c++) {
		bool left_aligned = c == NAME || c == TYPE || c == DEPTH;
		char *text;
		int padding;

		if (widths[c] == 0)
			continue;
		text = cell(g, line, c);
		shorten(text, widths[c]);
		padding = widths[c] - width_of(rmq_bytes(text));
		fprintf(out, "%*s%s%*s", (c == NAME ? 0 : GAP) + (left_aligned ? 0 : padding), "", text,
		    left_aligned ? padding : 0, "");
		free(text);
	}
	putc('\n', out);
}

void
grid_print(FILE *out, const struct grid *grid)
{
	int widths[COLUMNS];

	escape_locale();
	for (enum column c = NAME; c < COLUMNS; c++)
		widths[c] = column_width(grid, c);
	if (grid->max_width > 0)
		fit(widths, grid->max_width);
	for (size_t line = 0; line <= grid->count; line++)
		print_line(out, grid, line, widths);
}
