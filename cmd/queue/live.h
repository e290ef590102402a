/* SPDX-License-Identifier: MIT */
/* live - --watch of `queue list' and `queue stat': a table that is redrawn in place */
#ifndef LIVE_H
#define LIVE_H

#include "queue/row.h"
#include "tool/opt.h"

/* Adds a sample to each queue's trend, and redraws.  Queues that are not among the rows are forgotten. */
void	live_show(const struct row *rows, size_t count, bool amqp_only);

/* Flushes standard output after a refresh.  Exits with status 74 if it cannot be written. */
void	live_flush(void);

#define LIVE_OPTION(interval_ms, default_seconds) \
	{ 0, "watch", "[SECS]", opt_seconds, interval_ms, \
	    .help = "refresh every SECS (default: " #default_seconds ") until interrupted, or for the time of -W", \
	    .min = 100, .max = INT32_MAX, .value = INT64_C(1000) * (default_seconds), .common = true }

#endif
