/* SPDX-License-Identifier: MIT */
/* See width.h. */

#include <wchar.h>

#include "tool/escape.h"
#include "tool/width.h"

int
width_take(struct rmq_bytes *text)
{
	const char *start = text->data;
	mbstate_t state = { 0 };
	wchar_t c;
	size_t len;
	int width = 1;

	escape_locale();
	len = mbrtowc(&c, start, text->len, &state);
	if (len == 0 || len > text->len)
		len = 1;
	else if (wcwidth(c) >= 0)
		width = wcwidth(c);
	*text = (struct rmq_bytes){ text->len - len, start + len };
	return width;
}

int
width_of(struct rmq_bytes text)
{
	int width = 0;

	while (text.len > 0)
		width += width_take(&text);
	return width;
}
