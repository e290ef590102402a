/* SPDX-License-Identifier: MIT */
/*
 * syslog - a message as a line for syslog daemons: https://www.rfc-editor.org/rfc/rfc5424#section-6
 *
 * What emit-log notes in headers is used; of other messages the routing key may
 * tell the severity.
 */
#ifndef OUTPUT_SYSLOG_H
#define OUTPUT_SYSLOG_H

#include "output/format.h"

void	syslog_put(const struct received *, struct output *);

#endif
