/* SPDX-License-Identifier: MIT */
/* See firstline.h and pcre2api(3). */

#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include <pcre2.h>

#include "input/firstline.h"
#include "tool/encoding.h"
#include "tool/tool.h"

/*
 * A repeated group needs backtracking memory for each repetition, and PCRE2's default stack of 32 KiB is full after
 * about a thousand.  This limit allows 4 KiB for each byte of the longest line.  Only the part in use costs memory.
 */
enum { FIRST_STACK_BYTES = 32 * 1024, MAX_STACK_BYTES = 4096 * FIRSTLINE_MAX };
enum { REASON_SIZE = 128 };

struct firstline {
	pcre2_code		*code;
	pcre2_match_data	*match;
	pcre2_match_context	*limits;
	pcre2_jit_stack		*stack;		/* NULL where PCRE2 interprets the pattern */
};

static pcre2_code *
compile(const char *pattern)
{
	PCRE2_UCHAR reason[REASON_SIZE];
	PCRE2_SIZE offset;
	pcre2_code *code;
	int error;

	if (*pattern == '\0')
		tool_usage("cannot use the pattern of --multiline: it is empty");
	if (strncmp(pattern, "/^", 2) == 0)	/* Fluentd's notation, which would match no line */
		tool_usage("cannot use the pattern of --multiline: leave out the slashes around it");
	/* In UTF mode, PCRE2 could not test a line that has an invalid byte. */
	code = pcre2_compile((PCRE2_SPTR)pattern, PCRE2_ZERO_TERMINATED, PCRE2_DOTALL | PCRE2_NEVER_UTF, &error,
	    &offset, NULL);
	if (code != NULL)
		return code;
	tool_require_memory(error != PCRE2_ERROR_HEAP_FAILED);
	pcre2_get_error_message(error, reason, sizeof reason);
	tool_usage("cannot use the pattern of --multiline: %s, at offset %zu", (char *)reason, offset);
}

struct firstline *
firstline_compile(const char *pattern)
{
	pcre2_code *code = compile(pattern);
	struct firstline *f = malloc(sizeof *f);

	tool_require_memory(f != NULL);
	*f = (struct firstline){ code, pcre2_match_data_create(1, NULL), pcre2_match_context_create(NULL) };
	tool_require_memory(f->match != NULL && f->limits != NULL);
	pcre2_set_heap_limit(f->limits, MAX_STACK_BYTES / 1024);
	if (pcre2_jit_compile(code, PCRE2_JIT_COMPLETE) == 0) {
		f->stack = pcre2_jit_stack_create(FIRST_STACK_BYTES, MAX_STACK_BYTES, NULL);
		tool_require_memory(f->stack != NULL);
		pcre2_jit_stack_assign(f->limits, NULL, f->stack);
	}
	return f;
}

static void
warn_of_failure(int error)
{
	static bool warned;
	PCRE2_UCHAR reason[REASON_SIZE];

	if (warned)
		return;
	pcre2_get_error_message(error, reason, sizeof reason);
	tool_warn("warning: the pattern of --multiline cannot be tested on a line (%s), so each such line begins a "
	    "message; simplify the pattern", (char *)reason);
	warned = true;
}

bool
firstline_matches(const struct firstline *f, struct rmq_bytes line)
{
	size_t len = MIN(encoding_line_length(line.data, line.len), FIRSTLINE_MAX);
	int result = pcre2_match(f->code, line.data, len, 0, 0, f->match, f->limits);

	if (result < PCRE2_ERROR_NOMATCH)
		warn_of_failure(result);
	return result != PCRE2_ERROR_NOMATCH;
}

void
firstline_free(struct firstline *f)
{
	if (f == NULL)
		return;
	pcre2_jit_stack_free(f->stack);
	pcre2_match_context_free(f->limits);
	pcre2_match_data_free(f->match);
	pcre2_code_free(f->code);
	free(f);
}
