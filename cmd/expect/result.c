/* SPDX-License-Identifier: MIT */
/* See result.h. */

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "expect/result.h"
#include "tool/escape.h"
#include "tool/tool.h"

void
result_fail(struct test_result *r, int status, const char *fmt, ...)
{
	va_list ap;

	if (r->why != NULL)
		return;
	r->status = status;
	va_start(ap, fmt);
	if (vasprintf(&r->why, fmt, ap) == -1)
		tool_out_of_memory();
	va_end(ap);
}

FILE *
result_open(struct rmq_buffer *text)
{
	FILE *to = open_memstream(&text->data, &text->len);

	if (to == NULL)
		tool_out_of_memory();
	return to;
}

void
result_print_lines(FILE *to, const char *prefix, const char *text)
{
	for (size_t len; text != NULL && *text != '\0'; text += len + (text[len] == '\n')) {
		char *safe = escape_for(isatty(fileno(to)), text, len = strcspn(text, "\n"));

		if (safe == NULL)
			tool_out_of_memory();
		fprintf(to, "%s%s\n", prefix, safe);
		free(safe);
	}
}

void
result_tell(const struct test_result *r)
{
	if (r->why != NULL)
		tool_warn("%s", r->why);
	result_print_lines(stderr, "", r->difference.data);
}

void
result_free(struct test_result *r)
{
	free(r->why);
	rmq_buffer_free(&r->difference);
}
