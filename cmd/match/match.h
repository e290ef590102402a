/* SPDX-License-Identifier: MIT */
/* match - select messages with --filter; condition.h has the grammar */
#ifndef MATCH_H
#define MATCH_H

#include <rmq.h>

#include "match/condition.h"
#include "tool/opt.h"

/* All zero is an empty list, which selects every message. */
struct match_list {
	struct condition **items;
	size_t		 count;
	bool		 has_synonym;	/* of --filter */
};

/* What becomes of the selected messages.  A dry run selects as its action does. */
enum match_action { MATCH_PRINT, MATCH_MOVE, MATCH_DELETE_DRY_RUN, MATCH_DELETE };

opt_set	match_add;	/* struct match_list: appends a condition, whose enum condition_form is .value */
#define MATCH_SYNONYMS(list) \
	{ 0, "grep", "TEXT", match_add, list, .value = FORM_GREP, .many = true }, \
	{ 0, "body-json", "PATH=VALUE", match_add, list, .value = FORM_BODY_JSON, .many = true }
/* After the options: warns of suspicious conditions, or refuses them with EX_USAGE, as the action demands. */
void	match_prepare(const struct match_list *list, enum match_action action);
/*
 * True if every condition holds.  A message on which one cannot be decided is not selected; the first such message
 * causes a warning.  The properties are NULL if they could not be decoded.
 */
bool	match_all(const struct match_list *list, const struct rmq_properties *properties,
	    const struct rmq_delivery *delivery);
/* As match_all(), but without a warning if only a later message can show that an absent field is no typing error. */
enum match_result { MATCH_NO, MATCH_YES, MATCH_DEFERRED };
enum match_result match_or_defer(const struct match_list *list, const struct rmq_properties *properties,
	    const struct rmq_delivery *delivery);
size_t	match_fields_found(const struct match_list *list);	/* when this grows, retry the deferred messages */
void	match_report(const struct match_list *list);	/* at the end; see condition_report() */

#endif
