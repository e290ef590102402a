/* SPDX-License-Identifier: MIT */
/* See argument.h. */
#include <stdlib.h>
#include <string.h>

#include "tool/encoding.h"
#include "tool/escape.h"
#include "worker/job/argument.h"

enum { MAX_SIZE = 128 * 1024, MAX_SHOWN = 256 };	/* MAX_SIZE is Linux's MAX_ARG_STRLEN, including the NUL */

static bool
ends_options_first(char *const *word, const char *placeholder)
{
	for (; *word != NULL && strcmp(*word, placeholder) != 0; word++)
		if (strcmp(*word, "--") == 0)
			return true;
	return false;
}

static const char *
find_fault(char *const *command, const char *placeholder, const char *text, size_t len)
{
	if (len >= MAX_SIZE)
		return "the body is too long for an argument (128 KiB or more)";
	if (memchr(text, '\0', len) != NULL)
		return "the body has a NUL byte, which an argument cannot hold";
	if (*text == '-' && !ends_options_first(command, placeholder))
		return "the body begins with '-', and the command has no -- before it";
	return NULL;
}

struct argument *
argument_new(char *const *command, const char *placeholder, struct rmq_bytes body)
{
	size_t bom = encoding_bom_length(body.data, body.len), count = 0;
	const char *text = body.len > 0 ? (const char *)body.data + bom : "";
	size_t len = encoding_line_length(text, body.len - bom);
	struct argument *a;

	while (command[count] != NULL)
		count++;
	if ((a = calloc(1, sizeof *a + (count + 1) * sizeof *a->argv)) == NULL)
		return NULL;
	a->fault = find_fault(command, placeholder, text, len);
	a->text = a->fault == NULL ? strndup(text, len) : escape_for(false, text, len < MAX_SHOWN ? len : MAX_SHOWN);
	if (a->text == NULL) {
		free(a);
		return NULL;
	}
	for (size_t i = 0; i < count; i++)
		a->argv[i] = strcmp(command[i], placeholder) == 0 ? a->text : command[i];
	return a;
}

void
argument_free(struct argument *a)
{
	if (a != NULL)
		free(a->text);
	free(a);
}
