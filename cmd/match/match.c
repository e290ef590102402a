/* SPDX-License-Identifier: MIT */
/* See match.h. */

#include <stdlib.h>

#include "match/condition.h"
#include "match/match.h"
#include "match/memory.h"
#include "tool/tool.h"

const char *
match_add(const struct opt *o, char *arg)
{
	struct match_list *list = o->to;
	const char *wrong;
	struct condition *condition = condition_parse(arg, false, &wrong);

	if (condition == NULL)
		return wrong;
	list->items = match_allocated(reallocarray(list->items, list->count + 1, sizeof *list->items));
	list->items[list->count++] = condition;
	return NULL;
}

/* An ambiguous name is reported by its selector. */
static void
warn_undecided(const char *name, enum condition_verdict verdict)
{
	static bool warned[CONDITION_WRONG_TYPE + 1];

	if (warned[verdict])
		return;
	warned[verdict] = true;
	if (verdict == CONDITION_NOT_JSON)
		tool_warn("warning: skipping messages whose body is not JSON: cannot test %s", name);
	else if (verdict == CONDITION_WRONG_TYPE)
		tool_warn("warning: skipping messages in which %s has another type than the filter's value "
		    "(17 is a number, \"17\" a string)", name);
}

bool
match_all(const struct match_list *list, const struct rmq_properties *p, const struct rmq_delivery *d)
{
	enum condition_verdict overall = CONDITION_TRUE, verdict;
	struct selector_value value;
	const char *undecided = NULL;

	for (size_t i = 0; i < list->count; i++) {
		if ((verdict = condition_evaluate(list->items[i], p, d, &value)) == CONDITION_FALSE)
			return false;
		if (verdict != CONDITION_TRUE) {
			overall = verdict;
			undecided = list->items[i]->selector.name;
		}
	}
	if (overall != CONDITION_TRUE)
		warn_undecided(undecided, overall);
	return overall == CONDITION_TRUE;
}
