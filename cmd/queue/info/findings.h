/* SPDX-License-Identifier: MIT */
/* findings - why messages wait or get lost, judged from a report (report.h).  Unknown values prove nothing. */
#ifndef QUEUE_FINDINGS_H
#define QUEUE_FINDINGS_H

#include <jansson.h>

enum finding_time { FINDING_POSSIBLE, FINDING_NOW };

/* Adds a finding to the report, and returns its JSON object, which the report owns. */
json_t	*findings_add(json_t *report, enum finding_time time, const char *code, const char *format, ...)
	    __attribute__((format(printf, 4, 5)));

/* Each check adds its findings to the report, and returns false if a value that it needs is unknown. */
bool	findings_check_consumers(json_t *report);
bool	findings_check_delay_queues(json_t *report);
bool	findings_check_limits(json_t *report);
bool	findings_check_dead_letters(json_t *report);
bool	findings_check_policies(json_t *report);
/* A part of findings_check_limits().  It can miss a case, so it does not count as checked or unchecked. */
void	findings_check_inherited_counts(json_t *report);

#endif
