/* SPDX-License-Identifier: MIT */
/*
 * severity - how urgent a log line is, and which part of a system it is from
 *
 * Both are one number, as in syslog: https://www.rfc-editor.org/rfc/rfc5424#section-6.2.1
 * Severities are called as in the RabbitMQ tutorials, and by the short names of syslog(3).
 */
#ifndef SEVERITY_H
#define SEVERITY_H

#include <stddef.h>

enum { SEVERITY_MOST = 191, SEVERITY_USER_NOTICE = 13, SEVERITY_USER = 8 };

const char *severity_name(int priority);
const char *severity_facility(int priority);
/* "kern.critical" or, from users, "critical"; -1: neither. */
int	severity_parse(const char *text, size_t len);
/*
 * What a routing key says of it: its first word may be a facility, its last one a severity.  Case is ignored, and
 * "fatal" and "trace" mean critical and debug.
 */
int	severity_of_key(const char *key, size_t len);

#endif
