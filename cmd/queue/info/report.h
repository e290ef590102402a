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

#include "management/matching.h"
#include "order/order.h"
#include "queue/row.h"

/* Overwrites the API's counts with current ones from AMQP; false if that fails.  Sets *e to AMQP's answer, or zeros. */
bool	 info_recount(struct order_session *s, const json_t *row, struct row *counts, struct rmq_event *e);
/* Returns the API's counts, and sets *live if they are current. */
struct row info_sampled_counts(const char *name, const json_t *row, bool *live);

/* Sets "policy", "operator_policy" (false: none) and "settings", which maps names to a value and its source. */
void	 info_add_settings(json_t *report, const json_t *row);
json_t	*info_setting(const json_t *report, const char *name);	/* a queue setting's value, or NULL */
bool	 info_setting_is(const json_t *report, const char *name, const char *value);
bool	 info_knows_settings(const json_t *report);
bool	 info_has_type(const json_t *report, const char *type);
bool	 info_has_limit(const json_t *report, const char *name);
json_int_t info_delivery_limit(const json_t *report);	/* -1 if the queue has none */
bool	 info_has_length_limit(const json_t *report);
bool	 info_rejects_publishes(const json_t *report);	/* whether the queue rejects publishes when full */
/* Whether the queue is at its length limit: JSON true, false, or null if unknown.  The report must have "ready". */
json_t	*info_is_full(const json_t *report, const json_t *row);

/* Sets "bindings", then "dead_letters" and "return_exchange", which depend on them; needs the settings. */
void	 info_add_bindings(json_t *report, const json_t *row);
/* Sets "dead_letters".  `unbound' says that the queue has no binding, so messages arrive with its name as their key. */
void	 info_add_dead_letters(json_t *report, bool unbound);
/* Whether the dead letters of a queue with the settings of `source' reach this one through a single exchange. */
enum matching info_dead_letters_into(const json_t *source, const json_t *report);
/*
 * Sets "delayed_sends" and its bounds, "delayed_sends_min" and "delayed_sends_max"; needs the bindings.  Also sets
 * "jammed_timers", the names of the timer queues on their way that cannot hand on their due messages.
 */
void	 info_add_delayed_sends(json_t *report, struct order_session *s, bool has_api);

/* Sets the members about consumers.  `live' says that the report's "unacked" is current, not a sample. */
void	 info_add_consumers(json_t *report, const json_t *row, bool live);
/* Whether every sample had messages that were neither ready nor unacked, and their number never fell. */
bool	 info_keeps_holding(const json_t *row);
/* Whether each consumer in a row's "consumer_details" has a channel, which an AMQP 1.0 consumer lacks. */
bool	 info_all_have_channels(const json_t *all);
/* Returns a command line that shows why the messages in this retry queue failed. */
json_t	*info_errors_command(const json_t *queue);
void	 info_diagnose(json_t *report);	/* sets "findings", "checked" and "unchecked" */
void	 info_print(const json_t *report);

#endif
