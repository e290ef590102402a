/* SPDX-License-Identifier: MIT */
/* See live.h. */

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <rmq.h>

#include "management/text.h"
#include "queue/grid.h"
#include "queue/live.h"
#include "tool/screen.h"
#include "tool/tool.h"

static struct trend	*trends;	/* the recent depths of each queue in the last table */
static json_t		*positions;	/* maps a queue's name to its index in trends[] */

static double
depth_of(const struct row *row)
{
	double ready = row->metrics[ROW_READY], unacked = row->metrics[ROW_UNACKED];

	return ready >= 0 && unacked >= 0 ? ready + unacked + (row->held > 0 ? row->held : 0) : ready;
}

static void
update_trends(const struct row *rows, size_t count)
{
	struct trend *new_trends = text_check(calloc(count + 1, sizeof *new_trends));
	json_t *new_positions = text_check(json_object());
	int64_t now = rmq_now();

	for (size_t i = 0; i < count; i++) {
		const json_t *position = json_object_get(positions, rows[i].name);

		if (position != NULL)
			new_trends[i] = trends[json_integer_value(position)];
		trend_add(&new_trends[i], now, depth_of(&rows[i]));
		if (json_object_set_new_nocheck(new_positions, rows[i].name, json_integer((json_int_t)i)) == -1)
			text_check(NULL);
	}
	free(trends);
	json_decref(positions);
	trends = new_trends;
	positions = new_positions;
}

void
live_show(const struct row *rows, size_t count, bool amqp_only)
{
	struct text frame;

	update_trends(rows, count);
	grid_print(text_open(&frame), &(struct grid){ rows, trends, count, amqp_only, screen_width() });
	screen_show(text_close(&frame));
	free(frame.data);
}

void
live_flush(void)
{
	if (fflush(stdout) == EOF || ferror(stdout))
		tool_fail(EX_IOERR, "cannot write standard output: %s", strerror(errno));
}
