/* SPDX-License-Identifier: MIT */
/* See multiline.h. */

#include <string.h>

#include "input/multiline.h"

/* NULs can be skipped only between records, so a line that begins with one ends the record before it. */
static bool
begins_record(const struct firstline *pattern, struct rmq_bytes line, bool skips_nuls)
{
	if (skips_nuls && line.len > 0 && *(const char *)line.data == '\0')
		return true;
	return firstline_matches(pattern, line);
}

bool
multiline_find_end(struct multiline *m, const struct firstline *pattern, size_t limit, struct splitter_text text)
{
	while (!m->ended) {
		const char *newline = memchr(text.data + m->scanned, '\n', text.len - m->scanned);
		size_t end = newline != NULL ? (size_t)(newline - text.data) : text.len;
		struct rmq_bytes line = { end - m->len, text.data + m->len };
		bool is_whole = newline != NULL || (text.final && line.len > 0);
		bool overflows = m->lines > 0 && end > limit;

		m->scanned = end;
		/* The rest of a line is not awaited if it cannot change the result. */
		if (!is_whole && !(overflows && line.len > FIRSTLINE_MAX))
			return m->ended = text.final && m->lines > 0;
		if (m->lines > 0 && begins_record(pattern, line, text.skips_nuls)) {
			m->ended = true;
		} else if (overflows) {
			m->ended = m->split = true;
		} else {
			m->len = m->scanned = newline != NULL ? end + 1 : end;
			m->lines++;
			m->ended = end > limit;
		}
	}
	return true;
}
