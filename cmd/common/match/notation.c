/* SPDX-License-Identifier: MIT */
/* See notation.h. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "match/jsonscan.h"
#include "match/memory.h"
#include "match/notation.h"
#include "tool/cmdline.h"
#include "tool/glob.h"
#include "tool/tool.h"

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
	static const char *const signs[] = {
		"(?", "(^", "$)", "\\.", "\\b", "\\d", "\\s", "\\w", ".+", "]+", "]{", NULL
	};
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
	return !is_body && (strpbrk(text, ",;\n") != NULL || strcasestr(text, " or ") != NULL);
}

static bool
looks_like_topic(const char *text, bool is_body)
{
	return !is_body && (strcmp(text, "#") == 0 || strstr(text, ".#") != NULL || strstr(text, "#.") != NULL);
}

/* In "ce:type~order*", the value that matters is the one after the operator, and not the one after the colon. */
static const struct condition *
reading_of(const struct condition *c)
{
	return !c->operand.typed && c->alternative != NULL && c->alternative->test != TEST_PRESENT ? c->alternative : c;
}

enum notation
notation_of(const struct condition *condition)
{
	const struct condition *c = reading_of(condition);
	const char *text = c->operand.text.data;
	bool is_body = c->selector.kind == SELECTOR_BODY;
	struct rmq_bytes json;

	if (c->operand.typed || c->test == TEST_PRESENT || c->test >= TEST_LESS)
		return NOTATION_OURS;
	json = c->test == TEST_EQUAL ? jsonscan_document(operand_text(&c->operand)) : rmq_bytes(NULL);
	if (json.data != NULL && jsonscan_type(json) == JSONSCAN_OBJECT)
		return NOTATION_OURS;
	if (looks_like_regex(text, is_body))
		return NOTATION_REGEX;
	if (looks_like_list(text, is_body))
		return json.data != NULL && jsonscan_type(json) == JSONSCAN_ARRAY ? NOTATION_JSON_LIST : NOTATION_LIST;
	if (looks_like_topic(text, is_body))
		return NOTATION_TOPIC;
	if (c->test == TEST_CONTAINS && text[strspn(text, "*")] != '\0' &&
	    (text[0] == '*' || text[strlen(text) - 1] == '*'))
		return NOTATION_GLOB;
	if (is_body && c->test == TEST_GLOB && !glob_has_wildcard(text))
		return NOTATION_SUBSTRING;
	return c->test == TEST_EQUAL && strchr(text, '*') != NULL ? NOTATION_GLOB : NOTATION_OURS;
}

/* Returns a filter on the condition's field, negated like it and quoted for a shell, in static memory. */
static const char *
spell_filter(const struct condition *c, const char *type, char symbol, const char *quote, const char *value)
{
	const char *word;
	char *filter;

	match_require_memory(asprintf(&filter, "%s%s%s%c%s%s%s", c->selector.name, type, c->negated ? "!" : "", symbol,
	    quote, value, quote) != -1);
	word = cmdline_filter(filter, false);
	free(filter);
	return word;
}

/* Returns a filter with a glob for a plain text between optional anchors, or else with a placeholder. */
static const char *
spell_glob(const struct condition *c)
{
	const char *text = c->operand.text.data, *filter;
	bool at_start = *text == '^', at_end;
	size_t len = strcspn(text += at_start, "^$.*+?|()[]{}\\\"'");
	char *glob;

	at_end = strcmp(text + len, "$") == 0;
	if (len == 0 || (text[len] != '\0' && !at_end))
		return spell_filter(c, "", '~', "", "*TEXT*");
	match_require_memory(asprintf(&glob, "%s%.*s%s", at_start ? "" : "*", (int)len, text, at_end ? "" : "*") != -1);
	filter = spell_filter(c, "", at_start && at_end ? '=' : '~', "", glob);
	free(glob);
	return filter;
}

/* All conditions must hold, so several filters can exclude a list of values, but cannot select one. */
static const char *
advice(const struct condition *c, enum notation notation)
{
	static char text[2048];

	switch (notation) {
	case NOTATION_REGEX:
		snprintf(text, sizeof text, "a regular expression: write a glob for the whole field, as in --filter %s",
		    spell_glob(c));
		return text;
	case NOTATION_SUBSTRING:
		snprintf(text, sizeof text, "a part of the body: write a glob for all of it, as in --filter %s",
		    spell_glob(c));
		return text;
	case NOTATION_TOPIC:
		return c->negated ? "a topic pattern: for KEY.#, give one --filter with !=KEY and one with !~KEY.*" :
		    "a topic pattern: write a glob after ~, in which * stands for any text";
	case NOTATION_GLOB:
		if (c->test != TEST_CONTAINS)
			return "a glob: write ~ for =";
		return "a glob: leave out the * at its ends, as --grep finds its text anywhere";
	default:
		return c->negated ? "a list: give one --filter for each value" :
		    "a list: make one run for each value, or use --judge";
	}
}

/* Returns the glob for a body that contains the text.  The caller frees it. */
static char *
glob_for_text(const char *text)
{
	struct rmq_buffer glob = { 0 };

	match_append(&glob, "*", 1);
	for (; *text != '\0'; text++) {
		if (strchr("\\*?[]", *text) != NULL)
			match_append(&glob, "\\", 1);
		match_append(&glob, text, 1);
	}
	match_append(&glob, "*", 1);
	return glob.data;
}

/* Returns the filter that compares the field with the value as it is written. */
static const char *
spell_literally(const struct condition *c, enum notation notation)
{
	char *glob = c->test == TEST_CONTAINS ? glob_for_text(c->operand.text.data) : NULL;
	const char *value = glob != NULL ? glob : c->operand.text.data;
	const char *quote = strpbrk(value, "\"\\") != NULL ? "'" : "\"", *filter;

	if (notation == NOTATION_JSON_LIST)
		filter = spell_filter(c, ":json", '=', "", value);
	else
		filter = spell_filter(c, "", c->test == TEST_EQUAL ? '=' : '~', quote, value);
	free(glob);
	return filter;
}

void
notation_refuse_mistake(const struct condition *condition, const char *harm)
{
	const struct condition *c = reading_of(condition);
	enum notation notation = notation_of(c);
	const char *remedy;

	if (notation == NOTATION_OURS)
		return;
	remedy = advice(c, notation);
	tool_usage("the filter on '%s' could %s, because '%s' looks like %s; only if the field itself can have that "
	    "value, write --filter %s", c->selector.name, harm, c->operand.text.data, remedy,
	    spell_literally(c, notation));
}

/* Without a message that had the field, the value cannot be the reason. */
void
notation_warn_of_mistake(const struct condition *condition)
{
	const struct condition *c = reading_of(condition);
	enum notation notation = notation_of(c);

	if (notation != NOTATION_OURS && !c->negated && condition->selector.found)
		tool_warn("warning: nothing matched, and '%s' looks like %s", c->operand.text.data,
		    advice(c, notation));
}
