/* SPDX-License-Identifier: MIT */
/* queue info: dead letters that do not reach a queue, or do not stay in it */

#include <string.h>

#include "management/text.h"
#include "queue/info/findings.h"
#include "queue/info/report.h"

static bool
has_outcome(const json_t *result, const char *outcome)
{
	return strcmp(text_member(result, "outcome"), outcome) == 0;
}

/* Returns the words that complete "Dead letters ...", or NULL if they are not known to be dropped or held back. */
static const char *
predicate(const json_t *result)
{
	return has_outcome(result, "dropped") ? "are dropped" : has_outcome(result, "held") ? "are held back" : NULL;
}

static bool
dead_letters_at_a_limit(const json_t *report)
{
	return info_has_limit(report, "message-ttl") || info_has_limit(report, "delivery-limit") ||
	    (info_has_length_limit(report) && !info_setting_is(report, "overflow", "reject-publish"));
}

static void
add_unroutable(json_t *report, const json_t *dead_letters, const json_t *route)
{
	if (!has_outcome(dead_letters, "depends"))
		findings_add(report, FINDING_POSSIBLE, "dead_letters_unroutable", "Dead letters %s, because %s.",
		    predicate(route), text_member(route, "reason"));
	else
		findings_add(report, FINDING_POSSIBLE, "dead_letters_at_risk", "Dead letters with the key '%s' %s, "
		    "because %s.", text_member(route, "routing_key"), predicate(route), text_member(route, "reason"));
}

/*
 * Checks the dead-letter route for the key that is the queue's own name.  No binding admits that key, but messages that
 * return from a quorum retry queue have it.
 */
static bool
check_retried(json_t *report, const json_t *route, const char *cause)
{
	const json_t *queue, *result = predicate(route) != NULL ? route : json_object_get(route, cause);
	const char *key = text_member(route, "routing_key");
	size_t i;

	json_array_foreach(json_object_get(report, "related_queues"), i, queue) {
		if (!info_setting_is(queue, "dead-letter-routing-key", key))
			continue;
		if (predicate(result) != NULL)
			findings_add(report, FINDING_POSSIBLE, "retry_changes_key", "Retries return from queue '%s' "
			    "with the key '%s'. Dead letters with that key %s, because %s. Route that key too, or "
			    "replace the retry queues with those of --retry-type classic.", text_member(queue, "queue"),
			    key, predicate(result), text_member(result, "reason"));
		return predicate(result) != NULL || has_outcome(result, "arrives");
	}
	return true;
}

/* Each kind of finding is made for the first key that has it; the report lists the routes of all keys. */
bool
findings_check_dead_letters(json_t *report)
{
	const json_t *dead_letters = json_object_get(report, "dead_letters"), *route, *unroutable = NULL, *lost = NULL;
	const char *cause = dead_letters_at_a_limit(report) ? "after_limit" : "after_rejection";
	bool checked = !json_is_null(dead_letters);
	size_t i;

	json_array_foreach(json_object_get(dead_letters, "routes"), i, route) {
		/* The route for the queue's own name comes last; retries are blamed only if no other route failed. */
		if (!text_is_true(route, "expected")) {
			if (unroutable == NULL && lost == NULL && !check_retried(report, route, cause))
				checked = false;
			continue;
		}
		checked = checked && (predicate(json_object_get(route, cause)) != NULL ||
		    has_outcome(json_object_get(route, cause), "arrives"));
		if (unroutable == NULL && predicate(route) != NULL)
			unroutable = route;
		if (lost == NULL && predicate(route) == NULL && predicate(json_object_get(route, cause)) != NULL)
			lost = route;
	}
	if (json_is_false(json_object_get(dead_letters, "exists")))
		findings_add(report, FINDING_POSSIBLE, "dead_letter_exchange_missing", "Dead letters reach no queue, "
		    "because exchange '%s' does not exist.", text_member(dead_letters, "exchange"));
	else if (unroutable != NULL)
		add_unroutable(report, dead_letters, unroutable);
	if ((route = json_object_get(lost, cause)) != NULL)
		findings_add(report, FINDING_POSSIBLE,
		    json_is_true(json_object_get(route, "cycle")) ? "dead_letter_cycle" : "dead_letters_expire",
		    "Unless they are consumed in time, dead letters with the key '%s' %s, because %s.",
		    text_member(lost, "routing_key"), predicate(route), text_member(route, "reason"));
	return checked;
}
