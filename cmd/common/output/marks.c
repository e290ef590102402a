/* SPDX-License-Identifier: MIT */
/* See marks.h. */

#include <stdlib.h>

#include "output/marks.h"

enum { SYNC_MS = 200 };

static bool
grow_marks(struct output *out)
{
	size_t i, room = out->room == 0 ? 64 : out->room * 2;
	struct output_mark *marks = calloc(room, sizeof *marks);

	if (marks == NULL)
		return false;
	for (i = 0; i < out->nmarks; i++)
		marks[i] = out->marks[(out->first + i) & (out->room - 1)];
	free(out->marks);
	out->marks = marks;
	out->room = room;
	out->first = 0;
	return true;
}

bool
marks_add(struct output *out, uint64_t cookie)
{
	/* The reader may leave a message's final delimiter unread, unless the message consists of nothing else. */
	bool optional_end = out->delimiter_end == out->added && out->added - out->record_start > 1;

	if (out->nmarks == out->room && !grow_marks(out))
		return false;
	out->marks[(out->first + out->nmarks++) & (out->room - 1)] =
	    (struct output_mark){ .at = out->added, .must_read = out->added - optional_end, .cookie = cookie };
	out->record_start = out->added;
	return true;
}

uint64_t
marks_drop_after(struct output *out, uint64_t end)
{
	uint64_t with_cookie = 0;

	for (; out->nmarks > 0; out->nmarks--) {
		const struct output_mark *last = &out->marks[(out->first + out->nmarks - 1) & (out->room - 1)];

		if (last->at <= end)
			break;
		with_cookie += last->cookie != 0;
	}
	out->record_start = end;
	out->delimiter_end = 0;
	return with_cookie;
}

void
output_mark_delimiter(struct output *out)
{
	out->delimiter_end = out->added;
}

static bool
is_delivered(const struct output *out, const struct output_mark *mark)
{
	return mark->at <= out->written && (!out->reader.tracked || mark->must_read <= out->reader.delivered);
}

void
marks_advance(struct output *out)
{
	while (out->nmarks > 0 && is_delivered(out, &out->marks[out->first])) {
		struct output_mark m = out->marks[out->first];
		uint64_t *cookie = out->sync ? &out->unsynced : &out->settled;

		out->first = (out->first + 1) & (out->room - 1);
		out->nmarks--;
		out->boundary = m.at;
		if (out->reader.tracked && out->reader.delivered < m.at)
			out->reader.delivered = m.at;
		out->ndelivered += m.cookie != 0;
		if (m.cookie != 0)
			*cookie = m.cookie;
		if (out->sync && out->nunsynced++ == 0)
			out->sync_at = rmq_now() + SYNC_MS;
	}
}
