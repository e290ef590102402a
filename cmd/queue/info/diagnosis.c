/* SPDX-License-Identifier: MIT */
/* queue info: runs every check, and records which of them were possible */

#include <string.h>

#include "management/text.h"
#include "message/pause.h"
#include "queue/info/findings.h"
#include "queue/info/report.h"
#include "queue/row.h"
#include "queue/statistics.h"

static bool
check_alarms(json_t *report)
{
	const json_t *alarms = json_object_get(report, "alarms"), *alarm;
	size_t i;

	json_array_foreach(alarms, i, alarm) {
		const char *resource = text_member(alarm, "resource");

		if (strcmp(resource, "memory") == 0 || strcmp(resource, "disk") == 0)
			findings_add(report, FINDING_NOW, "alarm", "Node %s has a %s alarm, so the broker blocks "
			    "publishers.", text_member(alarm, "node"), resource);
	}
	return json_is_array(alarms);
}

/* A stuck message cannot be read, so its destination is unknown, and only a binding for every key can free it. */
static void
check_timers(json_t *report)
{
	const char *timer = json_string_value(json_array_get(json_object_get(report, "jammed_timers"), 0));
	json_t *finding;

	if (timer == NULL)
		return;
	finding = findings_add(report, FINDING_NOW, "delay_timer_jammed", "Queue '%s' cannot hand on delayed messages "
	    "that are due, which can hold up all later ones. That happens if their destination's " PAUSE_DELAYS "* "
	    "queue was deleted. A queue that is bound as follows gets them within three minutes, and a copy of every "
	    "other due message until you unbind it.", timer);
	text_set(finding, "command",
	    json_string("rmq queue declare delay-orphans && rmq queue bind delay-orphans " PAUSE_DELAYS "due '#'"));
}

/*
 * Reports delayed messages and stuck dead letters.  The broker's count of dead letters includes those that are just on
 * their way to a working target, so it alone proves no problem.
 */
static bool
check_held(json_t *report)
{
	double delayed = row_number(report, "messages_delayed"), dead = row_number(report, "messages_dlx");
	bool stuck = text_is_true(report, "held_persists") ||
	    strcmp(text_member(json_object_get(report, "dead_letters"), "outcome"), "held") == 0;

	if (delayed > 0)
		findings_add(report, FINDING_NOW, "delayed",
		    "Messages are waiting for a delayed retry or for their x-opt-delivery-time (%.0f).", delayed);
	if (dead > 0 && stuck)
		findings_add(report, FINDING_NOW, "dead_letters_waiting",
		    "Dead letters are waiting until their target accepts them (%.0f).", dead);
	check_timers(report);
	return findings_check_delay_queues(report) && delayed >= 0 && (dead == 0 || (dead > 0 && stuck)) &&
	    delayed + dead >= row_number(report, "held");
}

static void
record(json_t *report, const char *subject, bool checked)
{
	text_append(json_object_get(report, checked ? "checked" : "unchecked"), json_string(subject));
}

void
info_diagnose(json_t *report)
{
	bool down = statistics_is_down(report);

	text_set(report, "findings", json_array());
	text_set(report, "checked", json_array());
	text_set(report, "unchecked", json_array());
	if (down)
		findings_add(report, FINDING_NOW, "unavailable", "The queue is unavailable: its state is '%s'.",
		    text_member(report, "state"));
	record(report, "alarms", check_alarms(report));
	record(report, "consumers", !down && findings_check_consumers(report));
	record(report, "held messages", check_held(report));
	record(report, "limits", findings_check_limits(report));
	record(report, "dead-letter routes", findings_check_dead_letters(report));
	record(report, "policies", findings_check_policies(report));
}
