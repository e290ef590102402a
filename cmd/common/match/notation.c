/* SPDX-License-Identifier: MIT */
/* See notation.h. */

#include <string.h>

#include "match/jsonscan.h"
#include "match/notation.h"
#include "tool/tool.h"

#define OR_QUOTE ", or put a literal value in inner quotes, as in 'NAME!=\"VALUE\"'"
#define ONE_FILTER_EACH "a list: give one --filter for each value"
#define ONE_RUN_EACH "a list: make one run for each value, or use --judge"
#define WRITE_GLOB "a regular expression: write a glob for the whole field, as in "
#define WRITE_STAR "a topic pattern: write a glob after ~, in which * stands for any text"
#define WRITE_TILDE "a glob: write ~ for ="

/* All conditions must hold, so several filters can exclude a list of values, but cannot select one. */
static const struct {
	const char *negated, *plain;
} advice[] = {
	[NOTATION_REGEX] = { WRITE_GLOB "'body!~*TEXT*'" OR_QUOTE, WRITE_GLOB "--filter 'body~*TEXT*'" },
	[NOTATION_JSON_LIST] = { ONE_FILTER_EACH ", or write NAME:json to compare a JSON list", ONE_RUN_EACH },
	[NOTATION_LIST] = { ONE_FILTER_EACH OR_QUOTE, ONE_RUN_EACH },
	[NOTATION_TOPIC] = { WRITE_STAR OR_QUOTE, WRITE_STAR },
	[NOTATION_GLOB] = { WRITE_TILDE OR_QUOTE, WRITE_TILDE },
};

static bool
contains_any(const char *text, const char *const *parts)
{
	while (*parts != NULL && strstr(text, *parts) == NULL)
		parts++;
	return *parts != NULL;
}

static bool
looks_like_regex(const char *text, bool is_body)
{
	static const char *const signs[] = { "(?", "(^", "$)", "\\d", "\\w", "\\s", ".+", "]+", "]{", NULL };
	size_t len = strlen(text);

	if (len < 2)
		return false;
	if (text[0] == '^' || text[len - 1] == '$' || contains_any(text, signs))
		return true;
	/* In a key or a type, "order.*" is a usual glob. */
	return is_body ? strstr(text, ".*") != NULL : strncmp(text, ".*", 2) == 0;
}

/* In a body, all separators but "|" are ordinary text. */
static bool
looks_like_list(const char *text, bool is_body)
{
	if (strchr(text, '|') != NULL)
		return true;
	return !is_body && (strpbrk(text, ",;") != NULL || strcasestr(text, " or ") != NULL);
}

static bool
looks_like_topic(const char *text, bool is_body)
{
	return !is_body && (strcmp(text, "#") == 0 || strstr(text, ".#") != NULL || strstr(text, "#.") != NULL);
}

enum notation
notation_of(const struct condition *c)
{
	const char *text = c->operand.text.data;
	bool is_body = c->selector.kind == SELECTOR_BODY;
	struct rmq_bytes json;

	if (c->operand.typed || c->test == TEST_PRESENT || c->test >= TEST_LESS)
		return NOTATION_OURS;
	if (c->alternative != NULL && c->alternative->test != TEST_PRESENT)	/* as in "ce:type~order*" */
		return notation_of(c->alternative);
	json = c->test == TEST_EQUAL ? jsonscan_document(operand_text(&c->operand)) : rmq_bytes(NULL);
	if (json.data != NULL && jsonscan_type(json) == JSONSCAN_OBJECT)
		return NOTATION_OURS;
	if (looks_like_regex(text, is_body))
		return NOTATION_REGEX;
	if (looks_like_list(text, is_body))
		return json.data != NULL && jsonscan_type(json) == JSONSCAN_ARRAY ? NOTATION_JSON_LIST : NOTATION_LIST;
	if (looks_like_topic(text, is_body))
		return NOTATION_TOPIC;
	return c->test == TEST_EQUAL && strchr(text, '*') != NULL ? NOTATION_GLOB : NOTATION_OURS;
}

void
notation_refuse_mistake(const struct condition *c)
{
	enum notation notation = notation_of(c);

	if (notation != NOTATION_OURS)
		tool_usage("the filter on '%s' could delete every message, because '%s' looks like %s",
		    c->selector.name, c->operand.text.data, advice[notation].negated);
}

/* Without a message that had the field, the value cannot be the reason. */
void
notation_warn_of_mistake(const struct condition *c)
{
	enum notation notation = notation_of(c);

	if (notation != NOTATION_OURS && !c->negated && c->selector.found)
		tool_warn("warning: nothing matched, and '%s' looks like %s", c->operand.text.data,
		    advice[notation].plain);
}
