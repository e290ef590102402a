/* SPDX-License-Identifier: MIT */
/* See findings.h. */

#include <stdarg.h>

#include "management/text.h"
#include "queue/info/findings.h"

/* Findings about what is happening now are listed before those about what could happen. */
json_t *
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
	text_insert(findings, position, finding);
	return finding;
}
