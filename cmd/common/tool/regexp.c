/* SPDX-License-Identifier: MIT */
/* See regexp.h and pcre2api(3). */

#include <stdio.h>
#include <stdlib.h>

#include <pcre2.h>

#include "tool/regexp.h"
#include "tool/tool.h"

/* A repeated group needs backtracking memory for each repetition.  Only the part in use costs memory. */
enum { FIRST_STACK_BYTES = 32 << 10, MAX_STACK_BYTES = 16 << 20 };

/* Either may be NULL: a byte is not UTF-8, and \x{20ac} is no byte. */
struct regexp {
	pcre2_code	*for_bytes, *for_utf8;
};

static pcre2_code *
compile(const char *pattern, uint32_t options, const char **wrong)
{
	static char problem[256];
	PCRE2_UCHAR reason[128];
	PCRE2_SIZE offset;
	int error;
	pcre2_code *code = pcre2_compile((PCRE2_SPTR)pattern, PCRE2_ZERO_TERMINATED, options, &error, &offset, NULL);

	if (code != NULL) {
		(void)pcre2_jit_compile(code, PCRE2_JIT_COMPLETE);	/* where that fails, pcre2_match() interprets */
		return code;
	}
	tool_require_memory(error != PCRE2_ERROR_HEAP_FAILED);
	pcre2_get_error_message(error, reason, sizeof reason);
	snprintf(problem, sizeof problem, "not a valid regular expression (%s, at offset %zu)", (char *)reason, offset);
	*wrong = problem;
	return NULL;
}

struct regexp *
regexp_compile(const char *pattern, const char **wrong)
{
	struct regexp *r = calloc(1, sizeof *r);
	const char *problem = NULL;

	tool_require_memory(r != NULL);
	r->for_bytes = compile(pattern, PCRE2_NEVER_UTF, &problem);
	if (rmq_utf8(rmq_bytes(pattern)))
		r->for_utf8 = compile(pattern, PCRE2_UTF | PCRE2_UCP | PCRE2_NEVER_BACKSLASH_C, &problem);
	if (r->for_bytes != NULL || r->for_utf8 != NULL)
		return r;
	free(r);
	*wrong = problem;
	return NULL;
}

static struct rmq_bytes
first_group(const pcre2_code *code, pcre2_match_data *match, const char *text)
{
	const PCRE2_SIZE *range = pcre2_get_ovector_pointer(match);
	uint32_t groups = 0;

	pcre2_pattern_info(code, PCRE2_INFO_CAPTURECOUNT, &groups);
	if (groups > 0)
		range += 2;
	if (range[0] == PCRE2_UNSET)
		return (struct rmq_bytes){ 0 };
	return (struct rmq_bytes){ range[1] - range[0], text + range[0] };
}

enum regexp_result
regexp_extract(const struct regexp *r, struct rmq_bytes text, struct rmq_bytes *group)
{
	static pcre2_match_context *limits;
	static pcre2_match_data *match;
	const pcre2_code *code = r->for_utf8 != NULL && rmq_utf8(text) ? r->for_utf8 : r->for_bytes;
	int result;

	*group = (struct rmq_bytes){ 0 };
	if (code == NULL)
		return REGEXP_GAVE_UP;
	if (match == NULL) {
		limits = pcre2_match_context_create(NULL);
		match = pcre2_match_data_create(2, NULL);
		tool_require_memory(limits != NULL && match != NULL);
		pcre2_set_heap_limit(limits, MAX_STACK_BYTES / 1024);
		pcre2_jit_stack_assign(limits, NULL, pcre2_jit_stack_create(FIRST_STACK_BYTES, MAX_STACK_BYTES, NULL));
	}
	if (text.len == 0)
		text = rmq_bytes("");
	if ((result = pcre2_match(code, text.data, text.len, 0, PCRE2_NO_UTF_CHECK, match, limits)) >= 0)
		*group = first_group(code, match, text.data);
	return result >= 0 ? REGEXP_MATCH : result == PCRE2_ERROR_NOMATCH ? REGEXP_NO_MATCH : REGEXP_GAVE_UP;
}

enum regexp_result
regexp_search(const struct regexp *r, struct rmq_bytes text)
{
	return regexp_extract(r, text, &(struct rmq_bytes){ 0 });
}

void
regexp_free(struct regexp *r)
{
	if (r == NULL)
		return;
	pcre2_code_free(r->for_bytes);
	pcre2_code_free(r->for_utf8);
	free(r);
}
