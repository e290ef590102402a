/* SPDX-License-Identifier: MIT */
/* See findings.h. */

#include <stdarg.h>
#include <string.h>

#include "management/text.h"
#include "queue/findings.h"
#include "queue/row.h"
#include "queue/statistics.h"

/* What is happening now comes before what could happen. */
void
findings_add(json_t *report, enum finding_time time, const char *code, const char *format, ...)
{
	json_t *findings = json_object_get(report, "findings"), *finding;
	size_t position = time == FINDING_NOW ? 0 : json_array_size(findings);
	va_list arguments;

	va_start(arguments, format);
	finding = json_pack("{s:s,s:o,s:b}", "code", code, "text", json_vsprintf(format, arguments),
	    "now", time == FINDING_NOW);
	va_end(arguments);
	while (json_is_true(json_object_get(json_array_get(findings, position), "now")))
		position++;
	if (json_array_insert_new(findings, position, finding) == -1)
		text_check(NULL);
}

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

static bool
check_held(json_t *report)
{
	double delayed = row_number(report, "messages_delayed"), dead = row_number(report, "messages_dlx");

	if (delayed > 0)
		findings_add(report, FINDING_NOW, "delayed", "Messages are waiting for a delayed retry (%.0f).",
		    delayed);
	if (dead > 0)
		findings_add(report, FINDING_NOW, "dead_letters_waiting",
		    "Dead letters are waiting until their target accepts them (%.0f).", dead);
	return delayed >= 0 && dead >= 0 && delayed + dead >= row_number(report, "held");
}

static void
record(json_t *report, const char *subject, bool checked)
{
	text_append(json_object_get(report, checked ? "checked" : "unchecked"), json_string(subject));
}

void
findings_collect(json_t *report)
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
