/* SPDX-License-Identifier: MIT */
/*
 * info - the parts of `queue info'
 *
 * The report is the JSON object that -J prints, in which null means unknown.  The findings and the text form are
 * derived from it alone.  A `row' is a queue as lookup_row() returns it.
 */
#ifndef QUEUE_INFO_H
#define QUEUE_INFO_H

#include <jansson.h>

/* Sets "policy", "operator_policy" (false: none) and "settings", which maps names to a value and its source. */
void	 info_add_settings(json_t *report, const json_t *row, const char *broker_version);
json_t	*info_setting(const json_t *report, const char *name);	/* the value, or NULL */

/* Sets "bindings", "consumer_details", "dead_letters" and "return_exchange"; needs the settings. */
void	 info_add_topology(json_t *report, const json_t *row);

void	 info_add_findings(json_t *report);
void	 info_print(const json_t *report);

#endif
