/* SPDX-License-Identifier: MIT */
/*
 * report - the parts of `queue info'
 *
 * The report is the JSON object that -J prints, in which null means unknown.  The findings and the text form are
 * derived from it.  A `row' is a queue as lookup_row() returns it.
 */
#ifndef QUEUE_REPORT_H
#define QUEUE_REPORT_H

#include <jansson.h>
#include <stdbool.h>

/* Sets "policy", "operator_policy" (false: none) and "settings", which maps names to a value and its source. */
void	 info_add_settings(json_t *report, const json_t *row);
json_t	*info_setting(const json_t *report, const char *name);	/* the value, or NULL */
bool	 info_setting_is(const json_t *report, const char *name, const char *value);
bool	 info_knows_settings(const json_t *report);
bool	 info_has_type(const json_t *report, const char *type);
bool	 info_has_limit(const json_t *report, const char *name);
bool	 info_has_length_limit(const json_t *report);
bool	 info_rejects_publishes(const json_t *report);	/* when it is full */
json_t	*info_is_full(const json_t *report, const json_t *row);	/* true, false or null; needs "ready" */

/* Sets "bindings", then "dead_letters" and "return_exchange", which depend on them; needs the settings. */
void	 info_add_bindings(json_t *report, const json_t *row);
void	 info_add_dead_letters(json_t *report, bool unbound);	/* unbound: publishers must use its name */

void	 info_add_consumers(json_t *report, const json_t *row, bool live);	/* live: "unacked" is current */
bool	 info_all_have_channels(const json_t *all);	/* of a row's "consumer_details" */
json_t	*info_errors_command(const json_t *queue);	/* shows why the messages of this retry queue failed */
void	 info_diagnose(json_t *report);	/* sets "findings", "checked" and "unchecked" */
void	 info_print(const json_t *report);

#endif
