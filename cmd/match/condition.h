/* SPDX-License-Identifier: MIT */
/*
 * condition - one test of a message
 *
 *	FIELD			it is present; selector.h has the fields
 *	FIELD = VALUE		also ==, and as -H has them, NAME: VALUE and NAME:TYPE=VALUE
 *	FIELD ~ GLOB		a shell pattern
 *	FIELD < VALUE		also <=, > and >=, with a number, a date, or quoted text
 *
 * A leading "!", "!=" and "!~" negate, and so also hold if the field is absent.
 */
#ifndef MATCH_CONDITION_H
#define MATCH_CONDITION_H

#include "match/operand.h"
#include "match/selector.h"

enum condition_test {
	TEST_PRESENT, TEST_EQUAL, TEST_GLOB, TEST_LESS, TEST_LESS_EQUAL, TEST_GREATER, TEST_GREATER_EQUAL
};

struct condition {
	struct selector	 selector;
	enum condition_test test;
	bool		 negated;
	struct operand	 operand;
	/* For "a:b", which means a=b: the reading that applies instead if the message has a field named "a:b". */
	struct condition *alternative;
};

/* Negation does not turn the last three into a match. */
enum condition_verdict {
	CONDITION_FALSE,
	CONDITION_TRUE,
	CONDITION_NOT_JSON,	/* a path into a body that is not JSON */
	CONDITION_AMBIGUOUS,	/* the field is absent, and its name may be a mistake */
	CONDITION_WRONG_TYPE	/* JSON's "17" against 17, or the order of a word and a number */
};

/* Returns NULL and sets *wrong if the text is invalid.  For fields_only see selector_parse(). */
struct condition *condition_parse(const char *text, bool fields_only, const char **wrong);
void	condition_free(struct condition *condition);
/* What it asks of the value, for people: "eu", "not eu", ">= 3", "(present)".  To be freed. */
char	*condition_describe(const struct condition *condition);
/* Also stores the value that was tested.  The properties may be NULL. */
enum condition_verdict condition_evaluate(struct condition *condition, const struct rmq_properties *properties,
	    const struct rmq_delivery *delivery, struct selector_value *value);

#endif
