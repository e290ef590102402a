/* SPDX-License-Identifier: MIT */
/* The evaluation of conditions; see condition.h. */

#include "match/compare.h"
#include "match/condition.h"
#include "match/scan.h"

static enum condition_verdict
verdict_of(bool holds)
{
	return holds ? CONDITION_TRUE : CONDITION_FALSE;
}

static bool
order_as_operand(const struct operand *operand, struct rmq_bytes text, int *order)
{
	if (operand->kind == OPERAND_NUMBER)
		return compare_numbers(text, operand_text(operand), order);
	if (operand->kind == OPERAND_DATE)
		return compare_dates(text, operand_text(operand), order);
	*order = compare_bytes(text, operand_text(operand));
	return true;
}

/* Strings are compared as text unless a type is given: version "1.10" is not 1.1, and id "007" is not 7. */
static bool
is_equal(const struct operand *operand, const struct selector_value *value)
{
	int order;

	if (value->kind == SELECTED_STRUCTURE) {
		struct rmq_bytes json = scan_document(operand_text(operand));

		return json.data != NULL && compare_json_equal(value->json, json);
	}
	if (compare_bytes(value->text, operand_text(operand)) == 0 ||
	    (operand->verbatim != NULL && compare_bytes(value->text, rmq_bytes(operand->verbatim)) == 0))
		return true;
	return (value->kind == SELECTED_SCALAR || operand->typed) && order_as_operand(operand, value->text, &order) &&
	    order == 0;
}

static bool
json_types_differ(const struct operand *operand, const struct selector_value *value)
{
	if (value->kind != SELECTED_STRING)
		return operand->kind == OPERAND_TEXT;
	return operand->kind != OPERAND_TEXT && operand->kind != OPERAND_DATE &&
	    scan_document(operand_text(operand)).data != NULL;
}

static enum condition_verdict
test_equal(const struct condition *c, const struct selector_value *value)
{
	if (!is_equal(&c->operand, value))
		return CONDITION_FALSE;
	if (c->selector.kind == SELECTOR_PATH && json_types_differ(&c->operand, value))
		return CONDITION_WRONG_TYPE;
	return CONDITION_TRUE;
}

/* No pattern matches a header that is a table or a list. */
static bool
test_glob(const struct condition *c, const struct selector_value *value)
{
	const struct operand *operand = &c->operand;

	if (value->kind == SELECTED_STRUCTURE && c->selector.kind == SELECTOR_FIELD)
		return false;
	if (compare_glob(value->text, operand->text.data))
		return true;
	return rmq_bytes(operand->verbatim).len > operand->text.len && compare_glob(value->text, operand->verbatim);
}

static enum condition_verdict
test_order(const struct condition *c, const struct selector_value *value)
{
	int order;

	if (value->kind == SELECTED_STRUCTURE || !order_as_operand(&c->operand, value->text, &order))
		return CONDITION_WRONG_TYPE;
	if (order == 0)
		return verdict_of(c->test == TEST_LESS_EQUAL || c->test == TEST_GREATER_EQUAL);
	return verdict_of((order < 0) == (c->test == TEST_LESS || c->test == TEST_LESS_EQUAL));
}

/* The presence of "." asks whether the body is JSON at all. */
static enum condition_verdict
test(const struct condition *c, const struct selector_value *value)
{
	if (value->kind == SELECTED_NOT_JSON)
		return c->test == TEST_PRESENT && c->selector.path.count == 0 ? CONDITION_FALSE : CONDITION_NOT_JSON;
	if (value->kind == SELECTED_NOTHING)
		return c->selector.ambiguous ? CONDITION_AMBIGUOUS : CONDITION_FALSE;
	switch (c->test) {
	case TEST_PRESENT:
		return CONDITION_TRUE;
	case TEST_EQUAL:
		return test_equal(c, value);
	case TEST_GLOB:
		return verdict_of(test_glob(c, value));
	default:
		return test_order(c, value);
	}
}

enum condition_verdict
condition_evaluate(struct condition *c, const struct rmq_properties *p, const struct rmq_delivery *d,
    struct selector_value *value)
{
	enum condition_verdict verdict;

	if (c->alternative != NULL && selector_get(&c->alternative->selector, p, d).text.data != NULL)
		c = c->alternative;
	*value = selector_get(&c->selector, p, d);
	verdict = test(c, value);
	if (c->negated && (verdict == CONDITION_TRUE || verdict == CONDITION_FALSE))
		return verdict_of(verdict == CONDITION_FALSE);
	return verdict;
}
