/* SPDX-License-Identifier: MIT */
/* See notation.h. */

#include <string.h>

#include "match/jsonscan.h"
#include "match/mistakes.h"
#include "match/notation.h"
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

static enum notation
notation_of_text(const char *text, enum condition_test test, bool is_body)
{
	struct rmq_bytes json = test == TEST_EQUAL ? jsonscan_document(rmq_bytes(text)) : rmq_bytes(NULL);

	if (json.data != NULL && jsonscan_type(json) == JSONSCAN_OBJECT)
		return NOTATION_OURS;
	if (looks_like_regex(text, is_body))
		return NOTATION_REGEX;
	if (looks_like_list(text, is_body))
		return json.data != NULL && jsonscan_type(json) == JSONSCAN_ARRAY ? NOTATION_JSON_LIST : NOTATION_LIST;
	if (looks_like_topic(text, is_body))
		return NOTATION_TOPIC;
	if (test == TEST_CONTAINS && text[strspn(text, "*")] != '\0' &&
	    (text[0] == '*' || text[strlen(text) - 1] == '*'))
		return NOTATION_GLOB;
	if (is_body && test == TEST_GLOB && !glob_has_wildcard(text))
		return NOTATION_SUBSTRING;
	return (test == TEST_EQUAL || test == TEST_IN) && strchr(text, '*') != NULL ? NOTATION_GLOB : NOTATION_OURS;
}

/* A tab separates the columns of a spreadsheet. */
enum notation
notation_of_item(const char *text, bool is_body)
{
	if (mistake_typographic_quotes(rmq_bytes(text)).data != NULL || (!is_body && strchr(text, '\t') != NULL))
		return NOTATION_LIST;
	return notation_of_text(text, TEST_IN, is_body);
}

/* A comma is no evidence of a list in an expression that uses any of the syntax, as "[^,]" and "a{1,3}" do. */
static enum notation
notation_of_regexp(const char *text, bool is_body)
{
	const char *closing = *text == '/' ? strrchr(text + 1, '/') : NULL;

	if (closing != NULL && closing[1 + strspn(closing + 1, "gimsux")] == '\0')
		return NOTATION_SLASHES;
	return !is_body && strchr(text, ',') != NULL && strpbrk(text, "\\|([{") == NULL ? NOTATION_LIST : NOTATION_OURS;
}

static const char *
value_of(const struct condition *c)
{
	return c->test == TEST_IN ? c->values.suspect : c->operand.text.data;
}

enum notation
notation_of(const struct condition *condition)
{
	const struct condition *c = reading_of(condition);
	bool is_body = c->selector.kind == SELECTOR_BODY;
	enum notation notation;

	if (c->operand.typed || value_of(c) == NULL || c->test >= TEST_LESS)
		return NOTATION_OURS;
	if (c->test == TEST_MATCHES)
		return notation_of_regexp(value_of(c), is_body);
	if (c->test != TEST_IN)
		return notation_of_text(value_of(c), c->test, is_body);
	notation = notation_of_item(value_of(c), is_body);
	return notation != NOTATION_OURS ? notation : NOTATION_LIST;
}

/* What a value looks like, and the form that says it in a filter. */
struct advice {
	const char	*kind, *form, *remark;
};

static struct advice
advice_for(const struct condition *c, enum notation notation)
{
	switch (notation) {
	case NOTATION_REGEX:
		return (struct advice){ "a regular expression", "FIELD matches REGEX", "" };
	case NOTATION_SLASHES:
		return (struct advice){ "an expression between slashes", "FIELD matches REGEX", " without them" };
	case NOTATION_TOPIC:
		return (struct advice){ "a topic pattern", "FIELD matches ^KEY(\\.|$)", " for KEY.#" };
	case NOTATION_SUBSTRING:
		return (struct advice){ "a part of the body", "body~*TEXT*", "" };
	case NOTATION_GLOB:
		return (struct advice){ "a glob", c->test == TEST_CONTAINS ? "body~GLOB" : "FIELD~GLOB", "" };
	default:
		if (c->test == TEST_IN)
			return (struct advice){ "a list", "FIELD in A,B",
			    ", or one bare value on each line of a file" };
		return (struct advice){ "a list", c->test == TEST_EQUAL ? "FIELD in A,B" : "FIELD matches A|B", "" };
	}
}

static const char *
literal_advice(const struct condition *c, enum notation notation)
{
	if (c->test == TEST_IN)
		return strchr(value_of(c), '"') == NULL ? "put it in double quotes" : "put it in single quotes";
	if (c->test == TEST_MATCHES)
		return "put a backslash before its first slash or comma";
	if (c->test == TEST_CONTAINS)
		return "write --filter 'body matches \\QTEXT\\E'";
	return notation == NOTATION_JSON_LIST ? "add :json to the field's name" : "add :string to the field's name";
}

void
notation_refuse_mistake(const struct condition *condition, const char *harm)
{
	const struct condition *c = reading_of(condition);
	enum notation notation = notation_of(c);
	struct advice advice = advice_for(c, notation);

	if (notation != NOTATION_OURS)
		tool_usage("the filter on '%s' could %s, because '%s' looks like %s: write --filter '%s%s'%s; "
		    "only if the field itself can have that value, %s", c->selector.name, harm, value_of(c),
		    advice.kind, c->negated ? "!" : "", advice.form, advice.remark, literal_advice(c, notation));
}

/* Without a message that had the field, the value cannot be the reason. */
void
notation_warn_of_mistake(const struct condition *condition)
{
	const struct condition *c = reading_of(condition);
	enum notation notation = notation_of(c);
	struct advice advice = advice_for(c, notation);

	if (notation != NOTATION_OURS && !c->negated && condition->selector.found)
		tool_warn("warning: nothing matched, and '%s' looks like %s: write --filter '%s'%s", value_of(c),
		    advice.kind, advice.form, advice.remark);
}
