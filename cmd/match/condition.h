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
	TEST_PRESENT, TEST_EQUAL, TEST_GLOB, TEST_CONTAINS,
	TEST_LESS, TEST_LESS_EQUAL, TEST_GREATER, TEST_GREATER_EQUAL
};

struct condition {
	struct selector	 selector;
	enum condition_test test;
	bool		 negated;
	struct operand	 operand;
	/* For "a:b", which means a=b: the reading that applies instead if the message has a field named "a:b". */
	struct condition *alternative;
	/* Why the text may not mean what it says, or NULL.  It is then read as literally as in earlier releases. */
	const char	*doubt;
	bool		 cautious;	/* set by the caller: an absent field that may be misspelt is undecided */
	bool		 deletes;	/* likewise: so is one that may have a typing error */
	char		*unquoted;	/* the operand within its typographic quotes, or NULL */
	bool		 comparable;	/* the field had the operand's type in some message */
	const char	*other_type;	/* what it was instead, such as "a string"; NULL: it has not occurred */
	unsigned	 reported;	/* a bit for each verdict that the user was told about */
};

/* All but the first two are undecided, and negation does not turn them into a match. */
enum condition_verdict {
	CONDITION_FALSE,
	CONDITION_TRUE,
	CONDITION_NOT_JSON,	/* a path into a body that is not JSON */
	CONDITION_AMBIGUOUS,	/* the field is absent, and its name may be a mistake */
	CONDITION_WRONG_TYPE,	/* JSON's "17" against 17, a list against a word, or the order of a word and a number */
	CONDITION_BAD_STEP,	/* a name applied to an array, an index to an object, or either to a scalar */
	CONDITION_MISSPELT,	/* the field is absent, but one with nearly that name is there */
	CONDITION_BAD_VALUE,	/* True against true, or "eu,n=5" against "eu" */
	CONDITION_BAD_QUOTES,	/* it would hold without the typographic quotes around its value */
	CONDITION_BAD_TIME	/* a time against milliseconds, a year, or a pattern for dates */
};

/* Returns NULL and sets *wrong if the text is invalid.  For fields_only see selector_parse(). */
struct condition *condition_parse(const char *text, bool fields_only, const char **wrong);
/* Likewise, for the argument of an option. */
enum condition_form { FORM_FILTER, FORM_HEADER, FORM_BODY_JSON, FORM_GREP };
struct condition *condition_of_option(enum condition_form form, const char *text, const char **wrong);
void	condition_free(struct condition *condition);
/* What it asks of the value, for people: "eu", "not eu", ">= 3", "(present)".  To be freed. */
char	*condition_describe(const struct condition *condition);
/* Also stores the value that was tested.  The properties may be NULL. */
enum condition_verdict condition_evaluate(struct condition *condition, const struct rmq_properties *properties,
	    const struct rmq_delivery *delivery, struct selector_value *value);
/* Whether evaluating more messages could still prevent the warning of condition_report(). */
bool	condition_is_unproven(const struct condition *condition);
/* Why the last evaluation was undecided, and what to do; to be freed.  The condition counts as reported. */
char	*condition_explain(struct condition *condition, enum condition_verdict verdict);
/* For the end of a run: warns if no message had the field, or none with the operand's type. */
void	condition_report(const struct condition *condition);
void	condition_warn_of_doubt(const struct condition *condition);	/* if it has one */
/* Warns, once in a run, if both conditions require a value of the same field, and the values differ. */
void	condition_warn_of_conflict(const struct condition *a, const struct condition *b);

#endif
